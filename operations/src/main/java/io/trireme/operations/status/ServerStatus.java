package io.trireme.operations.status;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One server as it sees itself, or as down.
 *
 * @param pid empty when the process is not there
 * @param ready whether {@code /readyz} says so
 * @param reason why it is not ready
 * @param raft empty when it did not answer
 * @param leases the holders that this server knows, by {@code controller-manager} and {@code
 *     scheduler}
 * @param versions empty when it did not respond
 * @param secretsUnencrypted why Secrets are stored in plaintext, if the server says that they are
 */
public record ServerStatus(
        String name,
        Optional<Long> pid,
        String apiAddress,
        boolean ready,
        String reason,
        Optional<Raft> raft,
        SortedMap<String, LeaseStatus> leases,
        State state,
        Optional<Versions> versions,
        String secretsUnencrypted,
        HealthFindings health)
        implements HealthFindings.Reporter {
    public ServerStatus {
        requireNonNull(name, "name");
        requireNonNull(apiAddress, "apiAddress");
    }

    /** Without a report on encryption or health. */
    public ServerStatus(
            String name,
            Optional<Long> pid,
            String apiAddress,
            boolean ready,
            String reason,
            Optional<Raft> raft,
            SortedMap<String, LeaseStatus> leases,
            State state,
            Optional<Versions> versions) {
        this(
                name,
                pid,
                apiAddress,
                ready,
                reason,
                raft,
                leases,
                state,
                versions,
                "",
                HealthFindings.NONE);
    }

    /** Without versions; down if it has no {@code raft}. */
    public ServerStatus(
            String name,
            Optional<Long> pid,
            String apiAddress,
            boolean ready,
            String reason,
            Optional<Raft> raft,
            SortedMap<String, LeaseStatus> leases) {
        this(
                name,
                pid,
                apiAddress,
                ready,
                reason,
                raft,
                leases,
                raft.isPresent() ? State.UP : State.DOWN,
                Optional.empty());
    }

    static ServerStatus unreachable(
            String name, Optional<Long> pid, String apiAddress, State state, String reason) {
        return new ServerStatus(
                name,
                pid,
                apiAddress,
                false,
                reason,
                Optional.empty(),
                new TreeMap<>(),
                state,
                Optional.empty());
    }

    /** What the request for a server's status proved. */
    public enum State {
        UP,
        /** It has no process, or its port refuses connections. */
        DOWN,
        /** A timeout or another failure: the server may be healthy. */
        UNKNOWN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @param server the highest cluster version that the server supports
     * @param cluster the cluster version as the server knows it
     */
    public record Versions(int server, int cluster) {
        /** The first release reports none of this. */
        static final Versions FIRST_RELEASE = new Versions(1, 1);
    }

    /**
     * @param role {@code leader}, {@code follower}, {@code candidate}, …
     * @param lastContact how long ago it heard of a quorum (the leader) or of the leader (others)
     * @param lag committed log entries that this member has not applied, as far as it knows
     * @param full whether the store's quota is reached, so that writes are refused
     */
    public record Raft(
            String role,
            long term,
            String leader,
            Duration lastContact,
            long appliedIndex,
            long lag,
            long revision,
            boolean full) {}

    /**
     * @param holder the server that holds the Lease; empty when nobody does
     * @param lapsed whether it has not renewed it in time, and so leads no more
     * @param since when it took over, RFC 3339
     * @param renewed when it last said that it is there, RFC 3339
     * @param transitions how often leadership has moved
     */
    public record LeaseStatus(
            String holder, boolean lapsed, String since, String renewed, int transitions) {
        /** The server that leads, if one does. */
        public Optional<String> leader() {
            return Optional.of(holder).filter(name -> !name.isEmpty() && !lapsed);
        }
    }
}

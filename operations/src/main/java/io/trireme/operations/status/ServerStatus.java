package io.trireme.operations.status;

import io.trireme.config.admin.ServerDiscovery.Server;

import tools.jackson.databind.JsonNode;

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
 * @param secretsUnencrypted why Secrets are stored in plaintext; empty if they are not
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
        String secretsUnencrypted) {
    /** Reads the response of {@link StatusRoutes}. */
    static ServerStatus parse(Server server, JsonNode root) {
        JsonNode raft = root.required("raft");
        SortedMap<String, LeaseStatus> leases = new TreeMap<>();
        root.required("leases")
                .forEachEntry((name, lease) -> leases.put(name, LeaseStatus.parse(lease)));
        return new ServerStatus(
                server.name(),
                Optional.of(root.required("pid").asLong()),
                server.api().toString(),
                root.required("ready").asBoolean(),
                root.path("reason").asString(""),
                Optional.of(
                        new Raft(
                                raft.required("role").asString(),
                                raft.required("term").asLong(),
                                Duration.ofMillis(raft.path("lastContactMillis").asLong(0)),
                                raft.required("appliedIndex").asLong(),
                                raft.required("lag").asLong(),
                                raft.required("revision").asLong(),
                                raft.path("full").asBoolean(false))),
                leases,
                State.UP,
                Optional.of(
                        new Versions(
                                root.path("version").asInt(0),
                                root.path("clusterVersion").asInt(0))),
                root.path("secretsUnencrypted").asString(""));
    }

    static ServerStatus unreachable(Server server, State state, String reason) {
        return new ServerStatus(
                server.name(),
                server.pid(),
                server.api().toString(),
                false,
                reason,
                Optional.empty(),
                new TreeMap<>(),
                state,
                Optional.empty(),
                "");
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
    public record Versions(int server, int cluster) {}

    /**
     * @param role {@code leader}, {@code follower}, {@code candidate}, …
     * @param lastContact how long ago it heard of a quorum (the leader) or of the leader (others)
     * @param lag committed log entries that this member has not applied, as far as it knows
     * @param full whether the store's quota is reached, so that writes are refused
     */
    public record Raft(
            String role,
            long term,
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
        private static LeaseStatus parse(JsonNode lease) {
            return new LeaseStatus(
                    lease.path("holder").asString(""),
                    lease.path("lapsed").asBoolean(false),
                    lease.path("since").asString(""),
                    lease.path("renewed").asString(""),
                    lease.path("transitions").asInt(0));
        }

        /** The server that leads, if one does. */
        public Optional<String> leader() {
            return Optional.of(holder).filter(name -> !name.isEmpty() && !lapsed);
        }
    }
}

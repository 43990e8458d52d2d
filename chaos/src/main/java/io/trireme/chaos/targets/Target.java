package io.trireme.chaos.targets;

import io.trireme.chaos.history.Endpoints;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A running cluster under test. Every action is an optional capability. */
public interface Target {
    /** A few words for the report, such as "throw-away cluster, 3 servers". */
    String description();

    Endpoints endpoints();

    /** The servers' names, sorted. */
    default List<String> servers() {
        return List.copyOf(endpoints().servers().keySet());
    }

    /** Whether the cluster exists only for this run. */
    boolean disposable();

    /** The real node on a server's machine, which {@link Action#KILL_MACHINE} kills too. */
    Optional<String> findNode(String server);

    /** An image with busybox that the real nodes can run. */
    Optional<String> findImage();

    /** What the target needs in order to do this to every server; empty if it can. */
    Optional<String> needs(Action action);

    /**
     * Sets up what these actions need, before a scenario's load starts.
     *
     * @return whether that restarted the servers
     */
    default boolean prepare(List<Action> actions, long seed) throws IOException {
        return false;
    }

    /** Runs {@code trireme status}; empty if it cannot reach this target from here. */
    default Optional<StatusReport> runStatus() {
        return Optional.empty();
    }

    /**
     * Does something to a server, and returns when it is done. The server need not be ready yet.
     *
     * @param action any but {@link Action#BACKUP}
     * @throws NotRunException if it failed or timed out; it may have had an effect nevertheless
     */
    void perform(Action action, String server);

    /**
     * Upgrades all servers by one command, in place of {@link Action#UPGRADE} for each. Empty
     * without another build, or if the running one has no such command.
     */
    default Optional<Runnable> findUpgrade() {
        return Optional.empty();
    }

    /**
     * Writes a backup to a new file on this machine.
     *
     * @throws NotRunException if that failed
     */
    void backUp(String server, Path file);

    /** A file on this machine with the key that a restore needs for encrypted Secrets. */
    Optional<Path> findEncryptionKey();
}

package io.trireme.chaos.life;

import io.trireme.chaos.history.Endpoints;
import io.trireme.chaos.targets.Launcher;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The throw-away cluster of a life. Its steps change it, so callers keep none of the results. */
public interface LifeCluster {
    /**
     * @param launcher the build under test
     * @param upgradeFrom an older build that starts the cluster
     */
    record Options(
            Launcher launcher,
            Optional<Launcher> upgradeFrom,
            int servers,
            boolean realNodes,
            long seed) {}

    /** Every step, including those that cannot run here. */
    List<Step> steps();

    /** The directory of {@code trireme up}. */
    Path directory();

    /** The members' present addresses, with an administrator's present credentials. */
    Endpoints endpoints() throws IOException;

    /** The off-site archive, as a restore takes it. */
    String archiveUrl();

    /** The directory that holds the files of the off-site archive. */
    Path bucket();

    /** Copies of every recovery key that the cluster has had, the oldest first. */
    List<Path> recoveryKeys() throws IOException;

    /** Copies the logs of all processes and commands into a directory. */
    void copyLogs(Path target) throws IOException;

    /**
     * Does what the messages and the manual tell an administrator, until all servers are ready
     * voters and no operation is active.
     *
     * @param context of any step of the round
     * @throws IOException if the cluster is stuck
     */
    void heal(StepContext context) throws IOException, InterruptedException;
}

package io.trireme.machine.host;

import io.trireme.config.admin.AdminClient;
import io.trireme.machine.install.Service;
import io.trireme.operations.TaskFailedException;
import io.trireme.operations.status.StatusReader;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The part of a {@link Host} in which installed machines and those of a local cluster differ. */
interface Platform extends AdminClient.Connector {
    /**
     * One run of a machine, from its boot to its shutdown.
     *
     * @param id differs from that of each earlier boot
     */
    record Boot(String id, Instant time) {}

    String name();

    Optional<Path> serverConfig();

    boolean hasAgent();

    /** Whether its agent reports the status of a Node. */
    boolean hasKubelet() throws IOException;

    Optional<Path> localCluster();

    RunnerFiles files();

    /** Only on a server. It reads the credentials anew. */
    StatusReader openStatus() throws IOException;

    /** Stops a process gracefully if it runs, and starts it. */
    void restart(Service service) throws IOException, InterruptedException;

    boolean isRunning(Service service) throws IOException, InterruptedException;

    String logTail(Service service) throws IOException, InterruptedException;

    /** Empty while the machine is off. */
    Optional<Boot> findBoot() throws IOException;

    void requireRebootable() throws TaskFailedException, InterruptedException;

    /** Begins a reboot, which may end this process. */
    void reboot() throws IOException, InterruptedException;
}

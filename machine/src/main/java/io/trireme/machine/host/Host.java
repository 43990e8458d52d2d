package io.trireme.machine.host;

import io.trireme.config.admin.AdminClient;
import io.trireme.operations.Attempt;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A machine, as the process that runs its tasks sees it: installed, or part of a local cluster. */
public interface Host {
    String name();

    /** The configuration file of its server; empty on a worker. */
    Optional<Path> serverConfig();

    boolean hasAgent();

    /** The directory of the local cluster that it is part of. */
    Optional<Path> localCluster();

    /** A private directory that survives reboots and upgrades. No server can write to it. */
    Path stateDirectory();

    /** A source of this machine's credentials: the administrator's on a server, else the node's. */
    AdminClient.Connector connector();

    /**
     * Restarts the server, and returns once it is healthy, has caught up and has loaded its
     * informers. A server that runs is stopped only after a quorum has confirmed the claim.
     *
     * @throws io.trireme.operations.TaskFailedException with the end of its log, if it does not
     *     start
     */
    void restartServer(Attempt attempt) throws IOException, InterruptedException;

    /** Restarts the agent, and returns once the new process has reported its node Ready. */
    void restartAgent(Attempt attempt) throws IOException, InterruptedException;

    /** Restarts the server and the agent without asking the cluster, which may have no quorum. */
    void restartWithoutCluster() throws IOException, InterruptedException;
}

package io.trireme.deploy.life;

import io.trireme.store.Store;

import java.io.IOException;

/** The model of the Raft group. */
public interface Stores extends Feature {
    /** Opens a member in its server's process. An exception ends that process. */
    Store open(ServerProcess server) throws IOException, InterruptedException;

    /** Whether the server is a member that can serve. */
    boolean isReady(ServerProcess server);
}

package io.trireme.deploy;

import io.trireme.config.ServerConfig;
import io.trireme.server.ComponentStoppedException;
import io.trireme.server.Server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** A server inside the caller's process: store, API server, controller manager and scheduler. */
public final class ControlPlane implements AutoCloseable {
    private final Server server;

    private ControlPlane(Server server) {
        this.server = server;
    }

    /** Starts a server, and returns without waiting for a quorum. */
    public static ControlPlane open(
            ServerConfig config, InstantSource clock, RandomGenerator random) throws IOException {
        return new ControlPlane(Server.open(config, clock, random));
    }

    /** Completes on a fatal error. After a {@link RoleStoppedException}, a restart helps. */
    public CompletableFuture<Throwable> fault() {
        return server.fault().thenApply(ControlPlane::translate);
    }

    private static Throwable translate(Throwable fault) {
        return fault instanceof ComponentStoppedException
                ? new RoleStoppedException(fault.getMessage(), fault.getCause())
                : fault;
    }

    @Override
    public void close() {
        server.close();
    }
}

package io.trireme.deploy;

import static org.awaitility.Awaitility.await;

import io.trireme.machine.cluster.LocalCluster;
import io.trireme.server.Server;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;

/** The only server of a local cluster, in this process. */
final class ReadyServer {
    private ReadyServer() {}

    static Server open(LocalCluster cluster) throws IOException {
        var server =
                Server.open(
                        cluster.configuration("server-1"),
                        InstantSource.system(),
                        new SecureRandom());
        await().atMost(Duration.ofMinutes(2)).until(server.ready()::isDone);
        return server;
    }
}

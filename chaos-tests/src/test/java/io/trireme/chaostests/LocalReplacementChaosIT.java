package io.trireme.chaostests;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The steps by which a server of a local cluster is replaced. */
@Tag("chaos")
final class LocalReplacementChaosIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int EXIT_CONFIG = 78;

    /** Its close fails if {@code down} leaves a process. */
    @Test
    void serversThatWereReplacedAreKnownToStatusAndDown() throws Exception {
        try (var cluster = RunningCluster.up(3, 0)) {
            cluster.etcdctl("put", "/kept", "yes").requireSuccess();
            assertEquals(EXIT_CONFIG, cluster.trireme("up", "--join=server-2").exit());

            replace(cluster, "server-2");
            replace(cluster, "server-3");

            await().atMost(LIMIT).until(() -> cluster.trireme("status").success());
            cluster.kill("server-1");
            await().atMost(LIMIT)
                    .until(() -> cluster.etcdctl("get", "/kept").out().contains("yes"));
        }
    }

    private static void replace(RunningCluster cluster, String server)
            throws IOException, InterruptedException {
        cluster.trireme("store member remove", server).requireSuccess();
        Path data = cluster.data(server);
        Files.move(data, data.resolveSibling("old-data"));
        cluster.trireme("up", "--join=" + server).requireSuccess();
        cluster.trireme("store member add", server).requireSuccess();
        await().atMost(LIMIT)
                .until(() -> cluster.trireme("store member promote", server).success());
    }
}

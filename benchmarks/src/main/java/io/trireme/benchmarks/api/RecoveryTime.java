package io.trireme.benchmarks.api;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** The time from {@code trireme recover} to the first write through the API. */
final class RecoveryTime {
    static final int MIB = 100;

    private static final int OBJECT_BYTES = 8 << 10;
    private static final String SURVIVOR = "server-1";

    private RecoveryTime() {}

    /** All three servers are killed, so the end of the survivor's log has to be applied again. */
    static double seconds(Path root) throws IOException, InterruptedException {
        var trireme = TriremeScript.require();
        try (var cluster =
                RunningCluster.upWithSettings(
                        Files.createDirectory(root.resolve("lost")), 3, List.of())) {
            fill(cluster);
            for (String server : cluster.servers()) {
                cluster.kill(server);
            }
            String config = "--config=" + cluster.folder().resolve(SURVIVOR).resolve("server.yaml");
            long start = System.nanoTime();
            System.err.println(trireme.run("recover", "--yes", config).requireSuccess().out());
            try (var server = trireme.start("server", config)) {
                while (!cluster.kubectl()
                        .run(
                                "--server=" + cluster.apiAddress(SURVIVOR),
                                "create",
                                "configmap",
                                "first-" + System.nanoTime())
                        .success()) {
                    if (!server.alive()
                            || System.nanoTime() - start > Duration.ofMinutes(10).toNanos()) {
                        throw new IllegalStateException(
                                "the server takes no write: " + server.lines());
                    }
                    Thread.sleep(250);
                }
                return (double) (System.nanoTime() - start) / 1e9;
            }
        }
    }

    private static void fill(RunningCluster cluster) throws IOException, InterruptedException {
        var random = new Random();
        byte[] noise = new byte[OBJECT_BYTES / 2];
        try (var connections = HttpConnections.open(cluster, SURVIVOR, 1)) {
            for (int i = 0; i < (MIB << 20) / OBJECT_BYTES; i++) {
                random.nextBytes(noise);
                connections.create(
                        0,
                        "/api/v1/namespaces/default/configmaps",
                        Protocol.JSON.encode(
                                "{\"metadata\":{\"name\":\"object-%d\"},\"data\":{\"value\":\"%s\"}}"
                                        .formatted(i, HexFormat.of().formatHex(noise))));
            }
        }
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** {@code upgrade apply} on a local cluster with real nodes, one of which is off. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("chaos")
@Tag("root")
final class UpgradeCatchUpIT {
    @Test
    void workerThatWasOffIsUpgradedWhenItReturns() throws Exception {
        try (var nodes = RealNodes.up(3, 2)) {
            RunningCluster cluster = nodes.cluster();
            try {
                await().until(() -> hasPublishedItsInstallation(nodes, "node-2"));
                cluster.kill("node-2");
                await().until(() -> !nodes.client().nodes().withName("node-2").isReady());

                String output =
                        cluster.trireme(
                                        "upgrade apply",
                                        "--yes",
                                        TriremeScript.require().script().getParent().toString())
                                .requireSuccess()
                                .out();

                System.out.println(output);
                assertTrue(
                        output.contains("Not Ready, to be upgraded when they return: node-2."),
                        output);
                String build = cluster.folder().resolve("builds/current").toRealPath().toString();
                for (String process : List.of("server-1", "server-2", "server-3", "node-1-agent")) {
                    assertTrue(
                            cluster.process(process)
                                    .info()
                                    .commandLine()
                                    .orElseThrow()
                                    .contains(build),
                            process);
                }

                cluster.restart();

                await().atMost(Duration.ofMinutes(5))
                        .untilAsserted(() -> {
                            String status = cluster.trireme("operation status").out();
                            assertTrue(
                                    status.matches("(?s).*upgrade of node-2 to \\S+: finished.*"),
                                    status);
                        });
            } finally {
                cluster.copyLogs(Path.of("target", "cluster-logs", "UpgradeCatchUpIT"));
            }
        }
    }

    private static boolean hasPublishedItsInstallation(RealNodes nodes, String node) {
        return nodes.client()
                .nodes()
                .withName(node)
                .require()
                .getMetadata()
                .getAnnotations()
                .containsKey("trireme.io/installation");
    }
}

package io.trireme.chaostests.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.SecondLane;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code upgrade apply} on a single server, where no quorum is left to record a failure. */
@SecondLane
final class UpgradeApplyIT {
    @Test
    void serverGoesBackFromABuildThatDoesNotStartAndKeepsOneThatDoes(@TempDir Path broken)
            throws Exception {
        Path script = TriremeScript.require().script();
        Files.writeString(
                broken.resolve("trireme"),
                """
                #!/bin/sh
                [ "$1" != server ] || { echo "trireme: planted defect"; exit 1; }
                exec '%s' "$@"
                """
                        .formatted(script));
        assertTrue(broken.resolve("trireme").toFile().setExecutable(true));
        try (var cluster = RunningCluster.up(1, 0)) {
            Path builds = cluster.folder().resolve("builds");

            var undone =
                    cluster.trireme(
                            "upgrade apply", "--yes", "--allow-downtime", broken.toString());

            assertEquals(1, undone.exit(), undone::describe);
            assertTrue(
                    undone.out().matches("(?s).*undone; the cause.*planted defect.*"),
                    undone::describe);
            try (var left = Files.list(builds)) {
                assertEquals(List.of(), left.toList());
            }

            cluster.trireme(
                            "upgrade apply",
                            "--yes",
                            "--allow-downtime",
                            script.getParent().toString())
                    .requireSuccess();

            String build = builds.resolve("current").toRealPath().toString();
            assertTrue(
                    cluster.process("server-1").info().commandLine().orElseThrow().contains(build));
            cluster.kill("balancer");
            assertTrue(cluster.trireme("up").requireSuccess().err().contains(build));
            assertTrue(
                    cluster.process("balancer").info().commandLine().orElseThrow().contains(build));
        }
    }
}

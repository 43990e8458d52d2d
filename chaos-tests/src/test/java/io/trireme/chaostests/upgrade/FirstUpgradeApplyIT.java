package io.trireme.chaostests.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of 0.2.0 follows "Upgrade by hand" in docs/tasks/upgrade.md, and then takes the
 * command.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag("upgrade")
final class FirstUpgradeApplyIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void releaseWithoutOperationsReachesThisBuildByHand() throws Exception {
        TriremeScript build = TriremeScript.require();
        String directory = build.script().getParent().toString();
        try (var old =
                RunningCluster.up(
                        Release.SECOND.require(),
                        Files.createTempDirectory("trireme-cluster-"),
                        3,
                        0,
                        "hollow")) {
            RunningCluster cluster = old.with(build);
            cluster.kubectl().run("create", "configmap", "kept").requireSuccess();
            var refused = cluster.trireme("upgrade apply", "--yes", directory);
            assertTrue(refused.err().contains("upgrade it by hand first"), refused::describe);

            for (String server : cluster.servers()) {
                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> cluster.trireme("upgrade check", server).requireSuccess());
                cluster.stop(server);
                cluster.restart();
            }
            assertEquals(
                    "The cluster version is 4.",
                    cluster.trireme("upgrade finish").requireSuccess().out().strip());

            cluster.kubectl().run("get", "configmap", "kept").requireSuccess();
            var plan = cluster.trireme("upgrade apply", "--dry-run", directory).requireSuccess();
            assertTrue(plan.out().contains("install the package on server-3"), plan::describe);
            assertFalse(Files.exists(cluster.folder().resolve("server-1/packages")));
        }
    }
}

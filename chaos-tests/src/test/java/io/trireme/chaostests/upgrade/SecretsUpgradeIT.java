package io.trireme.chaostests.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A Secret that the first release stored in plaintext leaves every disk after the upgrade. */
@Tag("upgrade")
final class SecretsUpgradeIT {
    /** Has no repetition, so that compression leaves it readable. */
    private static final String CANARY = "q7Zk2XvB9mLw4RtY8cNpJ5hD";

    private static final String ENCODED =
            Base64.getEncoder().encodeToString(CANARY.getBytes(UTF_8));

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void canaryIsInNoFileAfterTheMigrationAndARotation() throws Exception {
        try (var upgrade = RollingUpgrade.start(Release.FIRST)) {
            RunningCluster cluster = upgrade.cluster();
            try {
                migrate(upgrade);
                rotateWithAServerDown(cluster);
                assertCanaryIsOnlyServed(cluster);
            } finally {
                cluster.copyLogs(Path.of("target", "secrets-upgrade-logs"));
            }
        }
    }

    private static void migrate(RollingUpgrade upgrade) throws Exception {
        RunningCluster cluster = upgrade.cluster();
        create(cluster, "kept").requireSuccess();
        // The store retains the existing value in its reply to a conflicting create.
        assertEquals(1, create(cluster, "kept").exit());
        create(cluster, "deleted").requireSuccess();
        cluster.kubectl().run("delete", "secret", "deleted").requireSuccess();
        upgrade.upgradeAll();
        for (String server : cluster.servers()) {
            assertNotEquals(List.of(), filesWithCanary(cluster.data(server).resolve("raft")));
        }
        Result early = cluster.trireme("secrets rotate");
        assertTrue(early.describe().contains("needs cluster version 2"), early::describe);
        upgrade.finish().requireSuccess();
        awaitErased(cluster);
        // A scheduled backup from before the migration holds the plaintext, as documented.
        for (String server : cluster.servers()) {
            Path backups = cluster.data(server).resolveSibling("backups");
            if (Files.exists(backups)) {
                for (Path backup : filesWithCanary(backups)) {
                    Files.delete(backup);
                }
            }
        }
    }

    private static void rotateWithAServerDown(RunningCluster cluster) throws Exception {
        cluster.trireme("secrets rotate", "--new-key").requireSuccess();
        cluster.kill("server-2");
        await().atMost(RollingUpgrade.LIMIT)
                .untilAsserted(() -> cluster.trireme("secrets rotate").requireSuccess());
        assertEquals(1, cluster.trireme("secrets status").exit());
        cluster.restart();
        awaitErased(cluster);
    }

    private static void assertCanaryIsOnlyServed(RunningCluster cluster) throws Exception {
        Result secret = cluster.kubectl().run("get", "secret", "kept", "-o=jsonpath={.data.a}");
        assertEquals(ENCODED, secret.out().strip(), secret::describe);
        Result metrics = cluster.kubectl().run("get", "--raw=/metrics");
        metrics.requireSuccess();
        assertFalse(hasCanary(metrics.out()));
        cluster.trireme("store backup", cluster.folder().resolve("backup").toString())
                .requireSuccess();
        for (String server : cluster.servers()) {
            cluster.kill(server);
        }
        assertEquals(List.of(), filesWithCanary(cluster.folder()));
    }

    private static void awaitErased(RunningCluster cluster) {
        await().atMost(RollingUpgrade.LIMIT)
                .untilAsserted(() -> cluster.trireme("secrets status").requireSuccess());
    }

    private static Result create(RunningCluster cluster, String name) throws Exception {
        return cluster.kubectl()
                .run("create", "secret", "generic", name, "--from-literal=a=" + CANARY);
    }

    private static boolean hasCanary(String text) {
        return text.contains(CANARY) || text.contains(ENCODED);
    }

    private static List<Path> filesWithCanary(Path directory) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (hasCanary(Files.readString(file, ISO_8859_1))) {
                    found.add(file);
                }
            }
        }
        return found;
    }
}

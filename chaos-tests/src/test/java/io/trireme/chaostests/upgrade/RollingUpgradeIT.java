package io.trireme.chaostests.upgrade;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.TriremeRelease;
import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.Rollout;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Upgrades a loaded cluster of the last release. An upgrade by hand rolls one server back on the
 * way.
 */
@Tag("upgrade")
final class RollingUpgradeIT {
    private static final String NAMESPACE = "upgrade";
    private static final int REPLICAS = 4;
    private static final int WRITES_MIN = 100;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void lastReleaseIsUpgradedAndRolledBack() throws Exception {
        try (var upgrade = RollingUpgrade.start()) {
            try {
                upgradeUnderLoad(upgrade);
            } finally {
                upgrade.cluster().copyLogs(Path.of("target", "upgrade-logs", "by-hand"));
            }
        }
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void commandOfTheLastReleaseAppliesThisBuild() throws Exception {
        String build = TriremeScript.require().script().getParent().toString();
        try (var upgrade = RollingUpgrade.start()) {
            RunningCluster cluster = upgrade.cluster();
            Kubectl kubectl = deploy(cluster);
            String pods = pods(kubectl);
            assertCommandsWork(cluster);
            backUp(cluster, "before").requireSuccess();

            try (var workload = Workload.start(cluster.endpoints(), NAMESPACE, "upgrade")) {
                upgrade.old().trireme("upgrade apply", "--yes", build).requireSuccess();
                workload.judge().requireKept(WRITES_MIN);
            } finally {
                cluster.copyLogs(Path.of("target", "upgrade-logs", "apply"));
            }

            assertEquals(pods, pods(kubectl));
            for (String server : cluster.servers()) {
                assertRuns(Path.of(build), cluster.process(server));
            }
            assertCommandsWork(upgrade.old());
            assertFails(1, "is a backup of cluster version 4", backUp(upgrade.old(), "after"));
            backUp(cluster, "after").requireSuccess();
        }
    }

    /** A checkout has no build id, so this compares a jar. */
    private static void assertRuns(Path build, ProcessHandle server) throws Exception {
        String option = "-Dtrireme.home=";
        String home =
                Stream.of(Files.readString(Path.of("/proc/" + server.pid(), "cmdline")).split("\0"))
                        .filter(argument -> argument.startsWith(option))
                        .findFirst()
                        .orElseThrow()
                        .substring(option.length());
        String jar = "deploy/target/dist/lib/apiserver-" + TriremeRelease.VERSION + ".jar";
        assertEquals(-1, Files.mismatch(build.resolve(jar), Path.of(home, jar)), home);
    }

    /** For the commands of one build and the servers of another. */
    private static void assertCommandsWork(RunningCluster cluster) throws Exception {
        for (String command :
                List.of(
                        "status",
                        "store member list",
                        "config get",
                        "secrets status",
                        "certificates status",
                        "backup status",
                        "addon list",
                        "token create")) {
            cluster.trireme(command).requireSuccess();
        }
    }

    private static Result backUp(RunningCluster cluster, String name) throws Exception {
        return cluster.trireme("backup create", cluster.folder().resolveSibling(name).toString());
    }

    private static void upgradeUnderLoad(RollingUpgrade upgrade) throws Exception {
        RunningCluster cluster = upgrade.cluster();
        Kubectl kubectl = deploy(cluster);
        String pods = pods(kubectl);
        assertEquals(REPLICAS, pods.lines().count(), pods);
        try (var workload = Workload.start(cluster.endpoints(), NAMESPACE, "upgrade")) {
            long begun = System.nanoTime();
            upgrade.upgradeAll();
            assertEquals(List.of(3, 4, 4, 4), upgrade.versions());

            upgrade.rollBack("server-1");
            assertEquals(List.of(3, 3, 4, 4), upgrade.versions());
            assertFails(1, "upgrade these servers first: server-1", upgrade.finish());

            upgrade.upgrade("server-1");
            upgrade.finish().requireSuccess();
            long finished = System.nanoTime();
            assertEquals(List.of(4, 4, 4, 4), upgrade.versions());
            await().atMost(RollingUpgrade.LIMIT)
                    .until(() -> workload.acknowledgedSince(finished) >= 10);

            System.out.printf(
                    "longest write pause: %d ms (goal: under 1000 ms)%n",
                    workload.longestWriteGap(begun).toMillis());
            var verdict = workload.judge();
            verdict.summary().forEach(System.out::println);
            verdict.requireKept(WRITES_MIN);
        }
        assertEquals(pods, pods(kubectl));
    }

    private static void assertFails(int exit, String message, Result result) {
        assertEquals(exit, result.exit(), result::describe);
        assertTrue(result.describe().contains(message), result::describe);
    }

    private static Kubectl deploy(RunningCluster cluster) throws IOException, InterruptedException {
        cluster.kubectl()
                .runWithInput(Manifests.namespace(NAMESPACE), "apply", "-f", "-")
                .requireSuccess();
        Kubectl kubectl = cluster.kubectl().inNamespace(NAMESPACE);
        String manifest = Manifests.deployment("web", REPLICAS, "example.test/web:1", 0);
        try (var rollout = Rollout.apply(kubectl, "web", manifest, RollingUpgrade.LIMIT)) {
            rollout.requireRolledOut();
        }
        return kubectl;
    }

    private static String pods(Kubectl kubectl) throws IOException, InterruptedException {
        Result result =
                kubectl.run(
                        "get",
                        "pods",
                        "--no-headers",
                        "-o=custom-columns=:.metadata.uid,:.metadata.deletionTimestamp,:.status.phase,:.status.containerStatuses[0].restartCount");
        result.requireSuccess();
        return result.out();
    }
}

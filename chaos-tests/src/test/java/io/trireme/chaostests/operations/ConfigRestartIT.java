package io.trireme.chaostests.operations;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Changes of settings that restart the servers. */
@Tag("chaos")
final class ConfigRestartIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String SCHEDULER =
            """
            apiVersion: kubescheduler.config.k8s.io/v1
            kind: KubeSchedulerConfiguration
            profiles: [{schedulerName: default-scheduler}, {schedulerName: second}]
            """;

    @TempDir private Path directory;

    @Test
    void changeIsUndoneIfAServerDoesNotStartAndOtherwiseReachesAll() throws Exception {
        Path file = Files.writeString(directory.resolve("scheduler.yaml"), SCHEDULER);
        String[] set = {"--yes", "scheduler-config=" + file, "allow-privileged=false"};
        try (var cluster = RunningCluster.up(3, 0)) {
            ClusterState before = cluster.awaitStatus(ClusterState::whole, LIMIT);
            try (var workload = Workload.start(cluster.endpoints(), "default", "settings")) {
                long started = System.nanoTime();
                undoesAFailedStart(cluster, set);
                assertEquals(
                        before.server("server-3").pid(), cluster.status().server("server-3").pid());

                try (var command = cluster.start("config set", set)) {
                    System.out.print(command.await(LIMIT).requireSuccess().out());
                }
                System.out.println("longest write pause: " + workload.longestWriteGap(started));
                workload.judge().requireKept(10);
            }
            assertNotEquals(
                    before.server("server-3").pid(), cluster.status().server("server-3").pid());
            assertSet(cluster);
            Path link = cluster.folder().resolve("server-3/server.yaml.trial");
            await().atMost(LIMIT).until(() -> !Files.isSymbolicLink(link));

            Files.delete(file);
            cluster.stop("server-3");
            Files.delete(cluster.folder().resolve("pki/server-3-settings.json"));
            cluster.restart();
            assertSet(cluster);
        }
    }

    /** The file is damaged after its validation, while the server before it restarts. */
    private static void undoesAFailedStart(RunningCluster cluster, String[] set) throws Exception {
        try (var command = cluster.start("config set", set)) {
            command.awaitProgress("[4/", LIMIT);
            Files.writeString(findFile(cluster, "server-2").orElseThrow(), "kind: Damaged\n");

            Result result = command.await(LIMIT);

            String printed = result.out() + result.err();
            System.out.print(printed);
            assertEquals(1, result.exit(), result::describe);
            assertTrue(printed.contains("undone") && printed.contains("scheduler-config"), printed);
        }
        cluster.awaitStatus(ClusterState::whole, LIMIT);
        String shown = cluster.trireme("config get").requireSuccess().out();
        assertFalse(shown.contains("cluster setting"), shown);
        for (String server : cluster.servers()) {
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> findFile(cluster, server).isEmpty());
        }
    }

    private static void assertSet(RunningCluster cluster) throws Exception {
        String shown = cluster.trireme("config get").requireSuccess().out();
        System.out.print(shown);
        for (String key : List.of("allow-privileged", "scheduler-config")) {
            assertTrue(shown.matches("(?s).*" + key + " +\\S+ +cluster setting +all.*"), shown);
        }
    }

    private static Optional<Path> findFile(RunningCluster cluster, String server)
            throws IOException {
        try (var files = Files.walk(cluster.folder().resolve("pki/" + server + "-settings"))) {
            return files.filter(file -> file.endsWith("scheduler-config")).findFirst();
        }
    }
}

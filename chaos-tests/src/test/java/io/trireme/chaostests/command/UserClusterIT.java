package io.trireme.chaostests.command;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.SharedCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** {@code --target} and {@code --dir}, on a cluster that must stay whole and keep its data. */
@Tag("chaos")
@ExtendWith(SharedCluster.class)
final class UserClusterIT {
    private static final String PID = " $(cut -d' ' -f1 \"cluster/run/$TRIREME_CHAOS_SERVER.pid\")";

    @TempDir private Path directory;
    private RunningCluster cluster;

    @BeforeEach
    void useCluster(RunningCluster shared) throws IOException {
        cluster = shared;
        Files.createSymbolicLink(directory.resolve("cluster"), cluster.folder());
    }

    @AfterEach
    void clusterIsWholeAndHasNoNamespaceOfTheRun() throws Exception {
        Files.delete(directory.resolve("cluster"));
        cluster.awaitStatus(ClusterState::whole, Duration.ofMinutes(1));
        String namespaces = cluster.kubectl().run("get", "namespaces").requireSuccess().out();
        assertFalse(namespaces.contains("trireme-chaos"), namespaces);
    }

    private ChaosProcess runWith(Map<String, String> commands, String scenario) throws IOException {
        var content =
                Map.of(
                        "kubeconfig",
                        cluster.kubeconfig().toString(),
                        "encryption-key",
                        "cluster/pki/encryption.key",
                        "timeout",
                        "6m",
                        "commands",
                        commands,
                        "machines",
                        cluster.servers().stream().map(name -> Map.of("name", name)).toList());
        Path file = directory.resolve("target.yaml");
        JsonMapper.shared().writeValue(file, content);
        return ChaosProcess.start(directory, Map.of(), scenario, "--target=" + file, "--yes");
    }

    private String trireme(String command) {
        return "'%s' %s --dir '%s'"
                .formatted(TriremeScript.require().script(), command, cluster.folder());
    }

    @Test
    void usersCommandsKillAndStartTheStoreLeader() throws Exception {
        var commands = Map.of("kill", "kill -9" + PID, "start", trireme("up --wait 300"));

        JsonNode report = runWith(commands, "store-kill").assertEnds(0, "store-kill passed");

        JsonNode scenario = report.requiredAt("/scenarios/0");
        for (String function : new String[] {"writes", "reads", "controllers", "scheduler"}) {
            assertTrue(
                    scenario.requiredAt("/faults/0/outages/" + function + "/recovered")
                            .asBoolean());
        }
        assertTrue(scenario.requiredAt("/operations/acknowledged").asLong() > 0);
        assertEquals(
                "store-silence was not selected",
                report.requiredAt("/scenarios/1/reason").asString());
    }

    @Test
    void failingCommandIsNotRunAndStillUndone() throws Exception {
        var commands = Map.of("kill", "echo bad token=hunter2; exit 7", "start", "touch started");

        JsonNode report =
                runWith(commands, "restart")
                        .assertEnds(3, "restart not run", "exited with 7: bad token=[redacted]");

        assertFalse(report.toString().contains("hunter2"));
        assertTrue(Files.exists(directory.resolve("started")));
    }

    @Test
    void sigintHealsAFaultWhoseCommandIsStillRunning() throws Exception {
        var commands =
                Map.of(
                        "partition",
                        "kill -STOP" + PID + "; touch silent; until [ -e go ]; do sleep 0.1; done",
                        "heal",
                        "kill -CONT" + PID + "; touch healed");
        var run = runWith(commands, "store-silence");
        await().atMost(Duration.ofMinutes(3))
                .until(() -> Files.exists(directory.resolve("silent")));

        run.signal("INT");
        run.awaitLine("interrupted");
        Files.createFile(directory.resolve("go"));

        run.assertEnds(130, "This run proves no level.");
        assertTrue(Files.exists(directory.resolve("healed")));
    }

    @Test
    void commandWithoutEffectIsNotRun() throws Exception {
        runWith(Map.of("kill", "true", "start", "true"), "store-kill")
                .assertEnds(3, "store-kill not run: the fault had no visible effect");
    }

    @Test
    void faultThatTheStatusDoesNotReportFails() throws Exception {
        JsonNode report =
                runWith(Map.of("stall-disk", "true", "repair-disk", "true"), "disk-stall")
                        .assertEnds(1, "disk-stall FAILED");

        String checks = report.requiredAt("/scenarios/0/checks").toString();
        assertTrue(checks.contains(" as healthy "), checks);
    }

    @Test
    void usersBackupIsRestoredElsewhere() throws Exception {
        runWith(Map.of("backup", trireme("backup create \"$TRIREME_CHAOS_FILE\"")), "restore")
                .assertEnds(0, "restore passed");
    }

    @Test
    void localClusterSurvivesItsScenarios() throws Exception {
        ChaosProcess.start(directory, Map.of(), "restart", "restore", "--dir=" + cluster.folder())
                .assertEnds(0, "kill a server: ", "This cluster reaches level 1.");
    }

    @Test
    void clusterThatIsNotWholeIsLeftAlone() throws Exception {
        cluster.kill("server-2");
        try {
            ChaosProcess.start(directory, Map.of(), "--dir=" + cluster.folder())
                    .assertEnds(3, "the cluster is not healthy: server-");
            assertTrue(cluster.status().server("server-2").pid().isEmpty());
        } finally {
            cluster.restart();
        }
    }
}

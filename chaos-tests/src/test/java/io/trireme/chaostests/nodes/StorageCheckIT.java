package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;

/** The commands that judge a StorageClass, with the test's CSI driver. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class StorageCheckIT {
    private static final String DATABASE =
            """
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db}
            spec:
              selector: {matchLabels: {app: db}}
              template:
                metadata: {labels: {app: db}, annotations: {trireme.io/failover: fenced}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: localhost/trireme/busybox:1
                    command: [sleep, '3600']
                    volumeMounts: [{name: data, mountPath: /data}]
              volumeClaimTemplates:
              - metadata: {name: data}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: CLASS}
            """;

    private final RealNodes nodes;
    private final TestNamespace namespace;

    StorageCheckIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    private Result trireme(String command, String... options) throws Exception {
        return nodes.cluster().trireme(command, options);
    }

    private static void assertPrints(Result run, int exit, String... texts) {
        System.out.println(run.out());
        assertEquals(exit, run.exit(), run::describe);
        for (String text : texts) {
            assertTrue(run.describe().contains(text), () -> text + " is not in " + run.describe());
        }
    }

    @Test
    void checkMovesAVolumeAndNamesItsProof() throws Exception {
        try (var storage = new SharedDirectoryStorage(nodes, namespace)) {
            storage.declareThatDetachRevokes();

            Result run =
                    trireme("check", "--storage", storage.name(), "-o", "json").requireSuccess();

            JsonNode report = JsonMapper.shared().readTree(run.out());
            assertEquals("detach", report.path("proof").asString());
            assertEquals(
                    "mount write failover unmount move read failover unmount",
                    String.join(" ", report.findValuesAsString("check")));
            assertEquals(2, Set.copyOf(report.findValuesAsString("node")).size());
            assertEquals(4 << 20, Files.size(storage.directory().resolve("check")));
            CheckIT.awaitCleanup(nodes);
        }
    }

    @Test
    @Tag("chaos")
    void volumeWithoutAProofIsNamedByEveryCommand() throws Exception {
        try (var storage = new SharedDirectoryStorage(nodes, namespace)) {
            namespace.create(DATABASE.replace("CLASS", storage.name()));
            try {
                String node = namespace.awaitReady("db-0").getSpec().getNodeName();
                String pod = namespace.name() + "/db-0";
                String remedy = "node-fence=watchdog";

                assertPrints(
                        trireme("check", "--storage", storage.name(), "--node=node-3"),
                        1,
                        "ok: the data that node-3 wrote",
                        remedy);
                Result explained = trireme("explain node", node);
                assertTrue(
                        explained
                                .out()
                                .lines()
                                .anyMatch(line -> line.contains(pod) && line.contains(remedy)),
                        explained::describe);
                await().until(() ->
                        trireme("status").out().contains("cannot move if node " + node));
            } finally {
                namespace.client().apps().statefulSets().withName("db").delete();
            }
        }
    }

    @Test
    @Tag("chaos")
    void checkFailsIfTheDataChangesOnTheWay() throws Exception {
        try (var storage = new SharedDirectoryStorage(nodes, namespace)) {
            storage.declareThatDetachRevokes();
            storage.damageBeforeEachAttach("check");

            assertPrints(
                    trireme("check", "--storage", storage.name()),
                    1,
                    "read failed: the file differs");
        }
    }

    @Test
    @Tag("chaos")
    void localAndUnknownClassesFail() throws Exception {
        assertPrints(trireme("check", "--storage=local"), 1, "is local to the node");
        assertPrints(
                trireme("check", "--storage=locl"), 78, "no StorageClass \"locl\"; it has local");
        CheckIT.awaitCleanup(nodes);
    }

    @Test
    @Tag("chaos")
    void hostCheckSeesTheHostsProgramsAndNotThePods() throws Exception {
        Result run = trireme("check", "--storage-engine=longhorn", "--node=node-1", "--timeout=4m");

        assertTrue(
                Pattern.compile("(?s)kubelet-directory +ok.*programs +ok")
                        .matcher(run.out())
                        .find(),
                run::describe);
        CheckIT.awaitCleanup(nodes);
    }

    @Test
    @Tag("chaos")
    void statefulFailoverKeepsTheVolumesRecords(@TempDir Path report) throws Exception {
        try (var storage = new SharedDirectoryStorage(nodes, namespace)) {
            storage.declareThatDetachRevokes();
            try (var run =
                    TriremeScript.require()
                            .start(
                                    "chaos",
                                    "run",
                                    "--dir=" + nodes.cluster().folder(),
                                    "stateful-failover",
                                    "--storage",
                                    storage.name(),
                                    "--report=" + report)) {
                assertPrints(
                        run.await(Duration.ofMinutes(15)),
                        0,
                        "1 passed",
                        "the driver's detach revokes");
            }
            assertTrue(
                    Files.readString(report.resolve("report.json"))
                            .contains("the volume keeps every synced record"));
        }
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.client.readiness.Readiness;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** {@code trireme volume} on real nodes, one step after another on one StatefulSet. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("root")
final class VolumeCopiesIT {
    private static final String POD = "db-0";
    private static final String CLAIM = "data-db-0";

    /** Prints all that a copy must keep. The counters and the hooks' file change all the time. */
    private static final String DESCRIBE =
            """
            cd "$0" && stat -c '%a %u %g' . && cd kept
            find . -printf '%p %y %m %U %G %n %l %T@\\n' | sort | od -c | md5sum
            md5sum file sparse
            python3 -c 'import os; print(os.getxattr("file", "user.note"))'
            [ "$(du -k sparse | cut -f1)" -lt 10000 ]
            """;

    @TempDir private static Path root;
    private static Path archive;
    private static RealNodes nodes;
    private static TestNamespace namespace;
    private static String description;

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    static void startTheApplication() throws Exception {
        archive = Files.createDirectory(root.resolve("off site"));
        nodes = RealNodes.up(1, 2, "--set=archive-url=" + archive);
        namespace = TestNamespace.create(nodes);
        namespace.create(
                """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: db}
                spec:
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata:
                      labels: {app: db}
                      annotations:
                        pre.hook.backup.velero.io/command: '["sh", "-c", "test ! -e /tmp/fail && echo pre >>/data/hooks"]'
                        post.hook.backup.velero.io/command: '["sh", "-c", "echo post >>/data/hooks"]'
                    spec:
                      terminationGracePeriodSeconds: 1
                      containers:
                      - name: main
                        image: localhost/trireme/busybox:1
                        command: [sh, -c, 'trap exit TERM; n=0; while :; do n=$((n+1)); echo $n >>/data/count; usleep 5000; done']
                        volumeMounts: [{name: data, mountPath: /data}]
                  volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
                """);
        namespace.awaitReady(POD);
        await().until(() -> claim(CLAIM).path("data").asString().equals("PRESENT"));
        Programs.HOST.output(
                "sh",
                "-ec",
                """
                cd "$0" && chown 7:8 . && chmod 2775 . && mkdir -m 750 kept && cd kept
                head -c 2000000 /dev/urandom >file && chown 1234:5678 file && chmod 4640 file && ln file hard
                python3 -c 'import os; os.setxattr("file", "user.note", b"kept")'
                truncate -s 100M sparse && echo end >>sparse
                mkfifo pipe && touch "$(printf 'name\\377')" && ln -s "$(printf 'gone\\376')" dangling && ln -s /etc outside
                """,
                directory(CLAIM).toString());
        description = describe(directory(CLAIM));
    }

    @AfterAll
    static void stop() throws Exception {
        if (nodes != null) {
            try (var running = nodes) {
                running.cluster().copyLogs(Path.of("target/cluster-logs/VolumeCopiesIT"));
            }
        }
    }

    private static Result volume(String verb, String... arguments) throws Exception {
        var all = new ArrayList<>(List.of(arguments));
        all.add("--namespace=" + namespace.name());
        return nodes.cluster().trireme("volume " + verb, all.toArray(String[]::new));
    }

    private static JsonNode claim(String name) throws Exception {
        return JsonMapper.shared()
                .readTree(volume("list", name, "--output=json").requireSuccess().out())
                .at("/items/0");
    }

    private static Path directory(String name) throws Exception {
        JsonNode claim = claim(name);
        return nodes.file(
                claim.path("node").asString(),
                "/var/lib/trireme-volumes/" + claim.path("volume").asString());
    }

    private static String describe(Path directory) throws Exception {
        return Programs.HOST.output("sh", "-ec", DESCRIBE, directory.toString());
    }

    private static String otherNode() throws Exception {
        return claim(CLAIM).path("node").asString().equals("node-1") ? "node-2" : "node-1";
    }

    private static void assertFails(Result result, String text) {
        assertFalse(result.success(), result::describe);
        assertTrue((result.out() + result.err()).contains(text), result::describe);
    }

    private static String awaitProblem(String id) {
        return await().until(
                        () ->
                                JsonMapper.shared()
                                        .readTree(
                                                namespace.kubectl(
                                                        "get", "--raw", "/trireme/v1/cluster"))
                                        .findParents("id")
                                        .stream()
                                        .filter(problem -> problem.path("id").asString().equals(id))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .path("command")
                .asString();
    }

    private static void awaitNewPodOn(String node, String oldUid) {
        namespace.awaitPod(
                POD,
                pod ->
                        !pod.getMetadata().getUid().equals(oldUid)
                                && Readiness.isPodReady(pod)
                                && pod.getSpec().getNodeName().equals(node));
    }

    private static String podUid() {
        return namespace.pod(POD).getMetadata().getUid();
    }

    @Test
    @Order(1)
    void stockResticReadsACopyThatWasTakenBetweenTheHooks() throws Exception {
        volume("backup", CLAIM).requireSuccess();

        Path restored =
                new StockRestic(archive, nodes.cluster().folder().resolve("pki/recovery.key"))
                        .restore(claim(CLAIM).at("/copies/0"), root.resolve("stock"));

        assertEquals("pre\n", Files.readString(restored.resolve("hooks")));
        assertEquals("pre\npost\n", Files.readString(directory(CLAIM).resolve("hooks")));
        assertEquals(
                -1,
                Files.mismatch(
                        directory(CLAIM).resolve("kept/file"), restored.resolve("kept/file")));
    }

    @Test
    @Order(2)
    void failedHookFailsTheBackupAndStatusSaysSo() throws Exception {
        namespace.exec(POD, "touch", "/tmp/fail");

        assertFails(volume("backup", CLAIM), "the pre hook of pod db-0 failed");

        assertTrue(awaitProblem("volume-copy-late").startsWith("trireme volume backup " + CLAIM));
        assertEquals(1, claim(CLAIM).path("copies").size());
        namespace.exec(POD, "rm", "/tmp/fail");
    }

    @Test
    @Order(3)
    void restoreGoesBackAndKeepsWhatItReplaces() throws Exception {
        Path directory = directory(CLAIM);
        Files.writeString(directory.resolve("later"), "later");
        Files.delete(directory.resolve("kept/file"));
        String uid = podUid();
        assertFails(volume("restore", CLAIM, "--lost", "--yes"), "is not lost");

        volume("restore", CLAIM, "--yes").requireSuccess();

        awaitNewPodOn(claim(CLAIM).path("node").asString(), uid);
        assertEquals(description, describe(directory));
        assertFalse(Files.exists(directory.resolve("later")));
        assertEquals(
                "later",
                Programs.HOST.output(
                        "sh",
                        "-c",
                        "cat \"$0\"/.deleted-*/later",
                        directory.getParent().toString()));
    }

    @Test
    @Order(4)
    void restoreCreatesAnotherClaim() throws Exception {
        volume("restore", CLAIM, "--as=other", "--to=" + otherNode()).requireSuccess();

        assertEquals(description, describe(directory("other")));
        await().until(() ->
                namespace
                        .kubectl("get", "pvc", "other", "-o=jsonpath={.status.phase}")
                        .equals("Bound"));
        assertFails(volume("restore", CLAIM, "--as=other"), "already exists");
        namespace.kubectl("delete", "pvc", "other");
    }

    @Test
    @Order(5)
    void moveLosesNothing() throws Exception {
        Path before = directory(CLAIM);
        Files.writeString(before.resolve("recent"), "recent");
        String target = otherNode();
        String uid = podUid();

        volume("move", CLAIM, "--to=" + target).requireSuccess();

        awaitNewPodOn(target, uid);
        assertEquals(description, describe(directory(CLAIM)));
        assertEquals("recent", namespace.exec(POD, "cat", "/data/recent"));
        assertFalse(Files.exists(before));
        assertTrue(
                volume("move", CLAIM, "--to=" + target).requireSuccess().out().contains("already"));
    }

    @Test
    @Order(6)
    void volumeBeyondItsSizeIsReportedAndCanGrow() throws Exception {
        awaitProblem("volume-over-size");
        await().until(() -> namespace.events(CLAIM).toString().contains("VolumeOverSize"));

        namespace.kubectl(
                "patch",
                "pvc",
                CLAIM,
                "-p={\"spec\":{\"resources\":{\"requests\":{\"storage\":\"1Gi\"}}}}");

        await().until(() ->
                namespace
                        .kubectl("get", "pvc", CLAIM, "-o=jsonpath={.status.capacity.storage}")
                        .equals("1Gi"));
        assertEquals(1L << 30, claim(CLAIM).path("sizeBytes").asLong());
    }

    @Test
    @Order(7)
    void lostNodesVolumeReturnsByTheCommandThatStatusPrints() throws Exception {
        volume("backup", CLAIM).requireSuccess();
        String survivor = otherNode();
        String lost = claim(CLAIM).path("node").asString();
        String uid = podUid();
        namespace.kubectl("annotate", "storageclass", "local", "trireme.io/backup-interval=off");
        volume("restore", CLAIM, "--as=uncopied").requireSuccess();
        nodes.cluster().kill(lost);
        namespace.kubectl("delete", "node", lost);

        String command = awaitProblem("volume-lost");
        nodes.cluster().trireme(command.replaceFirst("^trireme ", ""), "--yes").requireSuccess();

        awaitNewPodOn(survivor, uid);
        assertEquals(description, describe(directory(CLAIM)));
        assertEquals("recent", namespace.exec(POD, "cat", "/data/recent"));
        await().until(() ->
                namespace
                        .kubectl("get", "pvc", "uncopied", "-o=jsonpath={.status.phase}")
                        .equals("Lost"));
        namespace.kubectl("delete", "pvc", "uncopied");
        namespace.kubectl("annotate", "storageclass", "local", "trireme.io/backup-interval-");
    }

    @Test
    @Order(8)
    void clusterAndDataReturnFromTheArchiveAndTheRecoveryKey() throws Exception {
        Path key =
                Files.copy(
                        nodes.cluster().folder().resolve("pki/recovery.key"),
                        root.resolve("recovery.key"));
        namespace.exec(POD, "sh", "-c", "echo last >/data/recent");
        Path file = root.resolve("all.backup");
        nodes.cluster().trireme("backup create", file.toString()).requireSuccess();
        String name = namespace.name();
        stop();
        nodes = null;
        Result verified =
                TriremeScript.require()
                        .run("backup", "verify", archive.toString(), "--recovery-key=" + key);
        assertTrue(verified.requireSuccess().out().contains("volume "), verified::describe);

        Path restored = Files.createTempDirectory("trireme-nodes-");
        RunningCluster.existing(restored)
                .trireme(
                        "backup restore",
                        file.toString(),
                        "--recovery-key=" + key,
                        "--runtime=containerd",
                        "--servers=1",
                        "--nodes=2",
                        "--port=0")
                .requireSuccess();
        nodes = RealNodes.start(restored, 1, 2);
        nodes.cluster().trireme("volume restore", "--all", "--lost", "--yes").requireSuccess();

        await().until(() ->
                nodes.cluster()
                        .kubectl()
                        .inNamespace(name)
                        .run("exec", POD, "--", "cat", "/data/recent")
                        .out()
                        .equals("last\n"));
    }
}

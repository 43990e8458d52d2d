package io.trireme.chaostests.importing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.TriremeScript;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Imports what a real Kubernetes control plane wrote, and starts Trireme on its port. Every check
 * then uses the old kubeconfigs.
 */
@Tag("add-ons")
final class KubernetesImportIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final JsonMapper JSON = JsonMapper.shared();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static TriremeScript trireme;
    private static Kubectl admin;
    private static List<Kubectl> oldTokens;
    private static Kubectl oldKubelet;
    private static Map<String, ObjectNode> before;
    private static Map<String, ObjectNode> after;
    private static JsonNode fromSnapshot;
    private static JsonNode fromEtcd;
    private static Result withoutKeys;

    @BeforeAll
    static void move() throws Exception {
        trireme = TriremeScript.require();
        String keys = "--encryption-provider-config=" + directory.resolve("encryption.yaml");
        int port;
        try (var old = new OldCluster(directory)) {
            old.start();
            port = old.apiPort;
            admin = old.kubectl("admin");
            oldKubelet = old.kubectl("kubelet");
            fill(old);
            old.stop("kube-controller-manager");
            before = everything();
            old.stop("kube-apiserver");
            String snapshot = old.saveSnapshot().toString();
            withoutKeys = convert(snapshot, "--dry-run");
            fromSnapshot =
                    json(
                            convert(
                                    snapshot,
                                    keys,
                                    "--allow-loss",
                                    "--to=" + directory.resolve("files")));
            fromEtcd = json(convert(old.etcdUrl, keys, "--allow-loss", "--dry-run"));
        }
        trireme.run(
                        "backup",
                        "restore",
                        directory + "/files/backup",
                        "--recovery-key=" + directory + "/files/recovery.key",
                        "--dir=" + directory + "/cluster",
                        "--kubeconfig=" + directory + "/new.conf",
                        "--servers=1",
                        "--nodes=0",
                        "--port=" + port)
                .requireSuccess();

        trireme.run(
                        "up",
                        "--dir=" + directory + "/cluster",
                        "--kubeconfig=" + directory + "/new.conf")
                .requireSuccess();
        after = everything();
    }

    @AfterAll
    static void stop() throws Exception {
        if (Files.exists(directory.resolve("cluster"))) {
            trireme.run("down", "--dir=" + directory + "/cluster").requireSuccess();
        }
    }

    private static Result convert(String... arguments) throws IOException, InterruptedException {
        return trireme.run(
                Stream.concat(
                                Stream.of("import", "-o=json", "--old-pki=" + directory + "/pki"),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private static void fill(OldCluster old) throws Exception {
        kubectl("create", "namespace", "shop");
        createNode("old-1");
        try (var in = KubernetesImportIT.class.getResourceAsStream("objects.yaml")) {
            admin.runWithInput(
                            new String(in.readAllBytes(), UTF_8), "apply", "--server-side", "-f-")
                    .requireSuccess();
        }
        kubectl("wait", "--for=condition=Established", "crd", "--all");
        create(
                """
                {apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, spec: {free: {big: 9007199254740993, half: 0.5}}}
                ---
                {apiVersion: example.com/v1, kind: Node, metadata: {name: b}, rack: r1}\
                """);
        createMirrorPod(old.apiServerCommand());
        createMirrorPod(old.controllerManagerCommand());
        Path large = Files.writeString(directory.resolve("large"), "x".repeat(900_000));
        kubectl("create", "configmap", "large", "--from-file=" + large);
        kubectl("create", "configmap", "deleted");
        kubectl("delete", "configmap", "deleted");
        await().atMost(LIMIT).until(() -> pods().size() == 6);
        for (JsonNode pod : pods().values()) {
            runPod(pod.at("/metadata/name").asString());
        }
        for (String workload : List.of("deployment/web", "statefulset/db", "daemonset/network")) {
            kubectl("rollout", "status", workload);
        }
        // Kubernetes binds a claim that is older than its volume only at its next resync.
        kubectl("wait", "--for=jsonpath={.status.phase}=Bound", "--timeout=1m", "pv/disk");
        String bound = kubectl("create", "token", "reader").out().strip();
        String legacy =
                json(kubectl("get", "secret/reader-token", "-ojson")).at("/data/token").asString();
        oldTokens =
                List.of(
                        old.kubectl("bound", "token: " + bound),
                        old.kubectl(
                                "legacy",
                                "token: " + new String(Base64.getDecoder().decode(legacy), UTF_8)));
    }

    private static void createNode(String name) throws Exception {
        create("{apiVersion: v1, kind: Node, metadata: {name: %s}}".formatted(name));
    }

    private static void createMirrorPod(List<String> command) throws Exception {
        admin.inNamespace("kube-system")
                .runWithInput(
                        """
                        apiVersion: v1
                        kind: Pod
                        metadata: {name: %1$s-old-1, labels: {component: %1$s}, annotations: {kubernetes.io/config.mirror: a}}
                        spec: {nodeName: old-1, containers: [{name: a, image: example.invalid/a, command: %2$s}]}\
                        """
                                .formatted(command.getFirst(), JSON.writeValueAsString(command)),
                        "create",
                        "-f-")
                .requireSuccess();
    }

    /** Does what the scheduler and the kubelet would. */
    private static void runPod(String name) throws Exception {
        create(
                "{apiVersion: v1, kind: Binding, metadata: {name: %s}, target: {name: old-1}}"
                        .formatted(name));
        kubectl(
                "patch",
                "pod/" + name,
                "--subresource=status",
                "-p",
                "status: {phase: Running, conditions: [{type: Ready, status: 'True', lastTransitionTime: '2025-01-01T00:00:00Z'}]}");
    }

    @Test
    void objectsAreEqual() {
        var missing = new TreeSet<String>();
        var unchangedKinds = new TreeSet<String>();
        before.forEach((name, old) -> {
            ObjectNode found = after.get(name);
            if (found == null || !uid(found).equals(uid(old))) {
                missing.add(name);
            } else if (revision(found) == revision(old)) {
                assertEquals(old, found, name);
                unchangedKinds.add(old.path("kind").asString());
            } else {
                assertTrue(revision(found) > fromSnapshot.path("revision").asLong(), name);
                assertRewriteIsHarmless(name, old, found);
            }
        });
        missing.removeIf(name -> name.matches("APIService /v.*|Lease kube-system/apiserver-.*"));
        assertEquals(
                Set.of(
                        "ConfigMap kube-system/extension-apiserver-authentication",
                        "Lease kube-system/kube-controller-manager",
                        "Pod kube-system/kube-apiserver-old-1",
                        "Pod kube-system/kube-controller-manager-old-1"),
                missing);
        assertTrue(
                unchangedKinds.containsAll(
                        List.of(
                                "Secret",
                                "ConfigMap",
                                "CustomResourceDefinition",
                                "Widget",
                                "Pod",
                                "Service",
                                "ControllerRevision",
                                "Event")),
                unchangedKinds::toString);
    }

    /** Trireme's controllers write statuses, and its API server updates the default policies. */
    private static void assertRewriteIsHarmless(String name, ObjectNode old, ObjectNode found) {
        JsonNode annotations = old.at("/metadata/annotations");
        if (annotations.has("rbac.authorization.kubernetes.io/autoupdate")
                || annotations.has("apf.kubernetes.io/autoupdate-spec")) {
            return;
        }
        var own = List.of("metadata", "status");
        assertEquals(old.deepCopy().without(own), found.deepCopy().without(own), name);
    }

    @Test
    void runningEtcdGivesWhatItsSnapshotGives() {
        for (String field : List.of("revision", "objects", "settings", "skipped", "lost")) {
            assertEquals(fromSnapshot.required(field), fromEtcd.required(field), field);
        }
    }

    @Test
    void onlyTheEncryptionOfOtherResourcesIsLost() {
        assertEquals(
                List.of("the encryption of configmaps", "the encryption of widgets.example.com"),
                fromSnapshot
                        .path("lost")
                        .valueStream()
                        .map(group -> group.path("reason").asString().replaceFirst(";.*", ""))
                        .toList());
    }

    @Test
    void settingsAreDetected() {
        JsonNode settings = fromSnapshot.path("settings");
        assertEquals(
                JSON.valueToTree(
                        Map.of(
                                "service-cidr",
                                "10.96.0.0/12",
                                "cluster-cidr",
                                "10.200.0.0/16",
                                "controllers",
                                "*,-node-lifecycle-controller",
                                "node-cidr-mask-size-ipv4",
                                "25",
                                "service-account-issuer",
                                "https://issuer.shop.test")),
                settings.path("server"));
        assertEquals(
                JSON.valueToTree(List.of("--cluster-domain=shop.test", "--disable=network")),
                settings.path("agentArguments"));
    }

    @Test
    void secretsNeedTheOldKeyAndStayEncrypted() throws Exception {
        assertEquals(78, withoutKeys.exit(), withoutKeys::describe);
        assertTrue(
                withoutKeys.err().contains("/registry/secrets/shop/password"),
                withoutKeys::describe);
        String password = after.get("Secret shop/password").at("/data/password").asString();
        assertEquals(
                "correct-horse-battery", new String(Base64.getDecoder().decode(password), UTF_8));
        assertFalse(
                Files.readString(directory.resolve("files/backup"), ISO_8859_1).contains(password));
    }

    @Test
    void oldTokensAndNodeCertificatesWork() throws Exception {
        for (Kubectl reader : oldTokens) {
            reader.run("get", "pods").requireSuccess();
            assertTrue(
                    reader.run("get", "secrets")
                            .err()
                            .contains("system:serviceaccount:shop:reader"));
        }
        oldKubelet.run("get", "node/old-1").requireSuccess();
    }

    @Test
    void allocationsAndPoliciesStillHold() throws Exception {
        assertRejected(
                "already allocated",
                "create",
                "service",
                "clusterip",
                "a",
                "--tcp=80",
                "--clusterip=10.100.0.80");
        assertRejected(
                "already allocated",
                "create",
                "service",
                "nodeport",
                "a",
                "--tcp=80",
                "--node-port=30080");
        assertRejected("ValidatingAdmissionPolicy", "create", "configmap", "forbidden");
        assertRejected("too large", "patch", "widget/a", "--type=merge", "-p", "spec: {size: 10}");
    }

    private static void assertRejected(String reason, String... arguments) throws Exception {
        Result result = admin.run(arguments);
        assertTrue(!result.success() && result.err().contains(reason), result::describe);
    }

    /** Each controller proves that it has reconciled by adding a pod of the old revision. */
    @Test
    void noWorkloadReplacesAPod() throws Exception {
        kubectl("scale", "deployment/web", "statefulset/db", "--replicas=3");
        createNode("new-1");
        await().atMost(LIMIT).until(() -> pods().size() >= 9);

        Map<String, ObjectNode> now = pods();
        assertEquals(9, now.size());
        List<ObjectNode> old =
                before.keySet().stream()
                        .filter(name -> name.startsWith("Pod shop/"))
                        .map(before::get)
                        .toList();
        for (ObjectNode pod : old) {
            ObjectNode found = now.get(name(pod));
            assertEquals(uid(pod), uid(found));
            assertFalse(found.path("metadata").has("deletionTimestamp"), name(pod));
        }
        assertEquals(templateHashes(old), templateHashes(List.copyOf(now.values())));
        String histories = "replicasets,controllerrevisions";
        assertEquals(3, list(histories).size());
        assertTrue(before.keySet().containsAll(list(histories).keySet()));
    }

    private static Set<String> templateHashes(List<ObjectNode> pods) {
        return pods.stream()
                .map(pod -> pod.at("/metadata/labels"))
                .map(labels ->
                        labels.path("pod-template-hash").asString("")
                                + labels.path("controller-revision-hash").asString(""))
                .collect(Collectors.toSet());
    }

    private static Map<String, ObjectNode> pods() throws Exception {
        return list("pods");
    }

    /** Leaves out the views of other objects, and the resources that are not stored. */
    private static Map<String, ObjectNode> everything() throws Exception {
        var resources =
                new ArrayList<>(
                        kubectl("api-resources", "--verbs=watch", "-oname").out().lines().toList());
        resources.remove("events.events.k8s.io");
        return list(String.join(",", resources), "--all-namespaces");
    }

    private static Map<String, ObjectNode> list(String... what) throws Exception {
        var arguments = new ArrayList<>(List.of("get", "-ojson", "--show-managed-fields"));
        arguments.addAll(List.of(what));
        var objects = new TreeMap<String, ObjectNode>();
        for (JsonNode item : json(kubectl(arguments.toArray(String[]::new))).path("items")) {
            objects.put(name(item), (ObjectNode) item);
        }
        return objects;
    }

    private static String name(JsonNode object) {
        return "%s %s/%s"
                .formatted(
                        object.path("kind").asString(),
                        object.at("/metadata/namespace").asString(""),
                        object.at("/metadata/name").asString());
    }

    private static String uid(JsonNode object) {
        return object.at("/metadata/uid").asString();
    }

    private static long revision(JsonNode object) {
        return Long.parseLong(object.at("/metadata/resourceVersion").asString());
    }

    private static void create(String yaml) throws Exception {
        admin.runWithInput("---\n" + yaml, "create", "-f-").requireSuccess();
    }

    private static Result kubectl(String... arguments) throws Exception {
        return admin.run(arguments).requireSuccess();
    }

    private static JsonNode json(Result result) {
        return JSON.readTree(result.requireSuccess().out());
    }
}

package io.trireme.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.deploy.embedded.EmbeddedControlPlane;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/** The metrics API of a whole server, with a hollow node and with kubelets good and bad. */
final class MetricsServerIT {
    private static final String API = "/apis/metrics.k8s.io/v1beta1";
    private static final String API_SERVICE =
            "/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io";
    private static final String MONITORING = "/trireme/v1/monitoring";

    @TempDir static Path kubectlCache;
    private static EmbeddedControlPlane server;
    private static HttpTransport transport;
    private static FakeKubelets kubelets;

    @BeforeAll
    static void start() throws Exception {
        server =
                EmbeddedControlPlane.open(
                        List.of(
                                "--horizontal-pod-autoscaler-sync-period=1s",
                                "--horizontal-pod-autoscaler-downscale-stabilization=1s",
                                "--horizontal-pod-autoscaler-cpu-initialization-period=1s",
                                "--node-monitor-grace-period=1h"));
        var tls = TlsContexts.mutual(server.ca(), server.certificate(), server.key());
        transport = new HttpTransport(HttpTransportConfig.of(List.of(server.address()), tls));
        kubelets = new FakeKubelets(server.ca());
        addNode("good", kubelets.start(MetricsServerIT::resourceMetrics));
        addNode("garbage", kubelets.start(() -> "<html>"));
        addNode(
                "hanging",
                kubelets.start(() -> {
                    new CountDownLatch(1).await();
                    return "";
                }));
        server.addHollowNodes(1);
        apply("/api/v1/namespaces/shop", "{apiVersion: v1, kind: Namespace}");
        await().until(() -> get("/api/v1/namespaces/shop/serviceaccounts/default").success());
        addPod("hollow", "node-1", "{hollow.trireme.io/cpu: 250m, hollow.trireme.io/memory: 64Mi}");
        addPod("typo", "node-1", "{hollow.trireme.io/cpu: much, hollow.trireme.io/memory: -1Mi}");
        for (var pod : Map.of("real", "good", "elsewhere", "garbage").entrySet()) {
            addPod(pod.getKey(), pod.getValue(), "{}");
            apply(
                    "/api/v1/namespaces/shop/pods/" + pod.getKey() + "/status",
                    "{apiVersion: v1, kind: Pod, status: {phase: Running}}");
        }
    }

    @AfterAll
    static void stop() {
        kubelets.close();
        transport.close();
        server.close();
    }

    /** The node uses one core. It also reports a pod that is bound to another node. */
    private static String resourceMetrics() {
        long now = System.currentTimeMillis() / 1000;
        return """
        node_cpu_usage_seconds_total %1$d %1$d000
        node_memory_working_set_bytes 1073741824 %1$d000
        container_cpu_usage_seconds_total{container="a",namespace="shop",pod="real"} %2$s %1$d000
        container_memory_working_set_bytes{container="a",namespace="shop",pod="real"} 2097152 %1$d000
        container_cpu_usage_seconds_total{container="a",namespace="shop",pod="elsewhere"} 1 %1$d000
        container_memory_working_set_bytes{container="a",namespace="shop",pod="elsewhere"} 1 %1$d000
        """
                .formatted(now, now / 2.0);
    }

    private static void addNode(String name, int port) throws InterruptedException {
        String path = "/api/v1/nodes/" + name;
        apply(path, "{apiVersion: v1, kind: Node, spec: {unschedulable: true}}");
        apply(
                path + "/status",
                """
                {apiVersion: v1, kind: Node, status: {capacity: {cpu: 4, memory: 4Gi},
                 allocatable: {cpu: 4, memory: 4Gi}, conditions: [{type: Ready, status: "True"}],
                 addresses: [{type: InternalIP, address: 127.0.0.1}],
                 daemonEndpoints: {kubeletEndpoint: {Port: %d}}}}
                """
                        .formatted(port));
    }

    private static void addPod(String name, String node, String annotations)
            throws InterruptedException {
        apply(
                "/api/v1/namespaces/shop/pods/" + name,
                """
                {apiVersion: v1, kind: Pod, metadata: {name: %1$s, labels: {app: %1$s}, annotations: %3$s},
                 spec: {nodeName: %2$s, containers: [{name: a, image: a}, {name: b, image: b}]}}
                """
                        .formatted(name, node, annotations));
    }

    /** Applies YAML in flow style. Without {@code metadata}, the name is taken from the path. */
    private static void apply(String path, String yaml) throws InterruptedException {
        String name = Path.of(path.replaceAll("/status$", "")).getFileName().toString();
        String named =
                yaml.contains("metadata: {name")
                        ? yaml
                        : "{metadata: {name: " + name + "}, " + yaml.substring(1);
        var response =
                transport.call(
                        new ApiCall(
                                "PATCH",
                                path + "?fieldManager=test",
                                new TreeMap<>(
                                        Map.of("content-type", "application/apply-patch+yaml")),
                                ("---\n" + named).getBytes(UTF_8)));
        assertTrue(response.success(), () -> new String(response.body(), UTF_8));
    }

    private static ApiResponse send(String method, String path) throws InterruptedException {
        return transport.call(new ApiCall(method, path, new TreeMap<>(), new byte[0]));
    }

    private static ApiResponse get(String path) throws InterruptedException {
        return send("GET", path);
    }

    private static JsonNode json(String path) throws InterruptedException {
        return Json.parse(get(path).body());
    }

    private static List<String> names(String path) throws InterruptedException {
        return json(path)
                .path("items")
                .valueStream()
                .map(item -> item.at("/metadata/name").asString())
                .toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1)).pollInSameThread();
    }

    private static void awaitUsage() {
        await().until(
                        () -> names(API + "/namespaces/shop/pods"),
                        List.of("hollow", "real", "typo")::equals);
    }

    /** The output, with single spaces between columns. */
    private static String kubectl(String arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(("kubectl " + arguments).split(" ")));
        command.addAll(
                List.of("--kubeconfig=" + server.kubeconfig(), "--cache-dir=" + kubectlCache));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output.replaceAll(" +", " ").replace(" \n", "\n");
    }

    @Test
    void kubectlShowsUsageAndBadKubeletsLeaveOnlyTheirOwnGaps() throws Exception {
        awaitUsage();
        assertEquals(
                "hollow 500m 128Mi\nreal 500m 2Mi\ntypo 2m 2Mi\n",
                kubectl("top pods -n shop --no-headers"));
        assertEquals(List.of("good", "node-1"), names(API + "/nodes"));
        assertEquals("good 1000m 25% 1024Mi 25%\n", kubectl("top node good --no-headers"));
        assertEquals(
                "NAME CPU MEMORY WINDOW\nhollow 500m 128Mi 10s\n",
                kubectl("get podmetrics -n shop -l app=hollow"));
        assertTrue(kubectl("explain podmetrics.containers").contains("usage\t<map[string]string>"));
    }

    @Test
    void hollowNodeAddsItsPodsToItsOwnUsage() throws Exception {
        awaitUsage();
        apply(
                "/api/v1/nodes/node-1",
                "{apiVersion: v1, kind: Node, metadata: {name: node-1, annotations: {hollow.trireme.io/cpu: '2', hollow.trireme.io/memory: 1Gi}}}");
        await().until(
                        () -> json(API + "/nodes/node-1").path("usage").toString(),
                        "{\"cpu\":\"2502m\",\"memory\":\"1154Mi\"}"::equals);
    }

    @Test
    void listsTakeSelectors() throws Exception {
        awaitUsage();
        assertEquals(
                List.of("real", "typo"), names(API + "/pods?labelSelector=app+in+(real,typo)"));
        assertEquals(List.of("typo"), names(API + "/pods?fieldSelector=metadata.name=typo"));
        assertEquals(List.of(), names(API + "/namespaces/kube-public/pods"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    GET | /nodes/garbage | 404 nodes.metrics.k8s.io "garbage" not found
                    GET | /namespaces/shop/pods/none | 404 pods "none" not found
                    GET | /pods/real | 404 the server could not find the requested resource
                    GET | /namespaces/shop/nodes | 404 the server could not find the requested resource
                    GET | /pods?watch=true | 405 the server does not allow this method
                    DELETE | /namespaces/shop/pods | 405 the server does not allow this method
                    GET | /pods?fieldSelector=spec.nodeName=a | 400 "spec.nodeName" is not a known field
                    GET | /pods?labelSelector=a+in | 400
                    """)
    void badRequestGetsAStatus(String method, String path, String expected) throws Exception {
        await().until(() -> get(API).success());
        var response = send(method, API + path);
        String actual =
                response.status() + " " + Json.parse(response.body()).path("message").asString();
        assertTrue(actual.startsWith(expected), actual);
    }

    @Test
    void clientThatPrefersProtobufGetsJson() throws Exception {
        await().until(() -> get(API).success());
        var call = ApiCall.get(API + "/nodes");
        String protobuf = "application/vnd.kubernetes.protobuf";
        var response = transport.call(call.withHeader("accept", protobuf + ", */*"));
        assertEquals("NodeMetricsList", Json.parse(response.body()).path("kind").asString());
        assertEquals(406, transport.call(call.withHeader("accept", protobuf)).status());
    }

    @Test
    void viewRoleMayReadTheMetricsOfItsNamespace() throws Exception {
        var own = ApiCall.get(API + "/namespaces/shop/pods").withHeader("impersonate-user", "ann");
        assertEquals(403, transport.call(own).status());
        apply(
                "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings/ann",
                """
                {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding,
                 roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: User, name: ann}]}
                """);
        await().until(() -> transport.call(own).success());
        var all = ApiCall.get(API + "/pods").withHeader("impersonate-user", "ann");
        assertEquals(403, transport.call(all).status());
    }

    @Test
    void usersApiServiceWinsUntilItIsDeleted() throws Exception {
        await().until(() -> get(API + "/nodes").success());
        apply(
                API_SERVICE,
                """
                {apiVersion: apiregistration.k8s.io/v1, kind: APIService, spec: {
                 group: metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100,
                 insecureSkipTLSVerify: true, service: {namespace: kube-system, name: metrics-server}}}
                """);
        await().until(() -> get(API + "/nodes").status() == 503);
        await().until(() -> condition("reason").equals("ServiceNotFound"));
        assertTrue(send("DELETE", API_SERVICE).success());
        await().until(() -> get(API + "/nodes").success());
        assertEquals("True", condition("status"));
        assertFalse(json(API_SERVICE).path("spec").has("service"));
    }

    private static String condition(String field) throws InterruptedException {
        return json(API_SERVICE).at("/status/conditions/0").path(field).asString("");
    }

    @Test
    void autoscalerFollowsTheUsageAndItsNamespaceCanBeDeleted() throws Exception {
        apply("/api/v1/namespaces/scaled", "{apiVersion: v1, kind: Namespace}");
        String path = "/apis/apps/v1/namespaces/scaled/replicasets/web";
        apply(
                path,
                """
                {apiVersion: apps/v1, kind: ReplicaSet, spec: {selector: {matchLabels: {app: web}},
                 template: {metadata: {labels: {app: web}, annotations: {hollow.trireme.io/cpu: 300m}},
                  spec: {containers: [{name: a, image: a, resources: {requests: {cpu: 100m}}}]}}}}
                """);
        apply(
                "/apis/autoscaling/v1/namespaces/scaled/horizontalpodautoscalers/web",
                """
                {apiVersion: autoscaling/v1, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 3,
                 scaleTargetRef: {apiVersion: apps/v1, kind: ReplicaSet, name: web}}}
                """);
        await().until(() -> json(path).at("/status/readyReplicas").asInt(0) == 3);
        kubectl("annotate pods -n scaled --all --overwrite hollow.trireme.io/cpu=1m");
        await().until(() -> json(path).at("/spec/replicas").asInt() == 1);
        assertTrue(send("DELETE", "/api/v1/namespaces/scaled").success());
        await().until(() -> get("/api/v1/namespaces/scaled").status() == 404);
    }

    @Test
    void prometheusFindsServersAndKubeletsAndReachesOnlyTheirMetrics() throws Exception {
        String address = server.address().getAuthority();
        assertEquals(address, json(MONITORING + "/servers").at("/0/targets/0").asString());
        var nodes = json(MONITORING + "/nodes");
        assertEquals(9, nodes.size(), nodes::toString);
        assertEquals(address, nodes.at("/4/targets/0").asString());
        String path = nodes.at("/4/labels/__metrics_path__").asString();
        assertEquals(MONITORING + "/nodes/good/metrics/cadvisor", path);
        assertTrue(new String(get(path).body(), UTF_8).startsWith("node_cpu"));
        assertEquals(404, get(MONITORING + "/nodes/good/pods").status());
        assertEquals(404, get(MONITORING + "/nodes/good/metrics/%2e%2e/pods").status());
        assertEquals(400, get(MONITORING + "/nodes/node-1/metrics").status());
    }
}

package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.trireme.client.ApiCall;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A server with a scheduler-config: its profile and extender, its metrics, and explain. */
final class SchedulerIT {
    private static final String PODS = "/api/v1/namespaces/default/pods";
    private static final String EXPLAIN = "/trireme/v1/explain/namespaces/default/pods/";

    @TempDir static Path directory;
    private static HttpServer extender;
    private static TestCluster server;

    @BeforeAll
    static void start() throws Exception {
        extender =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        0,
                        "/filter",
                        exchange -> {
                            try (exchange) {
                                exchange.getRequestBody().readAllBytes();
                                exchange.sendResponseHeaders(200, 0);
                                exchange.getResponseBody()
                                        .write("{\"NodeNames\":[\"small\"]}".getBytes(UTF_8));
                            }
                        });
        extender.start();
        Path config =
                Files.writeString(
                        directory.resolve("scheduler.yaml"),
                        """
                        apiVersion: kubescheduler.config.k8s.io/v1
                        kind: KubeSchedulerConfiguration
                        profiles:
                        - schedulerName: default-scheduler
                        - {schedulerName: tolerant, plugins: {multiPoint: {disabled: [{name: TaintToleration}]}}}
                        extenders:
                        - {urlPrefix: "http://127.0.0.1:%d", filterVerb: filter, nodeCacheCapable: true,
                           managedResources: [{name: a.example/licence, ignoredByScheduler: true}]}
                        """
                                .formatted(extender.getAddress().getPort()));
        server =
                TestCluster.started(
                        directory.resolve("cluster"),
                        1,
                        "--scheduler-config=" + config,
                        "--node-monitor-grace-period=1h");
        createNode("small", 1);
        createNode("large", 4);
        createPod("big", "default-scheduler", "cpu: 1500m");
    }

    @AfterAll
    static void stop() {

        server.close();
        extender.stop(0);
    }

    private static void createNode(String name, int cpus) throws InterruptedException {
        server.create(
                "/api/v1/nodes",
                """
                metadata: {name: %s}
                spec: {taints: [{key: team, value: ml, effect: NoSchedule}]}
                status:
                  allocatable: {cpu: "%d", memory: 1Gi, pods: "10"}
                  conditions: [{type: Ready, status: "True"}]
                """
                        .formatted(name, cpus));
    }

    private static void createPod(String name, String scheduler, String limits)
            throws InterruptedException {
        server.create(
                PODS,
                """
                metadata: {name: %s}
                spec:
                  schedulerName: %s
                  tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists}]
                  containers: [{name: main, image: example.test/main, resources: {limits: {%s}}}]
                """
                        .formatted(name, scheduler, limits));
    }

    private static String[] explain(String pod, String... options) {
        return Stream.concat(
                        Stream.of("explain", "pod", pod, "--kubeconfig=" + server.kubeconfig()),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private static String output(String... arguments) {
        var command = new CommandRun();
        var _ = command.run(arguments);
        return command.out.toString();
    }

    @Test
    void profileAndExtenderChooseTheNodeAndAreCounted() throws InterruptedException {
        createPod("licensed", "tolerant", "a.example/licence: '1'");

        patiently()
                .until(
                        () -> server.text("/metrics"),
                        metrics ->
                                metrics.contains(
                                                "scheduler_schedule_attempts_total{profile=\"tolerant\",result=\"scheduled\"} 1")
                                        && metrics.contains(
                                                "scheduler_pending_pods{queue=\"unschedulable\"} 1")
                                        && metrics.contains(
                                                "scheduler_pod_scheduling_attempts_bucket{le=\"16\"} 1"));

        assertEquals(
                "small",
                JsonMapper.shared()
                        .readTree(server.text(PODS + "/licensed"))
                        .at("/spec/nodeName")
                        .asString());
        var families =
                server.text("/metrics")
                        .lines()
                        .filter(line -> line.startsWith("# TYPE scheduler_"))
                        .map(line -> line.split(" ", -1)[2])
                        .toList();
        assertEquals(families.stream().distinct().toList(), families);
        patiently()
                .until(
                        () -> output(explain("licensed")),
                        text ->
                                text.contains("is bound to small")
                                        && text.contains("\nNODE    SCORE"));
    }

    @Test
    void explainNamesWhatWouldMakeThePodFit() {
        patiently()
                .untilAsserted(() ->
                        assertEquals(
                                """
                                Pod default/big is pending.
                                It fits on 0 of 2 nodes (profile default-scheduler).

                                NODES   ONLY REASON ON   PLUGIN             REASON
                                2       1                TaintToleration    node(s) had untolerated taint(s)
                                1       0                NodeResourcesFit   Insufficient cpu

                                large
                                  TaintToleration: node(s) had untolerated taint(s)
                                    -> tolerate the taint team=ml:NoSchedule

                                small
                                  TaintToleration: node(s) had untolerated taint(s)
                                    -> tolerate the taint team=ml:NoSchedule
                                  NodeResourcesFit: Insufficient cpu
                                    -> needs a node with more cpu: requests 1500m, and 1 is allocatable
                                """,
                                output(explain("big"))));
    }

    @Test
    void jsonHasTheFieldsOfTheOpenApiDocument() throws InterruptedException {
        String json =
                patiently()
                        .until(
                                () -> output(explain("big", "-o", "json", "--limit=1")),
                                text -> text.contains("large"));
        JsonNode explanation = JsonMapper.shared().readTree(json);
        JsonNode schema =
                JsonMapper.shared()
                        .readTree(server.text("/openapi/v3/trireme/v1"))
                        .at("/components/schemas/io.trireme.v1.PodExplanation/properties");

        assertEquals(1, explanation.path("nodes").size());
        assertEquals(Set.copyOf(schema.propertyNames()), Set.copyOf(explanation.propertyNames()));
        assertEquals(
                Set.copyOf(schema.at("/nodes/items/properties").propertyNames()),
                Set.copyOf(explanation.at("/nodes/0").propertyNames()));
    }

    @Test
    void lossOfANodeIsExplainedAsTextAndAsTheOpenApiDocumentSays() throws InterruptedException {
        server.create(
                PODS,
                "{metadata: {name: bare}, spec: {nodeName: large, containers: [{name: main, image: main}]}}");
        String kubeconfig = "--kubeconfig=" + server.kubeconfig();

        String text =
                patiently()
                        .until(
                                () -> output("explain", "node", "large", kubeconfig),
                                out -> out.contains("default/bare"));

        assertTrue(text.startsWith("The loss of large would stop 1 pod"), text);
        JsonNode loss =
                JsonMapper.shared()
                        .readTree(output("explain", "node/large", "-o=json", kubeconfig));
        JsonNode schema =
                JsonMapper.shared()
                        .readTree(server.text("/openapi/v3/trireme/v1"))
                        .at("/components/schemas/io.trireme.v1.NodeLoss/properties");
        Map.of("", "", "/quorum", "/quorum/properties", "/pods/0", "/pods/items/properties")
                .forEach((part, described) ->
                        assertEquals(
                                Set.copyOf(schema.at(described).propertyNames()),
                                Set.copyOf(loss.at(part).propertyNames())));
        new CommandRun()
                .assertSaid(
                        1, "nodes \"absent\" not found", "explain", "node", "absent", kubeconfig);
    }

    @Test
    void mistakesAreNamed() {
        new CommandRun().assertSaid(1, "pods \"absent\" not found", explain("absent"));
        new CommandRun().assertSaid(2, "expected pod NAME", "explain", "service", "small");
    }

    @Test
    void callerNeedsThePathAndThePod() throws InterruptedException {
        var call = ApiCall.get(EXPLAIN + "big").withHeader("impersonate-user", "alice");
        assertEquals(403, server.transport().call(call).status());

        bindToAlice("trireme:operator");
        patiently()
                .until(
                        () -> new String(server.transport().call(call).body(), UTF_8),
                        body -> body.contains("cannot get resource"));

        var ofNode =
                ApiCall.get("/trireme/v1/explain/nodes/small")
                        .withHeader("impersonate-user", "alice");
        bindToAlice("system:node-proxier");
        patiently()
                .until(
                        () -> new String(server.transport().call(ofNode).body(), UTF_8),
                        body -> body.contains("cannot list resource \\\"pods"));

        bindToAlice("system:kube-scheduler");
        patiently().until(() -> server.transport().call(call).status() == 200);
        patiently().until(() -> server.transport().call(ofNode).status() == 200);
    }

    private static void bindToAlice(String role) throws InterruptedException {
        server.create(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                """
                metadata: {generateName: alice-}
                roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "%s"}
                subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: alice}]
                """
                        .formatted(role));
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.chaostests.cluster.ConcurrentTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Resource metrics, and the shipped monitoring files, with real containers. */
@ExtendWith(SharedNodes.class)
@Tag("root")
class MonitoringIT {
    /** Until /tmp/rest exists it uses all of its CPU limit. Its probe queries the DNS. */
    private static final String BUSY =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: busy}
            spec:
              selector: {matchLabels: {app: busy}}
              template:
                metadata: {labels: {app: busy}}
                spec:
                  terminationGracePeriodSeconds: 1
                  volumes: [{name: scratch, emptyDir: {}}]
                  containers:
                  - name: main
                    image: localhost/trireme/busybox:1
                    command: [sh, -c, "head -c 3000000 /dev/zero >/tmp/data; until [ -e /tmp/rest ]; do :; done; exec sleep 9999"]
                    volumeMounts: [{name: scratch, mountPath: /tmp}]
                    resources: {requests: {cpu: 50m}, limits: {cpu: 100m, memory: 64Mi}}
                    readinessProbe:
                      exec: {command: [nslookup, -type=a, kubernetes.default.svc.cluster.local]}
                      periodSeconds: 3
                      timeoutSeconds: 20
            """;

    private final RealNodes nodes;
    private final TestNamespace namespace;

    MonitoringIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @ConcurrentTest
    void alertsPassTheirUnitTests() throws Exception {
        Path tests = Prometheus.shipped("prometheus-alerts-test.yaml");
        Programs.HOST.output("promtool", "test", "rules", tests.toString());
        for (String alert : inRules("alert")) {
            assertTrue(Files.readString(tests).contains("alertname: " + alert + "\n"), alert);
        }
    }

    @ConcurrentTest
    void busyPodShowsInTopInTheSummaryAndInEveryQuery(@TempDir Path directory) throws Exception {
        namespace.create(BUSY);
        try (var prometheus = Prometheus.start(nodes, directory)) {
            await().untilAsserted(this::assertTopShowsTheLimit);
            await().untilAsserted(this::assertSummaryHasThePod);
            await().untilAsserted(() -> {
                var targets = prometheus.get("targets").path("activeTargets");
                assertEquals(
                        3 + 3 * RealNodes.NAMES.size(),
                        prometheus.query("up == 1").size(),
                        targets::toString);
            });
            for (String query : queries()) {
                await().untilAsserted(() -> assertFalse(prometheus.query(query).isEmpty(), query));
            }
        }
        await().untilAsserted(this::assertTopShowsEveryNode);
        assertMetricsHaveUpstreamsForm();
    }

    private void assertMetricsHaveUpstreamsForm() throws IOException {
        var scrapes = new ArrayList<>(List.of(nodes.client().raw("/metrics")));
        for (String node : RealNodes.NAMES) {
            scrapes.add(nodes.client().raw("/api/v1/nodes/" + node + "/proxy/metrics"));
        }
        new UpstreamMetrics().assertMatch(scrapes);
    }

    private void assertTopShowsEveryNode() throws IOException, InterruptedException {
        assertEquals(
                RealNodes.NAMES,
                namespace
                        .kubectl("top", "nodes", "--no-headers")
                        .lines()
                        .map(line -> line.split(" ", 2)[0])
                        .toList());
    }

    @Test
    @Tag("chaos")
    void autoscalerScalesABusyDeploymentUpAndDown() throws Exception {
        namespace.create(BUSY);
        namespace.create(
                """
                apiVersion: autoscaling/v2
                kind: HorizontalPodAutoscaler
                metadata: {name: busy}
                spec:
                  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: busy}
                  maxReplicas: 2
                  behavior: {scaleDown: {stabilizationWindowSeconds: 0}}
                """);
        var deployment = namespace.client().apps().deployments().withName("busy");
        await().until(
                        () -> deployment.require().getStatus().getReadyReplicas(),
                        Integer.valueOf(2)::equals);
        for (var pod : namespace.client().pods().list().getItems()) {
            namespace.exec(pod.getMetadata().getName(), "touch", "/tmp/rest");
        }
        await().until(() -> deployment.require().getSpec().getReplicas() == 1);
    }

    private void assertTopShowsTheLimit() {
        var pods = namespace.client().top().pods().metrics(namespace.name()).getItems();
        assertEquals(1, pods.size());
        var usage = pods.getFirst().getContainers().getFirst().getUsage();
        double cores = Quantity.getAmountInBytes(usage.get("cpu")).doubleValue();
        assertTrue(cores > 0.02 && cores < 0.12, usage::toString);
        long bytes = Quantity.getAmountInBytes(usage.get("memory")).longValue();
        assertTrue(bytes > 0 && bytes <= 64 << 20, usage::toString);
    }

    private void assertSummaryHasThePod() {
        String node =
                namespace.client().pods().list().getItems().getFirst().getSpec().getNodeName();
        JsonNode summary =
                JsonMapper.shared()
                        .readTree(
                                nodes.client()
                                        .raw("/api/v1/nodes/" + node + "/proxy/stats/summary"));
        JsonNode pod =
                summary.path("pods")
                        .valueStream()
                        .filter(one ->
                                one.at("/podRef/namespace").asString().equals(namespace.name()))
                        .findAny()
                        .orElseThrow(() -> new AssertionError(summary));
        for (String field :
                List.of(
                        "/containers/0/cpu/usageNanoCores",
                        "/containers/0/memory/workingSetBytes",
                        "/containers/0/rootfs/capacityBytes",
                        "/containers/0/logs/inodesUsed",
                        "/network/txBytes",
                        "/process_stats/process_count")) {
            assertTrue(pod.at(field).asLong(0) > 0, () -> field + " in " + pod);
        }
        assertTrue(pod.at("/ephemeral-storage/usedBytes").asLong(0) >= 3_000_000, pod::toString);
        assertTrue(summary.at("/node/runtime/imageFs/capacityBytes").asLong(0) > 0);
    }

    /** The dashboard's queries, and what each alert compares, for any status code. */
    private List<String> queries() throws IOException {
        var queries = new ArrayList<String>();
        var dashboard = JsonMapper.shared().readTree(Prometheus.shipped("grafana-dashboard.json"));
        for (String query : dashboard.findValuesAsString("expr")) {
            queries.add(
                    query.replace("$__rate_interval", "1m")
                            .replace("$namespace", namespace.name()));
        }
        assertFalse(queries.isEmpty());
        for (String rule : inRules("expr")) {
            String compared = rule.replaceFirst("^absent\\(", "").split(" (>|<|==) ", 2)[0];
            queries.add(compared.replace("\"5..\"", "\".+\""));
        }
        return queries;
    }

    /** The values of a key in the rule files. */
    private static List<String> inRules(String key) throws IOException {
        var values = new ArrayList<String>();
        for (String file : Prometheus.RULE_FILES) {
            Pattern.compile(" " + key + ": (.*)")
                    .matcher(Files.readString(Prometheus.shipped(file)))
                    .results()
                    .forEach(match -> values.add(match.group(1)));
        }
        assertFalse(values.isEmpty());
        return values;
    }
}

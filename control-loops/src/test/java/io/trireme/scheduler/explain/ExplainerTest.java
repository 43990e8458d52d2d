package io.trireme.scheduler.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.json.ObjectCodec;
import io.trireme.scheduler.explain.Explanation.NodeDetail;
import io.trireme.scheduler.explain.Explanation.Reason;
import io.trireme.scheduler.framework.Evaluation;
import io.trireme.scheduler.framework.Evaluation.NodeResult;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class ExplainerTest {
    private static final String WEB = "topologyKey: zone, labelSelector: {matchLabels: {app: web}}";
    private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

    private static <T> T parse(String yaml, Class<T> type) {
        return ObjectCodec.fromTree(YamlTrees.parse(yaml.getBytes(UTF_8)).value(), type);
    }

    private static Pod pod(String name, String spec) {
        return parse(
                "{metadata: {namespace: shop, name: %s, uid: %s, labels: {app: web}}, spec: {%s}}"
                        .formatted(name, name, spec),
                Pod.class);
    }

    private static String requests(String amounts) {
        return "containers: [{resources: {requests: {" + amounts + "}}}]";
    }

    private static NodeInfo node(String name, String zone, Pod... pods) {
        var node =
                new NodeInfo(
                        parse(
                                """
                                metadata: {name: %s, labels: {zone: %s}}
                                spec: {taints: [{key: team, value: ml, effect: NoSchedule}, {key: soft, effect: PreferNoSchedule}]}
                                status: {allocatable: {cpu: "2", memory: 1Gi, pods: "10"}}
                                """
                                        .formatted(name, zone),
                                Node.class));
        Stream.of(pods).forEach(pod -> node.addPod(PodInfo.of(pod).on(name)));
        return node;
    }

    private static NodeResult rejected(NodeInfo node, String plugin, String... reasons) {
        return new NodeResult(
                node, List.of(Status.unschedulable(reasons).withPlugin(plugin)), Map.of());
    }

    private static NodeResult feasible(NodeInfo node, long score) {
        return new NodeResult(node, List.of(), Map.of("NodeResourcesFit", score));
    }

    private static Explanation explain(String spec, int limit, NodeResult... nodes) {
        return new Explainer(
                        pod("web", spec),
                        new Evaluation("default-scheduler", Optional.empty(), List.of(nodes)),
                        _ -> Map.of())
                .explain(limit);
    }

    /** Of the last node in the explanation, which is the rejected one. */
    private static List<String> remedies(String spec, NodeResult... nodes) {
        return explain(spec, nodes.length, nodes)
                .nodes()
                .getLast()
                .rejections()
                .getFirst()
                .remedies();
    }

    @Test
    void missingResourcesAreQuantified() {
        var node = node("n1", "a", pod("other", requests("cpu: 1500m, memory: 768Mi")));
        assertEquals(
                List.of(
                        "needs 500m more cpu: requests 1, and 1500m of 2 are taken",
                        "needs 256Mi more memory: requests 512Mi, and 768Mi of 1Gi are taken"),
                remedies(
                        requests("cpu: '1', memory: 512Mi"),
                        rejected(
                                node,
                                "NodeResourcesFit",
                                "Insufficient cpu",
                                "Insufficient memory")));
    }

    @Test
    void requestAboveAllocatableNeedsAnotherNode() {
        var node = node("n1", "a", pod("other", requests("cpu: 1500m, memory: 256Mi")));
        assertEquals(
                List.of(
                        "needs a node with more cpu: requests 2500m, and 2 is allocatable",
                        "needs a node with more example.org/gpu: requests 1, and 0 is allocatable",
                        "needs 256Mi more memory: requests 1Gi, and 256Mi of 1Gi are taken"),
                remedies(
                        requests("cpu: 2500m, example.org/gpu: '1', memory: 1Gi"),
                        rejected(
                                node,
                                "NodeResourcesFit",
                                "Insufficient cpu",
                                "Insufficient example.org/gpu",
                                "Insufficient memory")));
    }

    @Test
    void onlyTheBlockingTaintIsNamed() {
        assertEquals(
                List.of("tolerate the taint team=ml:NoSchedule"),
                remedies("", rejected(node("n1", "a"), "TaintToleration", "taint")));
    }

    @Test
    void labelsOfSelectorAndClosestTermAreNamed() {
        String spec =
                "nodeSelector: {zone: b}, affinity: {nodeAffinity: {"
                        + REQUIRED
                        + ": {nodeSelectorTerms: ["
                        + "{matchExpressions: [{key: p, operator: Exists}, {key: q, operator: Exists}]},"
                        + "{matchExpressions: [{key: zone, operator: Exists}, {key: disk, operator: In, values: [ssd, nvme]}]}]}}}";
        assertEquals(
                List.of(
                        "needs the node label zone=b; the node has zone=a",
                        "needs the node label disk in (ssd,nvme)"),
                remedies(spec, rejected(node("n1", "a"), "NodeAffinity", "affinity")));
    }

    @Test
    void ownerOfAHostPortIsNamed() {
        String port = "containers: [{ports: [{hostPort: 80}]}]";
        assertEquals(
                List.of("free the host port 80/TCP, which pod shop/other uses"),
                remedies(
                        port, rejected(node("n1", "a", pod("other", port)), "NodePorts", "ports")));
    }

    @Test
    void repellingPodOnAnotherNodeOfTheDomainIsNamed() {
        Pod other =
                pod("other", "affinity: {podAntiAffinity: {" + REQUIRED + ": [{" + WEB + "}]}}");
        assertEquals(
                List.of("move pod shop/other out of zone=a"),
                remedies(
                        "",
                        rejected(node("n1", "a", other), "InterPodAffinity", "rules"),
                        rejected(node("n2", "a"), "InterPodAffinity", "rules")));
    }

    @Test
    void missingCompanionIsNamed() {
        assertEquals(
                List.of("needs a pod with app=web in zone=b"),
                remedies(
                        "affinity: {podAffinity: {" + REQUIRED + ": [{" + WEB + "}]}}",
                        feasible(node("n1", "a", pod("other", "")), 1),
                        rejected(node("n2", "b"), "InterPodAffinity", "rules")));
    }

    @Test
    void skewIsCounted() {
        assertEquals(
                List.of(
                        "needs maxSkew 3 instead of 1: zone=a has 2 matching pods and zone=b has 0"),
                remedies(
                        "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, "
                                + WEB
                                + "}]",
                        rejected(
                                node("n1", "a", pod("one", ""), pod("two", "")),
                                "PodTopologySpread",
                                "skew"),
                        feasible(node("n2", "b"), 1)));
    }

    @Test
    void limitKeepsTheBestNodesAndTheSummaryCountsAll() {
        var explanation =
                explain(
                        requests("cpu: '1'"),
                        3,
                        rejected(
                                node("two-reasons", "a"),
                                "NodeResourcesFit",
                                "Too many pods",
                                "Insufficient cpu"),
                        rejected(
                                node("far", "a", pod("big", requests("cpu: '2'"))),
                                "NodeResourcesFit",
                                "Insufficient cpu"),
                        rejected(
                                node("near", "a", pod("small", requests("cpu: 1100m"))),
                                "NodeResourcesFit",
                                "Insufficient cpu"),
                        feasible(node("good", "a"), 10),
                        feasible(node("best", "a"), 90));
        assertEquals(
                List.of("best", "good", "near"),
                explanation.nodes().stream().map(NodeDetail::name).toList());
        assertEquals(2, explanation.feasibleCount());
        assertEquals(
                List.of(
                        new Reason("NodeResourcesFit", "Insufficient cpu", 3, 2),
                        new Reason("NodeResourcesFit", "Too many pods", 1, 0)),
                explanation.summary());
    }

    @Test
    void detailsOfALargePodEndAtTheirBudget() {
        String values =
                IntStream.range(0, 2000)
                        .mapToObj("%050d"::formatted)
                        .collect(Collectors.joining("x,", "", "x"));
        String spec =
                "affinity: {nodeAffinity: {%s: {nodeSelectorTerms: [{matchExpressions: [{key: rack, operator: In, values: [%s]}]}]}}}"
                        .formatted(REQUIRED, values);
        var nodes =
                IntStream.range(0, 200)
                        .mapToObj(i -> rejected(node("n" + i, "a"), "NodeAffinity", "no match"))
                        .toArray(NodeResult[]::new);

        Explanation explanation = explain(spec, Integer.MAX_VALUE, nodes);

        assertEquals(41, explanation.nodes().size());
        assertEquals(200, explanation.summary().getFirst().nodes());
    }
}

package io.trireme.scheduler.plugins;

import static io.trireme.scheduler.plugins.PluginCluster.node;
import static io.trireme.scheduler.plugins.PluginCluster.pod;
import static io.trireme.scheduler.plugins.PluginCluster.yaml;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Scores and messages of the default profile. The values are those of kube-scheduler 1.36. */
class DefaultProfileTest {
    private static final String SELECTOR = "labelSelector: {matchLabels: {app: w}}";
    private static final String BY_HOST = SELECTOR + ", topologyKey: kubernetes.io/hostname";

    private final PluginCluster cluster = new PluginCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void scoresOfEachPlugin() throws InterruptedException {
        cluster.add(
                new NodeBuilder(node("a", 4))
                        .editSpec()
                        .addNewTaint("PreferNoSchedule", "k", null, null)
                        .addNewTaint("PreferNoSchedule", "k2", null, null)
                        .endSpec()
                        .editStatus()
                        .addNewImage()
                        .withNames("img:big")
                        .withSizeBytes(500L << 20)
                        .endImage()
                        .endStatus()
                        .build(),
                new NodeBuilder(node("b", 4))
                        .editSpec()
                        .addNewTaint("PreferNoSchedule", "k", null, null)
                        .endSpec()
                        .build(),
                node("c", 4));
        cluster.add(
                small("x1", "nodeName: a"), small("x2", "nodeName: a"), small("x3", "nodeName: b"));
        Pod pod =
                small(
                        "p",
                        """
                        topologySpreadConstraints: [{%s, maxSkew: 1,
                          topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway}],
                        affinity: {
                          podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [
                            {weight: 100, podAffinityTerm: {%s}}]},
                          nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [
                            {weight: 80, preference: {matchExpressions: [
                              {key: kubernetes.io/hostname, operator: In, values: [a, c]}]}},
                            {weight: 20, preference: {matchExpressions: [
                              {key: kubernetes.io/hostname, operator: In, values: [b, c]}]}}]}}
                        """
                                .formatted(SELECTOR, BY_HOST));
        cluster.add(pod("probe", 99, ""));
        cluster.start();
        PluginCluster.eventually(() -> assertFalse(cluster.outcome("probe").isEmpty()));

        var scores = new TreeMap<String, List<Long>>();
        for (var node : cluster.scheduler().evaluate(pod).nodes()) {
            node.scores()
                    .forEach((plugin, score) ->
                            scores.computeIfAbsent(plugin, _ -> new ArrayList<>()).add(score));
        }

        assertEquals(
                Map.of(
                        "ImageLocality", List.of(14L, 0L, 0L),
                        "InterPodAffinity", List.of(0L, 100L, 200L),
                        "NodeAffinity", List.of(160L, 40L, 200L),
                        "NodeResourcesBalancedAllocation", List.of(75L, 74L, 74L),
                        "NodeResourcesFit", List.of(94L, 96L, 97L),
                        "PodTopologySpread", List.of(0L, 66L, 200L),
                        "TaintToleration", List.of(0L, 150L, 300L)),
                scores);
    }

    static Stream<Arguments> failures() {
        String noVictims =
                "1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling";
        String notHelpful = "3 Preemption is not helpful for scheduling";
        String required = "{requiredDuringSchedulingIgnoredDuringExecution: [{" + BY_HOST + "}]}";
        return Stream.of(
                Arguments.of(pod("p", 5, ""), "1 Insufficient cpu", notHelpful),
                Arguments.of(pod("p", 4, ""), "1 Insufficient cpu", noVictims),
                Arguments.of(
                        pod("p", 1, "nodeSelector: {disk: ssd}"),
                        "1 node(s) didn't match Pod's node affinity/selector",
                        notHelpful),
                Arguments.of(
                        pod("p", 1, "affinity: {podAntiAffinity: " + required + "}"),
                        "1 node(s) didn't match pod anti-affinity rules",
                        noVictims),
                Arguments.of(
                        pod(
                                "p",
                                1,
                                "affinity: {podAffinity: "
                                        + required.replace("app: w", "app: nobody")
                                        + "}"),
                        "1 node(s) didn't match pod affinity rules",
                        notHelpful),
                Arguments.of(
                        pod(
                                "p",
                                1,
                                "topologySpreadConstraints: [{"
                                        + SELECTOR
                                        + ", maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]"),
                        "1 node(s) didn't match pod topology spread constraints (missing required label)",
                        notHelpful));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("failures")
    void messageCountsTheReasons(Pod pod, String reason, String preemption) {
        cluster.add(
                node("a", 4),
                new NodeBuilder(node("b", 4))
                        .editSpec()
                        .addNewTaint("NoSchedule", "k", null, "v")
                        .endSpec()
                        .build(),
                new NodeBuilder(node("c", 4)).editSpec().withUnschedulable(true).endSpec().build(),
                small("x", "nodeName: a"),
                pod);
        cluster.start();

        cluster.awaitOutcome(
                "p",
                "0/3 nodes are available: "
                        + reason
                        + ", 1 node(s) had untolerated taint(s), 1 node(s) were unschedulable. no"
                        + " new claims to deallocate, preemption: 0/3 nodes are available: "
                        + preemption
                        + ".");
    }

    @Test
    void podWaitsForTheFirstNodeAndItsBindingIsAnEvent() {
        cluster.add(pod("p", 1, ""));
        cluster.start();
        cluster.awaitOutcome("p", "no nodes available to schedule pods");

        cluster.add(node("a", 4));

        PluginCluster.eventually(() ->
                assertEquals(
                        List.of("Successfully assigned shop/p to a"),
                        cluster.server().stored(Event.class).stream()
                                .filter(event -> event.getReason().equals("Scheduled"))
                                .map(Event::getMessage)
                                .toList()));
    }

    @Test
    void messageNamesTheAntiAffinityOfABoundPod() {
        String repels =
                "nodeName: a, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{"
                        + BY_HOST
                        + "}]}}";
        cluster.add(node("a", 4), pod("x", 1, repels), small("p", ""));

        cluster.start();

        cluster.awaitOutcome(
                "p",
                "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity"
                        + " rules. no new claims to deallocate, preemption: 0/1 nodes are"
                        + " available: 1 No preemption victims found for incoming pod.");
    }

    @Test
    void messageNamesThePluginThatNarrowedTheNodes() {
        String pinned =
                """
                affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {
                  nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [b]}]}]}}}
                """;
        cluster.add(node("a", 4), pod("p", 1, pinned));

        cluster.start();

        cluster.awaitOutcome(
                "p",
                "0/1 nodes are available: 1 node(s) didn't satisfy plugin(s) [NodeAffinity]. no"
                        + " new claims to deallocate, preemption: 0/1 nodes are available: 1"
                        + " Preemption is not helpful for scheduling.");
    }

    private static Pod small(String name, String spec) {
        return yaml(
                Pod.class,
                """
                {metadata: {name: %s, namespace: shop, labels: {app: w}}, spec: {containers: [
                  {name: c, image: 'img:big', resources: {requests: {cpu: 100m, memory: 100Mi}}}], %s}}
                """
                        .formatted(name, spec));
    }
}

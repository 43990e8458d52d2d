package io.trireme.controllers.nodelifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.trireme.controllers.Words;
import io.trireme.controllers.workload.NodeStates;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

class NodeHealthTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void silentNodeBecomesUnknownInAllThatItsKubeletReports() {
        Node silenced = NodeConditions.silenced(node("True"), NOW).orElseThrow();

        List<String> conditions =
                silenced.getStatus().getConditions().stream()
                        .map(NodeHealthTest::words)
                        .sorted()
                        .toList();
        assertEquals(
                List.of(
                        "DiskPressure Unknown NodeStatusNeverUpdated Kubelet never posted node status.",
                        "MemoryPressure Unknown NodeStatusNeverUpdated Kubelet never posted node status.",
                        "PIDPressure Unknown NodeStatusNeverUpdated Kubelet never posted node status.",
                        "Ready Unknown NodeStatusUnknown Kubelet stopped posting node status."),
                conditions);
        assertEquals(Optional.empty(), NodeConditions.silenced(silenced, NOW.plusSeconds(9)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "taints.txt", delimiter = '|')
    void taintsFollowTheConditions(
            String name,
            String conditions,
            boolean cordoned,
            String before,
            String after,
            boolean beginsToEvict) {
        var builder =
                new NodeBuilder()
                        .withNewSpec()
                        .withUnschedulable(cordoned)
                        .withTaints(
                                Words.of(before).all().stream().map(NodeHealthTest::taint).toList())
                        .endSpec();
        Words.pairs(conditions)
                .forEach((type, status) ->
                        builder.editOrNewStatus()
                                .addNewCondition()
                                .withType(type)
                                .withStatus(status)
                                .endCondition()
                                .endStatus());
        Node node = builder.build();

        List<Taint> wanted = NodeTaints.wanted(node, NodeTaints.evicting(node), NOW);

        assertEquals(
                keys(Words.of(after).all().stream().map(NodeHealthTest::taint).toList()),
                keys(wanted),
                name);
        assertEquals(beginsToEvict, NodeTaints.beginsToEvict(node), name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "labels.txt", delimiter = '|')
    void oldLabelsFollowTheNewOnes(String name, String labels, String missing) {
        Node node =
                new NodeBuilder()
                        .withNewMetadata()
                        .withLabels(Words.pairs(labels))
                        .endMetadata()
                        .build();

        assertEquals(Words.pairs(missing), NodeLabels.missing(node), name);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "zones.txt", delimiter = '|')
    void evictionsKeepAPace(String name, String cluster, double pace) {
        List<Node> nodes = new ArrayList<>();
        for (Words some : Words.each(cluster)) {
            Node node = node(some.has("down") ? "Unknown" : "True");
            var labels = new TreeMap<String, String>();
            labels.put("topology.kubernetes.io/zone", some.find("zone").orElse("z1"));
            if (some.has("excluded")) {
                labels.put("node.kubernetes.io/exclude-disruption", "");
            }
            node.getMetadata().setLabels(labels);
            node.getMetadata().setName(some.has("overdue") ? "overdue" : "n");
            nodes.addAll(Collections.nCopies(Integer.parseInt(some.first()), node));
        }
        Predicate<Node> up =
                node -> NodeStates.ready(node) && !node.getMetadata().getName().equals("overdue");

        assertEquals(pace, ZoneState.pace(nodes, up, "/z1", 1), name);
    }

    private static Taint taint(String word) {
        String[] parts = word.split(":", 2);
        String key = parts[0].contains("/") ? parts[0] : "node.kubernetes.io/" + parts[0];
        return new TaintBuilder().withKey(key).withEffect(parts[1]).build();
    }

    private static Node node(String ready) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName("n")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready)
                .endCondition()
                .endStatus()
                .build();
    }

    private static String words(NodeCondition condition) {
        return String.join(
                " ",
                condition.getType(),
                condition.getStatus(),
                condition.getReason(),
                condition.getMessage());
    }

    private static List<String> keys(List<Taint> taints) {
        return taints.stream().map(taint -> taint.getKey() + ":" + taint.getEffect()).toList();
    }
}

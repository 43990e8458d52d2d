package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.pod.FencedPods;
import io.trireme.config.report.Problem;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

final class NodeCountsTest {
    private static List<String> warnings(String statusTime) {
        String node =
                """
                {"metadata":{"name":"n","annotations":{"trireme.io/duplicate":"2027-01-01T10:00:00.123456Z 192.0.2.9"}},
                "status":{"conditions":[{"type":"Ready","status":"True","lastHeartbeatTime":"2027-01-01T%s:00Z"}]}}\
                """
                        .formatted(statusTime);
        return NodeCounts.of(Stream.of(JsonMapper.shared().readTree(node))).problems().stream()
                .map(Problem::message)
                .toList();
    }

    @Test
    void secondMachineIsNamedUntilItsNoteIsOld() {
        assertTrue(
                warnings("10:01")
                        .getFirst()
                        .startsWith("two machines run as node n, and the one at 192.0.2.9"));
        assertEquals(List.of(), warnings("10:05"));
    }

    @Test
    void manyNodesThatAreNotReadyAreCounted() {
        var problems =
                NodeCounts.of(Collections.nCopies(40, JsonMapper.shared().readTree("{}")).stream())
                        .problems();

        assertEquals(6, problems.size());
        assertEquals("nodes that are not Ready: 40 of 40", problems.getLast().message());
    }

    private static JsonNode marked(String value) {
        return JsonMapper.shared()
                .readTree(
                        """
                        {"metadata":{"name":"%1$s","annotations":{"trireme.io/maintenance":"%1$s"}},
                         "status":{"conditions":[{"type":"Ready","status":"True"}]}}\
                        """
                                .formatted(value));
    }

    @Test
    void maintenanceMarkIsReportedUnlessItIsAnOperations() {
        var nodes = List.of(marked("operation"), marked("manual"));

        assertEquals(
                List.of("kubectl annotate node manual trireme.io/maintenance-"),
                NodeCounts.of(nodes.stream()).problems().stream().map(Problem::command).toList());
    }

    @Test
    void onlyTheFencesOwnOutOfServiceTaintIsReported() {
        var node = (ObjectNode) marked("operation");
        ObjectNode taint =
                node.withArray("/spec/taints")
                        .addObject()
                        .put("key", FencedPods.OUT_OF_SERVICE)
                        .put("value", "nodeshutdown");
        assertEquals(List.of(), NodeCounts.of(Stream.of(node)).problems());

        taint.put("value", FencedPods.OUT_OF_SERVICE_VALUE);
        assertEquals("node-fenced", NodeCounts.of(Stream.of(node)).problems().getFirst().id());
    }
}

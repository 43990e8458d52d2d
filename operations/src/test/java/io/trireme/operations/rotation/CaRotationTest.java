package io.trireme.operations.rotation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class CaRotationTest {
    @Test
    void serverWithOtherCasIsNamed() {
        String message = findDifference("a", "b", "reverted").orElseThrow().message();

        assertTrue(message.contains("(a, b against reverted)"), message);
    }

    @Test
    void unreachableAndOlderServersDoNotCount() {
        assertTrue(findDifference("a", "b", "older").isEmpty());
    }

    private static Optional<Problem> findDifference(String... reachable) {
        var reports = new TreeMap<String, JsonNode>();
        Map.of("a", "new", "b", "new", "reverted", "old")
                .forEach((server, digest) ->
                        reports.put(
                                server,
                                ServerReports.JSON.valueToTree(
                                        Map.of("certificates", Map.of("trust", digest)))));
        reports.put("older", ServerReports.JSON.createObjectNode());
        return CaRotation.findDifference(
                new ServerReports(Instant.EPOCH, reports, Set.of(reachable), reports.size()));
    }
}

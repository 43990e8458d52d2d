package io.trireme.operations.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

final class CapacityTest {
    private static final List<String> OF_CLIENTS =
            List.of(
                    "watches-nearly-full",
                    "watches-nearly-full",
                    "connections-nearly-full",
                    "files-nearly-full");

    private final SortedMap<String, JsonNode> reports = new TreeMap<>();
    private int learners;
    private Capacity.Use use = new Capacity.Use(0, 0);
    private final Capacity capacity =
            new Capacity(() -> new Capacity.Report(use, use, use, use, use, use));

    private void report(long used, long limit, String... servers) {
        use = new Capacity.Use(used, limit);
        var report = ServerReports.JSON.createObjectNode();
        capacity.addToReport(report);
        List.of(servers).forEach(server -> reports.put(server, report));
    }

    private List<String> ids(String... reachable) {
        return capacity
                .problems(
                        new ServerReports(
                                Instant.EPOCH,
                                reports,
                                Set.of(reachable),
                                reports.size() - learners))
                .stream()
                .map(Problem::id)
                .toList();
    }

    @Test
    void everyLimitWarnsAboveFourFifths() {
        report(800, 1000, "a");
        assertEquals(List.of(), ids("a"));

        report(801, 1000, "a");
        assertEquals(
                List.of("memory-nearly-full", "pod-range-nearly-full"), ids("a").subList(4, 6));
    }

    @Test
    void clientsMustFitOnAQuorum() {
        report(600, 1000, "a", "b", "c");

        assertEquals(OF_CLIENTS, ids("a", "b", "c"));
        assertEquals(List.of(), ids("a", "b"));
    }

    @Test
    void startingServerAndAbsentLimitGiveNoWarning() {
        reports.put("a", ServerReports.JSON.createObjectNode());
        report(5, 0, "b");

        assertEquals(List.of(), ids("a", "b"));
    }

    @Test
    void learnerDoesNotEnlargeTheQuorum() {
        report(600, 1000, "a", "b", "c");
        report(0, 1000, "d");
        learners = 1;

        assertEquals(OF_CLIENTS, ids("a", "b", "c", "d"));
    }
}

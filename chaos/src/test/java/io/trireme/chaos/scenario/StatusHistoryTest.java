package io.trireme.chaos.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.scenario.StatusHistory.Faulty;
import io.trireme.chaos.scenario.StatusHistory.Poll;
import io.trireme.chaos.scenario.StatusHistory.Reading;
import io.trireme.chaos.scenario.StatusHistory.Repair;
import io.trireme.chaos.targets.StatusReport;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Server a is the faulty one. Times are in seconds. */
final class StatusHistoryTest {
    private static final long SECOND = 1_000_000_000;
    private static final String HEALTHY = "";
    private static final String STALL = "no disk sync has finished for 2 s";

    private final List<Poll> polls = new ArrayList<>();
    private final List<Reading> readings = new ArrayList<>();
    private final List<Faulty> injected = new ArrayList<>();
    private final List<Repair> repairs = new ArrayList<>();

    @Test
    void causeWithinFiveSecondsPasses() {
        stallUntil(20);
        report("b", 4, HEALTHY);
        report("b", 5, STALL);
        report("b", 21, HEALTHY);

        assertEquals(
                new CheckResult(
                        "status", "3 reports; named a after 5.0 s (" + STALL + ")", List.of()),
                check());
    }

    @Test
    void summaryGivesOnlyTheFirstOfSeveralCauses() {
        stallUntil(20);
        report("b", 5, STALL + "; poststarthook/a: waiting; poststarthook/b: waiting");

        assertEquals("1 reports; named a after 5.0 s (" + STALL + ")", check().summary());
    }

    @Test
    void oneLateHealthyReportFailsThoughTheCauseWasNamed() {
        stallUntil(20);
        report("b", 2, STALL);
        report("c", 6, HEALTHY);
        report("c", 7, STALL);

        assertFindings("c reported a as healthy 6.0 s into its fault; the limit was 5.0 s");
    }

    @Test
    void wrongCauseFails() {
        stallUntil(20);
        report("b", 2, "not ready: timeout");
        report("b", 6, STALL);

        assertFindings("no report gave a cause with \"disk\" for a within 5.0 s");
    }

    @Test
    void noReportAtAllFails() {
        stallUntil(20);

        assertFindings("no report gave a cause with \"disk\" for a within 5.0 s");
    }

    @Test
    void busyMachineGetsMoreTime() {
        stallUntil(20);
        poll("b", 1, 2, true);
        report("b", 14, HEALTHY);
        report("b", 15, STALL);

        assertFindings();
    }

    @Test
    void busyMachineGetsAtMostThirtySeconds() {
        stallUntil(40);
        poll("b", 1, 9, true);
        report("b", 10, STALL);
        report("b", 31, HEALTHY);

        assertFindings("b reported a as healthy 31.0 s into its fault; the limit was 30.0 s");
    }

    @Test
    void silentServerIsFaultyAndItsTimeoutsGiveNoMoreTime() {
        poll("a", 0, 2, false);
        poll("a", 8, 10, false);
        report("b", 7, HEALTHY);

        assertFindings("b reported a as healthy 7.0 s into its fault; the limit was 5.0 s");
    }

    @Test
    void serverThatCameBackMayBeHealthy() {
        poll("a", 0, 0, false);
        poll("a", 6, 6, false);
        report("b", 7, HEALTHY);
        poll("a", 8, 8, true);
        poll("a", 9, 9, false);

        assertFindings();
    }

    @Test
    void repairedServerGetsOneMoreGracePeriodFromItsFirstHealthyReport() {
        poll("a", 0, 2, false);
        repairs.add(new Repair("a", 60 * SECOND));
        poll("a", 140, 142, false);
        report("b", 130, HEALTHY);
        report("b", 135, HEALTHY);
        assertFindings();

        report("b", 59, HEALTHY);
        report("b", 136, HEALTHY);
        assertFindings(
                "b reported a as healthy 59.0 s into its fault; the limit was 5.0 s",
                "b reported a as healthy 6.0 s into its fault; the limit was 5.0 s");
    }

    @Test
    void responseThatOverlapsTheRepairMayBeHealthy() {
        stallUntil(20);
        report("b", 2, STALL);
        readings.add(
                new Reading("b", 19 * SECOND, 21 * SECOND, new StatusReport(Map.of("a", HEALTHY))));

        assertFindings();
    }

    @Test
    void onlyAReadyServerWithoutACauseIsHealthy() {
        String document =
                """
                {"servers": [
                  {"name": "a", "ready": true, "unhealthy": "slow disk"},
                  {"name": "b", "ready": false, "reason": "down", "unhealthy": null},
                  {"name": "c", "ready": true, "unhealthy": null},
                  {"name": "older", "ready": true}]}
                """;

        assertEquals(
                Map.of("a", "slow disk", "b", "not ready: down", "c", HEALTHY, "older", HEALTHY),
                StatusReport.parse(JsonMapper.shared().readTree(document)).problems());
    }

    private void stallUntil(long end) {
        injected.add(new Faulty("a", 0, end * SECOND, "disk"));
    }

    private void poll(String server, long start, long end, boolean ready) {
        polls.add(new Poll(server, start * SECOND, end * SECOND, ready));
    }

    private void report(String source, long time, String problem) {
        readings.add(
                new Reading(
                        source,
                        time * SECOND,
                        time * SECOND,
                        new StatusReport(Map.of("a", problem))));
    }

    private CheckResult check() {
        return new StatusHistory(polls, readings, injected, repairs).check();
    }

    private void assertFindings(String... expected) {
        assertEquals(List.of(expected), check().findings());
    }
}

package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

final class StartupReadinessTest {
    private final Map<String, String> failing = new TreeMap<>(Map.of("watch-cache", "no leader"));
    private final List<String> reports = new ArrayList<>();
    private long seconds;
    private final StartupReadiness readiness =
            new StartupReadiness(
                    () -> failing,
                    () -> TimeUnit.SECONDS.toNanos(seconds),
                    checks -> reports.add(seconds + " " + checks));

    @Test
    void failingChecksAreReportedAfterTenSecondsAndThenEveryMinute() {
        for (; seconds < 100; seconds++) {
            assertFalse(readiness.getAsBoolean());
        }
        assertEquals(List.of("10 {watch-cache=no leader}", "70 {watch-cache=no leader}"), reports);
    }

    @Test
    void aReadyServerReportsNothing() {
        failing.clear();
        seconds = 100;
        assertTrue(readiness.getAsBoolean());
        assertEquals(List.of(), reports);
    }
}

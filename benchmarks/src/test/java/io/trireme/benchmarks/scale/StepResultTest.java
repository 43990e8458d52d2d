package io.trireme.benchmarks.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.List;

class StepResultTest {
    private static StepResult result(StepResult.Latencies latencies, int nodesNotReady) {
        return new StepResult(
                new Step(256, 2_048),
                new StepResult.Growth(new Step(128, 1_024), 10, 14.24, 768),
                0.4,
                0.1,
                latencies,
                List.of(500.0, 600.0, 700.0),
                new StepResult.Heaps(
                        List.of(100.0, 100.0, 120.0),
                        List.of(104.0, 105.0, 170.0),
                        List.of(112.0, 112.0, 179.0)),
                nodesNotReady);
    }

    @Test
    void stepHoldsOnlyWithinTheSloAndWithoutFailures() {
        assertTrue(result(new StepResult.Latencies(1_000, 1_000, 900, 700, 0), 0).holds());
        assertFalse(result(new StepResult.Latencies(5, 5, 5_001, 5, 0), 0).holds());
        assertFalse(result(new StepResult.Latencies(5, 5, 5, 30_001, 0), 0).holds());
        assertFalse(result(new StepResult.Latencies(1_001, 5, 900, 700, 0), 0).holds());
        assertFalse(result(new StepResult.Latencies(5, 1_001, 900, 700, 0), 0).holds());
        assertFalse(result(new StepResult.Latencies(5, 5, 900, 700, 1), 0).holds());
        assertFalse(result(new StepResult.Latencies(5, 5, 900, 700, 0), 1).holds());
    }

    @Test
    void rowDividesTheIdleCpuTimeAmongTheNodes() {
        assertEquals(
                "| 256 | 2048 | 102 | 25.0 | 40.0 | 8.00 | 900 | 700 | 0 | 0 | 500 / 600 / 700 | 112 / 112 / 179 | 0.40 / 0.10 | 1.56 | yes |",
                result(new StepResult.Latencies(40, 8, 900, 700, 0), 0).row());
    }

    @Test
    void costComesFromWhatTheStepAdded() {
        String table =
                result(new StepResult.Latencies(40, 8, 900, 700, 0), 0)
                        .costTable(new StepResult.StoreBytes(3_000, 2_500));

        assertEquals(
                List.of(
                        "| node | 1.56 ms a second | 40.0 KiB | 3,000 bytes |",
                        "| pod | 10.0 ms until it is ready | 8.00 KiB | 2,500 bytes |"),
                table.lines().skip(2).toList());
    }
}

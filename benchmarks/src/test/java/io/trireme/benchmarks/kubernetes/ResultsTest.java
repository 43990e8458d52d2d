package io.trireme.benchmarks.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.benchmarks.controlplane.Side;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

class ResultsTest {
    private static final Sizes SIZES = new Sizes(Duration.ofSeconds(1), 5_000, 500, 1_000, 2_000);

    private final Results results = new Results();

    private void add(Row row, Side side, double... values) {
        for (double value : values) {
            results.add(row, side, new Sample(value, Optional.empty()));
        }
    }

    private String line(Row row) {
        return results.table(Set.of(row), SIZES).lines().toList().getLast();
    }

    @Test
    void lineHasValuesRatioAndEachSidesCost() {
        results.add(
                Row.GET_PROTOBUF,
                Side.TRIREME,
                new Sample(12_000, Optional.of(new Sample.Cost(0.1, 2, 0.5, 0.15))));
        results.add(
                Row.GET_PROTOBUF,
                Side.KUBERNETES,
                new Sample(1_000, Optional.of(new Sample.Cost(1.5, 12, 0.1, 0.07))));

        assertEquals(
                "| GET a pod, 64 clients | 12,000/s | 1,000/s | 12.0 | 10 | yes | 0.10 / 1.50 | 2.00 / 12.0 | 0.07 / 0.15 | 1 / 1 |",
                line(Row.GET_PROTOBUF));
        assertTrue(results.meetsGoals(Set.of(Row.GET_PROTOBUF)));
    }

    @Test
    void ratioOfAStartIsTriremesShareOfThePeersTime() {
        add(Row.CONTROLLERS, Side.TRIREME, 20);
        add(Row.CONTROLLERS, Side.KUBERNETES, 10);

        assertTrue(
                line(Row.CONTROLLERS).contains("| 20.0 s | 10.0 s | 2.00 | at most 1 | **no** |"));
    }

    @Test
    void ratioOfTimesIsInvertedAndComesFromMedians() {
        add(Row.LIST_PROTOBUF, Side.TRIREME, 900, 100, 80);
        add(Row.LIST_PROTOBUF, Side.KUBERNETES, 300, 500);

        assertEquals(
                "| LIST 5,000 pods, median | 100 ms | 400 ms | 4.00 | 10 | **no** | - / - | - / - | - / - | 3 / 2 |",
                line(Row.LIST_PROTOBUF));
        assertFalse(results.meetsGoals(Set.of(Row.LIST_PROTOBUF)));
    }

    @Test
    void memoryGoalIsAnUpperLimit() {
        add(Row.MEMORY, Side.TRIREME, 800);
        add(Row.MEMORY, Side.KUBERNETES, 2_000);

        assertTrue(line(Row.MEMORY).contains("| 800 MiB | 2,000 MiB | 0.40 | at most 0.5 | yes |"));
        assertFalse(Row.MEMORY.isMetBy(0.9));
    }

    @Test
    void oneFailureDiscardsTheOtherRunsOfThatSide() {
        add(Row.POD_PROTOBUF, Side.TRIREME, 5_000);
        add(Row.POD_PROTOBUF, Side.KUBERNETES, 100);
        results.fail(Row.POD_PROTOBUF, Side.TRIREME);

        assertTrue(line(Row.POD_PROTOBUF).contains("| **failed** | 100/s | - | 5 | - |"));
        assertTrue(results.hasFailures());
        assertFalse(results.meetsGoals(Set.of(Row.POD_PROTOBUF)));
    }

    @Test
    void rowThatWasNotMeasuredMeetsNoGoal() {
        assertTrue(line(Row.RANGE).contains("| - | - | - | 4 | - |"));
        assertFalse(results.meetsGoals(Set.of(Row.RANGE)));
    }

    @Test
    void rowWithoutAGoalHasNoRatio() {
        add(Row.DROPPED_EVENTS, Side.TRIREME, 0);
        add(Row.DROPPED_EVENTS, Side.KUBERNETES, 25);

        assertTrue(line(Row.DROPPED_EVENTS).contains("| 25.0 % | - | - | - |"));
        assertTrue(results.meetsGoals(Set.of(Row.DROPPED_EVENTS)));
    }
}

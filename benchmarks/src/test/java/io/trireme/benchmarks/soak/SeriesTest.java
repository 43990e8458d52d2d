package io.trireme.benchmarks.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.OptionalDouble;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

class SeriesTest {
    private static boolean grows(IntToDoubleFunction byMinute) {
        var series = new Series("server-1", "threads", OptionalDouble.empty());
        IntStream.range(0, 120).mapToDouble(byMinute).forEach(series::add);
        return !series.holds();
    }

    @Test
    void directoryThatHasJustAppearedHasARow() {
        var series = new Series("server-1", "MiB in backups", OptionalDouble.empty());
        series.add(3);

        assertTrue(series.row().endsWith("| 3.00 | 3.00 | no growth | yes |"), series::row);
    }

    @Test
    void quantityWithALimitMayRiseToItButNeverBeyond() {
        var series = new Series("server-1", "MiB in audit", OptionalDouble.of(250));
        IntStream.rangeClosed(0, 250).forEach(series::add);
        assertTrue(series.holds());

        series.add(251);
        series.add(200);
        assertFalse(series.holds());
    }

    @Test
    void steadyRiseIsGrowth() {
        assertTrue(grows(minute -> 100 + minute));
        assertTrue(grows(minute -> 500 + minute));
    }

    @Test
    void riseThatEndsAndALateSpikeAreNot() {
        assertFalse(grows(minute -> 100 + Math.min(minute, 60)));
        assertFalse(grows(minute -> minute == 110 ? 900 : 100));
    }
}

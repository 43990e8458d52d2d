package io.trireme.benchmarks.takeover;

import io.trireme.benchmarks.load.Percentiles;

import java.util.List;
import java.util.Locale;

/**
 * How long takeovers of one kind took.
 *
 * @param goal what 99 of 100 should stay within, in seconds
 */
record TakeoverTimes(String name, double goal, List<Double> seconds) {
    static final String HEADER =
            """
            | until the successor's first write, after | times | median | p99 | max | goal, p99 | met |
            |---|---|---|---|---|---|---|\
            """;

    TakeoverTimes {
        seconds = List.copyOf(seconds);
    }

    private Percentiles percentiles() {
        return Percentiles.of(seconds, Double::doubleValue);
    }

    boolean met() {
        return percentiles().p99() <= goal;
    }

    String row() {
        var of = percentiles();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %.2f s | %.2f s | %.2f s | %.1f s | %s |",
                name,
                seconds.size(),
                of.p50(),
                of.p99(),
                of.max(),
                goal,
                met() ? "yes" : "**no**");
    }
}

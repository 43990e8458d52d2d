package io.trireme.benchmarks.takeover;

import io.trireme.benchmarks.load.Percentiles;

import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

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

    private static final double STEP = 0.1;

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

    /** One line for each tenth of a second in which there was one. */
    String histogram() {
        var counts = new TreeMap<Integer, Integer>();
        seconds.forEach(one -> counts.merge((int) (one / STEP), 1, Integer::sum));
        var text = new StringBuilder(name);
        counts.forEach((step, count) ->
                text.append(
                        String.format(
                                Locale.ROOT,
                                "%n%5.1f s  %s %d",
                                step * STEP,
                                "#".repeat(count),
                                count)));
        return text.toString();
    }
}

package io.trireme.metrics.usage;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one node's or container's counters: the last reading, and the usage up to it.
 *
 * @param repeated whether the kubelet has already returned this reading twice
 */
record Series(Reading last, Optional<Usage> usage, boolean repeated) {
    private static final long WINDOW_MILLIS_MIN = 2000;

    /** An average over a longer time says little about the present. */
    private static final long WINDOW_MILLIS_MAX = 60_000;

    /**
     * @param coresMax a higher rate is an error of the kubelet or a step of its clock
     */
    static Series next(Optional<Series> previous, Reading reading, double coresMax) {
        Optional<Series> same = previous.filter(series -> series.continuesWith(reading));
        if (same.isEmpty()) {
            // A container's counter is zero at its start.
            var start = new Reading(reading.startMillis(), reading.startMillis(), 0, 0);
            return new Series(reading, findUsage(start, reading, coresMax), false);
        }
        Series series = same.get();
        if (reading.timeMillis() - series.last.timeMillis() < WINDOW_MILLIS_MIN) {
            // The stock kubelet refreshes its readings less often than they are scraped.
            return new Series(series.last, series.usage.filter(_ -> !series.repeated), true);
        }
        return new Series(reading, findUsage(series.last, reading, coresMax), false);
    }

    private boolean continuesWith(Reading reading) {
        return reading.startMillis() == last.startMillis()
                && reading.timeMillis() >= last.timeMillis()
                && reading.cpuSeconds() >= last.cpuSeconds();
    }

    private static Optional<Usage> findUsage(Reading from, Reading to, double coresMax) {
        long millis = to.timeMillis() - from.timeMillis();
        double cores = (to.cpuSeconds() - from.cpuSeconds()) * 1000 / (double) millis;
        if (millis < WINDOW_MILLIS_MIN || millis > WINDOW_MILLIS_MAX || cores > coresMax) {
            return Optional.empty();
        }
        return Optional.of(
                new Usage(
                        Instant.ofEpochMilli(to.timeMillis()),
                        Duration.ofMillis(millis),
                        Math.round(cores * 1e9),
                        to.memoryBytes()));
    }
}

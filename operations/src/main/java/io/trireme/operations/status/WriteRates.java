package io.trireme.operations.status;

import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Recent store writes by latency. Unlike percentiles, the rates of several servers can be added.
 *
 * @param byLatency writes per second, by the upper bound of their latency in microseconds
 */
record WriteRates(SortedMap<Long, Double> byLatency) {
    static final WriteRates NONE = new WriteRates(new TreeMap<>());

    /** From two readings of a histogram, whose last count lies beyond the bounds. */
    static WriteRates between(long[] before, long[] after, double[] boundsSeconds, double seconds) {
        var rates = new TreeMap<Long, Double>();
        for (int i = 0; i < after.length; i++) {
            if (after[i] > before[i]) {
                long bound = Math.round(boundsSeconds[Math.min(i, boundsSeconds.length - 1)] * 1e6);
                rates.merge(bound, (double) (after[i] - before[i]) / seconds, Double::sum);
            }
        }
        return new WriteRates(rates);
    }

    static WriteRates sum(Collection<WriteRates> all) {
        var rates = new TreeMap<Long, Double>();
        for (WriteRates one : all) {
            one.byLatency.forEach((bound, rate) -> rates.merge(bound, rate, Double::sum));
        }
        return new WriteRates(rates);
    }

    double perSecond() {
        return byLatency.values().stream().mapToDouble(rate -> rate).sum();
    }

    /** The latency that this share of the writes did not exceed; empty without writes. */
    Optional<Double> findMillis(double quantile) {
        double left = perSecond() * quantile;
        for (var bucket : byLatency.entrySet()) {
            left -= bucket.getValue();
            if (left <= 0) {
                return Optional.of((double) bucket.getKey() / 1e3);
            }
        }
        return Optional.empty();
    }
}

package io.trireme.store.health;

import java.util.Arrays;

/** The last few values of a measurement. Missing ones count as zero. */
public final class RecentSamples {
    private final long[] values;
    private int next;

    public RecentSamples(int count) {
        values = new long[count];
    }

    public void add(long value) {
        values[next] = value;
        next = (next + 1) % values.length;
    }

    /** The percentage of the samples that exceed the median by at least this much. */
    long percentAboveMedian(long margin) {
        long limit = reachedBy(values.length / 2) + margin;
        return 100 * Arrays.stream(values).filter(value -> value >= limit).count() / values.length;
    }

    /** The highest value that this many samples reach. */
    public long reachedBy(int count) {
        long[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length - count];
    }
}

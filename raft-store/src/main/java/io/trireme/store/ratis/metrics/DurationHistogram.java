package io.trireme.store.ratis.metrics;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations whose bucket bounds grow geometrically. It is thread-safe; a concurrent
 * reading may include an observation in the counts but not yet in the sum.
 */
public final class DurationHistogram {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long[] boundsNanos;
    private final AtomicLongArray counts;
    private final LongAdder sumNanos = new LongAdder();

    /**
     * @param first the smallest upper bound
     * @param size the number of bounds; longer durations go into a last, unbounded bucket
     */
    DurationHistogram(Duration first, int size) {
        this(first, size, 1);
    }

    /** With several bounds for each doubling. */
    DurationHistogram(Duration first, int size, int steps) {
        boundsNanos = new long[size];
        for (int i = 0; i < size; i++) {
            boundsNanos[i] = Math.round((double) first.toNanos() * Math.pow(2, (double) i / steps));
        }
        counts = new AtomicLongArray(size + 1);
    }

    void observe(long nanos) {
        int bucket = 0;
        while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumNanos.add(nanos);
    }

    /** Runs an action and records its duration, also when it throws. */
    public void time(Runnable action) {
        long start = System.nanoTime();
        try {
            action.run();
        } finally {
            observe(System.nanoTime() - start);
        }
    }

    /** Upper bounds, ascending, without the infinite one. */
    public double[] boundsSeconds() {
        double[] seconds = new double[boundsNanos.length];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = (double) boundsNanos[i] / NANOS_PER_SECOND;
        }
        return seconds;
    }

    /** The count of each bucket, not cumulative; there is one more than there are bounds. */
    public long[] counts() {
        long[] copy = new long[counts.length()];
        for (int i = 0; i < copy.length; i++) {
            copy[i] = counts.get(i);
        }
        return copy;
    }

    public double sumSeconds() {
        return (double) sumNanos.sum() / NANOS_PER_SECOND;
    }
}

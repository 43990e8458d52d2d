package io.trireme.common.metrics;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.stream.IntStream;

/** Observations counted by size, one child of a Prometheus histogram. Any thread may use it. */
public final class Buckets {
    private final double[] bounds;

    /** One more than there are bounds, for what is larger than all. */
    private final AtomicLongArray counts;

    private final DoubleAdder sum = new DoubleAdder();

    /**
     * @param bounds upper bounds, ascending, without the infinite one; not to be changed
     */
    public Buckets(double[] bounds) {
        this.bounds = bounds;
        this.counts = new AtomicLongArray(bounds.length + 1);
    }

    public void observe(double value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sum.add(value);
    }

    /**
     * Buckets of seconds whose bounds grow geometrically.
     *
     * @param steps the number of bounds for each doubling
     */
    public static Buckets ofSeconds(Duration first, int size, int steps) {
        return new Buckets(
                IntStream.range(0, size)
                        .mapToDouble(i ->
                                Math.round(
                                                (double) first.toNanos()
                                                        * Math.pow(2, (double) i / steps))
                                        / 1e9)
                        .toArray());
    }

    public void observeNanos(long nanos) {
        observe(nanos / 1e9);
    }

    /** Runs an action and observes its seconds, also when it throws. */
    public void time(Runnable action) {
        long start = System.nanoTime();
        try {
            action.run();
        } finally {
            observeNanos(System.nanoTime() - start);
        }
    }

    public double[] bounds() {
        return bounds.clone();
    }

    /**
     * The count of each bucket, not cumulative. It may include an observation that the sum lacks.
     */
    public long[] counts() {
        return IntStream.range(0, counts.length()).mapToLong(counts::get).toArray();
    }

    public double sum() {
        return sum.sum();
    }
}

package io.trireme.apiserver.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.DoubleAdder;

/** Observations counted by size, one child of a Prometheus histogram. Any thread may use it. */
final class Buckets {
    private final double[] bounds;

    /** One more than there are bounds, for what is larger than all. */
    private final AtomicLongArray counts;

    private final DoubleAdder sum = new DoubleAdder();

    /**
     * @param bounds upper bounds, ascending, without the infinite one; not to be changed
     */
    Buckets(double[] bounds) {
        this.bounds = bounds;
        this.counts = new AtomicLongArray(bounds.length + 1);
    }

    void observe(double value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sum.add(value);
    }

    void print(PrometheusText text, String name, List<String> labels, List<String> values) {
        long[] present = new long[counts.length()];
        for (int i = 0; i < present.length; i++) {
            present[i] = counts.get(i);
        }
        text.histogram(name, labels, values, bounds, present, sum.sum());
    }
}

package io.trireme.apiserver.metrics;

import io.trireme.common.metrics.Buckets;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleConsumer;

/** The labelled metrics of one server. */
public final class LabelledMetrics implements MetricSource {
    private final List<Metric> metrics = new CopyOnWriteArrayList<>();

    /** A metric that writes its own samples. */
    private interface Metric {
        void print(PrometheusText text);
    }

    public Counter counter(String name, String help, String... labels) {
        var counter = new Counter(new Family<>(name, help, List.of(labels), LongAdder::new));
        metrics.add(counter::print);
        return counter;
    }

    public Gauge gauge(String name, String help, String... labels) {
        var gauge = new Gauge(new Family<>(name, help, List.of(labels), AtomicLong::new));
        metrics.add(gauge::print);
        return gauge;
    }

    /**
     * @param bounds upper bounds of the buckets, ascending, without the infinite one
     */
    public Histogram histogram(String name, String help, double[] bounds, String... labels) {
        double[] own = bounds.clone();
        var histogram =
                new Histogram(new Family<>(name, help, List.of(labels), () -> new Buckets(own)));
        metrics.add(histogram::print);
        return histogram;
    }

    @Override
    public void print(PrometheusText text) {
        metrics.forEach(metric -> metric.print(text));
    }

    /** A counter, which only increases. */
    public static final class Counter {
        private final Family<LongAdder> family;

        private Counter(Family<LongAdder> family) {
            this.family = family;
        }

        /** Reports 0 under these labels, so that a rate includes the first increment. */
        public void initialize(String... values) {
            family.child(values);
        }

        public void increment(String... values) {
            family.child(values).increment();
        }

        /** The count for fixed labels, for a caller that updates it often. */
        public LongAdder of(String... values) {
            return family.child(values);
        }

        public void add(long count, String... values) {
            family.child(values).add(count);
        }

        private void print(PrometheusText text) {
            text.head(family.name, family.help, "counter");
            family.forEach((values, child) ->
                    text.sample(family.name, family.labels, values, (double) child.sum()));
        }
    }

    /** A gauge, which can increase and decrease. */
    public static final class Gauge {
        private final Family<AtomicLong> family;

        private Gauge(Family<AtomicLong> family) {
            this.family = family;
        }

        public void add(long change, String... values) {
            family.child(values).addAndGet(change);
        }

        /** The value for fixed labels, for a caller that updates it often. */
        public AtomicLong of(String... values) {
            return family.child(values);
        }

        private void print(PrometheusText text) {
            text.head(family.name, family.help, "gauge");
            family.forEach((values, child) ->
                    text.sample(family.name, family.labels, values, (double) child.get()));
        }
    }

    /** Counts observations by size. */
    public static final class Histogram {
        private final Family<Buckets> family;

        private Histogram(Family<Buckets> family) {
            this.family = family;
        }

        /** The observer for fixed labels, for a caller that uses it often. */
        public DoubleConsumer of(String... values) {
            return family.child(values)::observe;
        }

        public void observe(double value, String... values) {
            family.child(values).observe(value);
        }

        private void print(PrometheusText text) {
            text.head(family.name, family.help, "histogram");
            family.forEach(
                    (values, child) -> text.histogram(family.name, family.labels, values, child));
        }
    }
}

package io.trireme.apiserver.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import com.codahale.metrics.UniformSnapshot;

import io.trireme.common.metrics.Buckets;

import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics whose timers and histograms also know the sum of all that they were ever given, which
 * Prometheus' rates need: it may only grow. Dropwizard's own keep samples, and a sum that is
 * estimated from those falls at times, which looks like a restart.
 *
 * <p>A timer whose name ends in {@code _seconds}, before its labels, is one that Kubernetes has
 * too. There it is a histogram, whose buckets can be added up over servers, and so it is here, with
 * the bounds of {@link UpstreamTypes}.
 */
public final class SummingRegistry extends MetricRegistry {
    /** A metric that knows its sum. */
    interface Summed {
        /** In the unit of what it was given; nanoseconds for a timer. */
        long sum();
    }

    @Override
    public Timer timer(String name) {
        int brace = name.indexOf('{');
        String family = brace < 0 ? name : name.substring(0, brace);
        if (family.endsWith("_seconds")) {
            return timer(
                    name, () -> new BucketTimer(new BucketReservoir(UpstreamTypes.bounds(family))));
        }
        return timer(name, () -> new SummedTimer(new SummingReservoir()));
    }

    @Override
    public Histogram histogram(String name) {
        return histogram(name, () -> new SummedHistogram(new SummingReservoir()));
    }

    /** A timer that counts by size and keeps no samples. */
    static final class BucketTimer extends Timer {
        private final BucketReservoir values;

        private BucketTimer(BucketReservoir values) {
            super(values);
            this.values = values;
        }

        Buckets seconds() {
            return values.seconds;
        }
    }

    private static final class BucketReservoir implements Reservoir {
        private final Buckets seconds;

        BucketReservoir(double[] bounds) {
            seconds = new Buckets(bounds);
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public void update(long nanos) {
            seconds.observe(nanos / 1e9);
        }

        @Override
        public Snapshot getSnapshot() {
            return new UniformSnapshot(new long[0]);
        }
    }

    private static final class SummedTimer extends Timer implements Summed {
        private final SummingReservoir values;

        SummedTimer(SummingReservoir values) {
            super(values);
            this.values = values;
        }

        @Override
        public long sum() {
            return values.sum.sum();
        }
    }

    private static final class SummedHistogram extends Histogram implements Summed {
        private final SummingReservoir values;

        SummedHistogram(SummingReservoir values) {
            super(values);
            this.values = values;
        }

        @Override
        public long sum() {
            return values.sum.sum();
        }
    }

    /** Where each value passes, whichever way it was given. */
    private static final class SummingReservoir implements Reservoir {
        private final Reservoir samples = new RotatingReservoir(System::nanoTime);
        private final LongAdder sum = new LongAdder();

        @Override
        public int size() {
            return samples.size();
        }

        @Override
        public void update(long value) {
            sum.add(value);
            samples.update(value);
        }

        @Override
        public Snapshot getSnapshot() {
            return samples.getSnapshot();
        }
    }
}

package io.trireme.apiserver.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.UniformReservoir;
import com.codahale.metrics.WeightedSnapshot;
import com.codahale.metrics.WeightedSnapshot.WeightedSample;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * A uniform sample of the current and the previous two-minute window. Only an update begins a new
 * window. Dropwizard's decaying reservoirs insert into a skip list, which is too slow for the dozen
 * timers that each Raft log entry passes.
 */
final class RotatingReservoir implements Reservoir {
    static final Duration WINDOW = Duration.ofMinutes(2);

    private final LongSupplier nanoTime;
    private Window previous = new Window();
    private Window current = new Window();
    private long beganNanos;

    private static final class Window {
        private final Reservoir samples = new UniformReservoir();
        private long count;

        Stream<WeightedSample> weighted() {
            long[] values = samples.getSnapshot().getValues();
            return Arrays.stream(values)
                    .mapToObj(value -> new WeightedSample(value, (double) count / values.length));
        }
    }

    RotatingReservoir(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.beganNanos = nanoTime.getAsLong();
    }

    @Override
    public synchronized void update(long value) {
        long now = nanoTime.getAsLong();
        if (now - beganNanos >= WINDOW.toNanos()) {
            previous = now - beganNanos < 2 * WINDOW.toNanos() ? current : new Window();
            current = new Window();
            beganNanos = now;
        }
        current.samples.update(value);
        current.count++;
    }

    @Override
    public synchronized int size() {
        return previous.samples.size() + current.samples.size();
    }

    @Override
    public synchronized Snapshot getSnapshot() {
        return new WeightedSnapshot(
                Stream.concat(previous.weighted(), current.weighted()).toList());
    }
}

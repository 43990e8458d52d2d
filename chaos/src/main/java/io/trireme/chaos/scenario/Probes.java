package io.trireme.chaos.scenario;

import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Sample.Status;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** The threads that repeat the probes, one for each measured function. */
final class Probes implements AutoCloseable {
    private final Supplier<Duration> pace;
    private final Measurements measurements;
    private final Map<Measured, Thread> threads = new ConcurrentSkipListMap<>();
    private final Map<Measured, String> lastErrors = new ConcurrentHashMap<>();
    private volatile boolean closed;

    Probes(Measurements measurements, Supplier<Duration> pace) {
        this.pace = pace;
        this.measurements = measurements;
    }

    void start(Measured of, Probe probe) {
        threads.computeIfAbsent(
                of, _ -> Thread.ofVirtual().name("probe-" + of).start(() -> repeat(of, probe)));
    }

    List<Measured> measured() {
        return List.copyOf(threads.keySet());
    }

    /** Why the latest attempt failed; empty if it succeeded. */
    Optional<String> findError(Measured of) {
        return Optional.ofNullable(lastErrors.get(of));
    }

    private void repeat(Measured of, Probe probe) {
        try {
            while (!closed) {
                long start = System.nanoTime();
                Status status = attempt(of, probe);
                if (!closed) {
                    measurements.add(
                            new Measurements.Request(
                                    of, "probe", false, start, System.nanoTime(), status));
                    Thread.sleep(pace.get());
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private Status attempt(Measured of, Probe probe) throws InterruptedException {
        try {
            probe.attempt();
            lastErrors.remove(of);
            return Status.OK;
        } catch (RuntimeException e) {
            lastErrors.put(of, String.valueOf(e.getMessage()));
            return Status.FAILED;
        }
    }

    @Override
    public void close() {
        closed = true;
        threads.values().forEach(Thread::interrupt);
    }
}

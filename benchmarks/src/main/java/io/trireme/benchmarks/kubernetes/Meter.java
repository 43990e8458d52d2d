package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.ContextSwitches;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Measures what the servers, the client and the idle side use during a load. */
final class Meter {
    private static final Duration QUIET_WINDOW = Duration.ofMillis(250);
    private static final int QUIET_WINDOWS_MAX = 240;
    private static final double QUIET_CORES = 0.3;

    private final MeasuredControlPlane measured;
    private final Optional<MeasuredControlPlane> idle;

    /**
     * The outcome of a load.
     *
     * @param value in the row's unit
     * @param operations all that the load caused, also those that {@code value} leaves out
     */
    record Work(double value, long operations) {}

    @FunctionalInterface
    interface Load {
        Work run() throws IOException, InterruptedException, ExecutionException;
    }

    Meter(MeasuredControlPlane measured, Optional<MeasuredControlPlane> idle) {
        this.measured = measured;
        this.idle = idle;
    }

    Sample measure(Load load) throws IOException, InterruptedException, ExecutionException {
        var switchesBefore = ContextSwitches.of(measured.processes());
        Duration servers = measured.cpuTime();
        Duration client = Machine.clientCpuTime();
        Duration other = idleCpuTime();
        long start = System.nanoTime();
        Work work = load.run();
        double nanos = (double) (System.nanoTime() - start);
        servers = measured.cpuTime().minus(servers);
        client = Machine.clientCpuTime().minus(client);
        other = idleCpuTime().minus(other);
        long switches = ContextSwitches.of(measured.processes()).since(switchesBefore);
        var cost =
                new Sample.Cost(
                        servers.toNanos() / 1e6 / work.operations(),
                        (double) switches / work.operations(),
                        client.toNanos() / nanos,
                        other.toNanos() / nanos);
        return new Sample(work.value(), Optional.of(cost));
    }

    /** Compilers and collectors go on after a load, so the other side gets up to 60 s to finish. */
    void awaitIdleSide() throws IOException, InterruptedException {
        for (int i = 0; idle.isPresent() && i < QUIET_WINDOWS_MAX; i++) {
            Duration before = idleCpuTime();
            Thread.sleep(QUIET_WINDOW);
            if (idleCpuTime().minus(before).toNanos() < QUIET_CORES * QUIET_WINDOW.toNanos()) {
                return;
            }
        }
    }

    private Duration idleCpuTime() throws IOException {
        return idle.isPresent() ? idle.get().cpuTime() : Duration.ZERO;
    }
}

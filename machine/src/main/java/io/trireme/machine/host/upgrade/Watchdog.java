package io.trireme.machine.host.upgrade;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The decision that a machine must go back without the cluster: its server commits no write, or as
 * a worker it reaches no server. The time is counted in memory, so a reboot starts it again.
 */
final class Watchdog {
    static final Duration PERIOD = Duration.ofSeconds(2);

    /** A process that is starting gets this many times as long. */
    private static final int START_FACTOR = 4;

    private final Probe probe;
    private final LongSupplier nanos;

    /** The last success, or the start of the first probe that has failed since. */
    private long sinceNanos;

    private boolean failing;
    private boolean proven;

    /** Returns whether the trial's operation is still active, and throws if the machine fails. */
    interface Probe {
        boolean run(Trial trial) throws IOException, InterruptedException;
    }

    /** The result of one probe. */
    sealed interface Result {
        record Working(boolean operationActive) implements Result {}

        record Failing(String reason) implements Result {}

        record Expired(String reason) implements Result {}
    }

    Watchdog(Probe probe, LongSupplier nanos) {
        this.probe = probe;
        this.nanos = nanos;
        reset(false);
    }

    /** Starts counting again, from a process that is healthy or from one that is about to start. */
    void reset(boolean healthy) {
        sinceNanos = nanos.getAsLong();
        failing = false;
        proven = healthy;
    }

    /** Whether the last success is so recent that another probe would say nothing new. */
    boolean isFresh() {
        return proven && !failing && nanos.getAsLong() - sinceNanos < PERIOD.toNanos();
    }

    /**
     * @param restarting whether a success may still be the previous process's
     */
    Result check(Trial trial, boolean restarting) throws InterruptedException {
        long began = nanos.getAsLong();
        try {
            boolean active = probe.run(trial);
            reset(!restarting);
            return new Result.Working(active);
        } catch (IOException e) {
            sinceNanos = failing ? sinceNanos : began;
            failing = true;
            long limit = trial.rollbackSeconds() * (proven && !restarting ? 1 : START_FACTOR);
            return Duration.ofNanos(nanos.getAsLong() - sinceNanos).toSeconds() < limit
                    ? new Result.Failing(String.valueOf(e.getMessage()))
                    : new Result.Expired("for %d s (%s)".formatted(limit, e.getMessage()));
        }
    }
}

package io.trireme.scheduler.plugins.dynamicresources;

import java.util.function.LongSupplier;

/**
 * The work that one scheduling attempt may spend on devices, in steps: units of CEL cost, and
 * comparisons of devices. Each node adds a little, and may use half of the rest, so that one hard
 * node does not hide the others.
 */
final class SearchBudget {
    private static final long PER_NODE = 500;
    private static final long CHEAP = 20_000;
    private static final long COSTLY = 4_000_000;

    /** The search on this node has used its share. */
    static final class ExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ExhaustedException() {
            super(null, null, false, false);
        }
    }

    /** Limits costly attempts, however many there are, to a fifth of the thread's time. */
    static final class Throttle {
        private static final int TIME_FACTOR = 5;

        /** The unused time that is saved up: enough for 0.2 s of searching. */
        private static final long CREDIT_NANOS = 1_000_000_000;

        private final LongSupplier nanoTime;
        private long opensAtNanos;

        Throttle(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
            opensAtNanos = nanoTime.getAsLong() - CREDIT_NANOS;
        }
    }

    private final Throttle throttle;
    private final long startNanos;
    private final long creditNanos;
    private final boolean throttled;
    private long remaining;

    /** The part of {@link #remaining} that is kept for later nodes. */
    private long kept;

    SearchBudget(Throttle throttle) {
        this.throttle = throttle;
        startNanos = throttle.nanoTime.getAsLong();
        creditNanos = Math.min(startNanos - throttle.opensAtNanos, Throttle.CREDIT_NANOS);
        throttled = creditNanos < 0;
        remaining = throttled ? CHEAP : COSTLY;
    }

    /** Whether a later attempt may get more. */
    boolean isThrottled() {
        return throttled;
    }

    void beginNode() {
        kept = remaining / 2;
        remaining += PER_NODE;
    }

    void endNode() {
        if (!throttled && remaining < COSTLY - CHEAP) {
            throttle.opensAtNanos =
                    startNanos
                            - creditNanos
                            + Throttle.TIME_FACTOR * (throttle.nanoTime.getAsLong() - startNanos);
        }
    }

    long available() {
        return remaining - kept;
    }

    void charge(long steps) {
        if (steps >= available()) {
            remaining = kept;
            throw new ExhaustedException();
        }
        remaining -= steps;
    }
}

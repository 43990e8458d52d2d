package io.trireme.serving.http;

import java.time.Duration;

/**
 * A limit on waiting that counts only time in which this process ran. It may stand still (a stop
 * signal, a long collection, a machine with too much to do), and whoever waited for it meanwhile
 * must not be cut off for that. So a limit is waited for in steps, and however late a step's end is
 * noticed, it counts no longer than it was to last.
 *
 * <p>Used by one thread, or under its user's lock.
 */
final class PauseAwareTimeout {
    /** A process that stands still once uses up a tenth. */
    private static final int STEPS = 10;

    private final long stepNanos;
    private int stepsLeft = STEPS;

    PauseAwareTimeout(Duration limit) {
        this.stepNanos = Math.max(1, limit.toNanos() / STEPS);
    }

    /** How long to wait next. */
    long stepNanos() {
        return stepNanos;
    }

    /** A step was waited for; returns whether that was the last one. */
    boolean isOverAfterStep() {
        stepsLeft--;
        return stepsLeft <= 0;
    }

    /** There was progress: the limit begins anew. */
    void renew() {
        stepsLeft = STEPS;
    }
}

package io.trireme.election;

import java.time.Duration;

/**
 * How long to wait for an answer, and until the next call when there was none. A call that was
 * under way to a server that died may hang while the next one is answered at once, so the first
 * waits are short; they double with each failure in a row, since all calls may be slow.
 */
final class RequestBackoff {
    /** Keeps the doubled times from overflowing; all are at their longest before. */
    private static final int DOUBLINGS_MAX = 10;

    private final long retryPeriodNanos;
    private final long answerNanosMax;
    private int failures;

    /**
     * @param retryPeriod the longest pause; the first answer gets half of it
     * @param answerMax the longest wait for an answer
     */
    RequestBackoff(Duration retryPeriod, Duration answerMax) {
        this.retryPeriodNanos = retryPeriod.toNanos();
        this.answerNanosMax = answerMax.toNanos();
    }

    long answerNanos() {
        return Math.min(doubled(retryPeriodNanos / 2), answerNanosMax);
    }

    long pauseNanos() {
        return Math.min(doubled(retryPeriodNanos / 10), retryPeriodNanos);
    }

    private long doubled(long first) {
        return first << Math.min(failures, DOUBLINGS_MAX);
    }

    /** There was no answer. */
    void lose() {
        failures++;
    }

    /** There was one. */
    void restore() {
        failures = 0;
    }
}

package io.trireme.client.queue;

import java.time.Duration;

/**
 * The retry policy for failed keys: exponential backoff per key, and a rate limit shared by all
 * keys. When many keys fail at once, as in an outage, the rate limit could delay a later key for
 * minutes after a single failure. So that delay has a maximum. A key's backoff never exceeds the
 * time for which it has been failing by more than {@code backoffMin}.
 *
 * @param backoffMin the delay after a key's first failure
 * @param backoffMax the maximum backoff of a key
 * @param perSecond the sustained rate of retries of all keys
 * @param burst the number of retries allowed at once
 * @param rateWaitMax the maximum delay that the rate limit adds
 */
public record RetryPolicy(
        Duration backoffMin,
        Duration backoffMax,
        double perSecond,
        int burst,
        Duration rateWaitMax) {
    /** The defaults of client-go's controllers, plus a maximum delay for the rate limit. */
    public static final RetryPolicy DEFAULT =
            new RetryPolicy(
                    Duration.ofMillis(5),
                    Duration.ofSeconds(1000),
                    10,
                    100,
                    Duration.ofSeconds(30));

    /** A constant delay after each failure, however many keys fail. */
    public static RetryPolicy every(Duration period) {
        return new RetryPolicy(period, period, DEFAULT.perSecond(), DEFAULT.burst(), Duration.ZERO);
    }

    public RetryPolicy {
        if (!backoffMin.isPositive() || backoffMax.compareTo(backoffMin) < 0) {
            throw new IllegalArgumentException("back-off " + backoffMin + " to " + backoffMax);
        }
        if (!(perSecond > 0) || burst < 1 || rateWaitMax.isNegative()) {
            throw new IllegalArgumentException(
                    "rate " + perSecond + ", burst " + burst + ", wait " + rateWaitMax);
        }
    }

    /**
     * Returns the delay after {@code failures} earlier failures of the same key.
     *
     * @param failures 0 for the first failure
     */
    Duration backoff(int failures) {
        // 2^62 ns is longer than any sensible maximum; beyond it the shift would overflow.
        long min = backoffMin.toNanos();
        if (failures >= Long.numberOfLeadingZeros(min) - 1) {
            return backoffMax;
        }
        var wait = Duration.ofNanos(min << failures);
        return wait.compareTo(backoffMax) < 0 ? wait : backoffMax;
    }
}

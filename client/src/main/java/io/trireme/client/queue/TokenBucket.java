package io.trireme.client.queue;

import java.time.Duration;

/**
 * A token bucket rate limiter that allows bursts and reservations. Times are nanoseconds of one
 * monotonic clock. Not thread-safe.
 */
public final class TokenBucket {
    private final long nanosPerToken;
    private final long capacityNanos;

    /** When the bucket would be full; each reservation moves it on by one token's time. */
    private long fullAt;

    public TokenBucket(double perSecond, int burst, long now) {
        if (!(perSecond > 0) || burst < 1) {
            throw new IllegalArgumentException("rate " + perSecond + ", burst " + burst);
        }
        this.nanosPerToken = Math.max(1, Math.round(1e9 / perSecond));
        this.capacityNanos = Math.multiplyExact(nanosPerToken, burst);
        this.fullAt = now;
    }

    /**
     * Reserves one token and returns the delay until it is available. If reservations exceed {@code
     * waitMax}, the rate is not enforced: every further caller waits {@code waitMax}.
     */
    public Duration reserve(long now, Duration waitMax) {
        long next = (fullAt - now > 0 ? fullAt : now) + nanosPerToken;
        long latest = now + capacityNanos + waitMax.toNanos();
        fullAt = next - latest < 0 ? next : latest;
        return Duration.ofNanos(Math.max(0, fullAt - now - capacityNanos));
    }

    /** Takes a token if one is available. */
    public boolean tryTake(long now) {
        long next = (fullAt - now > 0 ? fullAt : now) + nanosPerToken;
        if (next - now > capacityNanos) {
            return false;
        }
        fullAt = next;
        return true;
    }
}

package io.trireme.common.overload;

import java.util.concurrent.TimeUnit;

/**
 * The {@code Retry-After} of one flow's rejections. As in Kubernetes, it doubles while many
 * requests are rejected, and falls when few are. Thread-safe; times are monotonic nanoseconds.
 */
public final class RetryAfter {
    private static final int SECONDS_MAX = 32;
    private static final int MANY_PER_SECOND = 3;

    private int seconds = 1;
    private long sinceNanos;
    private long rejected;

    public RetryAfter(long now) {
        this.sinceNanos = now;
    }

    /** Counts a rejection, and returns its seconds. They change once they have passed. */
    public synchronized int next(long now) {
        long elapsed = TimeUnit.NANOSECONDS.toSeconds(now - sinceNanos);
        if (elapsed >= seconds) {
            // Clients that obey return after one period, so a longer pause shows that they are
            // done.
            boolean lasts = rejected > MANY_PER_SECOND * elapsed && elapsed < 2L * seconds;
            seconds =
                    Math.clamp(
                            lasts ? 2L * seconds : elapsed < 2L * seconds ? seconds / 2 : 1,
                            1,
                            SECONDS_MAX);
            sinceNanos = now;
            rejected = 0;
        }
        rejected++;
        return seconds;
    }
}

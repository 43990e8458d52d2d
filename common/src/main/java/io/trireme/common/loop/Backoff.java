package io.trireme.common.loop;

import java.time.Duration;

/** Exponential backoff between a minimum and a maximum delay. Not thread-safe. */
public final class Backoff {
    private final Duration min;
    private final Duration max;
    private Duration pause;

    public Backoff(Duration min, Duration max) {
        if (!min.isPositive() || max.compareTo(min) < 0) {
            throw new IllegalArgumentException("pauses from " + min + " to " + max);
        }
        this.min = min;
        this.max = max;
        this.pause = min;
    }

    /** Returns the next delay, and doubles the following one. */
    public Duration next() {
        Duration now = pause;
        Duration doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(max) < 0 ? doubled : max;
        return now;
    }

    /** Resets the delay to the minimum, after a success. */
    public void reset() {
        pause = min;
    }
}

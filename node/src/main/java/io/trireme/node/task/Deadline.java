package io.trireme.node.task;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/** A point in time on the monotonic clock. */
public record Deadline(long nanos) {
    public static Deadline in(Duration duration) {
        return new Deadline(System.nanoTime() + duration.toNanos());
    }

    public static Deadline now() {
        return in(Duration.ZERO);
    }

    /**
     * A past moment of the wall clock. Later steps of that clock do not move it, and a moment in
     * the future counts as now.
     */
    public static Deadline of(Instant past, InstantSource clock) {
        long seconds = Duration.between(past, clock.instant()).toSeconds();
        if (seconds < 0 || seconds > Integer.MAX_VALUE) {
            return now();
        }
        return in(Duration.between(clock.instant(), past));
    }

    /** Negative once it has passed. */
    public Duration left() {
        return Duration.ofNanos(nanos - System.nanoTime());
    }

    public Duration elapsed() {
        return left().negated();
    }

    public boolean passed() {
        return !left().isPositive();
    }

    /** Sleeps for a pause, but not past the deadline. */
    public void sleep(Duration pause) throws InterruptedException {
        Duration left = left();
        Thread.sleep(pause.compareTo(left) < 0 ? pause : left);
    }
}

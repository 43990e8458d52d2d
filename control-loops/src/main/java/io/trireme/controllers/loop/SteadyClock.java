package io.trireme.controllers.loop;

import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that starts at the wall clock's time and then follows the monotonic clock, so that a step
 * of the wall clock does not move it. Its times are for measuring durations, never for objects.
 */
final class SteadyClock implements InstantSource {
    private final Instant start;
    private final long startNanos = System.nanoTime();

    SteadyClock(InstantSource wall) {
        this.start = wall.instant();
    }

    @Override
    public Instant instant() {
        return start.plusNanos(System.nanoTime() - startNanos);
    }
}

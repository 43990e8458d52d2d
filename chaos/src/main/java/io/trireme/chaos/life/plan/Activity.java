package io.trireme.chaos.life.plan;

import java.time.Duration;

/** The time in which a step really had its effect, counted from the start of the life. */
public record Activity(StepType type, Duration from, Duration until) {
    boolean overlaps(Activity other) {
        return from.compareTo(other.until) < 0 && other.from.compareTo(until) < 0;
    }
}

package io.trireme.controllers.workload;

import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

/**
 * The time of one reconcile. Plans write {@link #wall} into objects, and measure every duration
 * between {@link #now} and the result of {@link #steady}, which a step of the wall clock does not
 * move.
 *
 * @param wall the present time of the wall clock
 * @param now the present time of the steady clock
 * @param toSteady the mapping behind {@link #steady}
 */
public record ReconcileTime(Instant wall, Instant now, UnaryOperator<Instant> toSteady) {
    /** A moment of a wall clock that has never stepped. */
    public static ReconcileTime at(Instant now) {
        return new ReconcileTime(now, now, UnaryOperator.identity());
    }

    /** The steady clock's time of a timestamp in an object. */
    public Instant steady(Instant stored) {
        return toSteady.apply(stored);
    }

    /** The rest of a period that began at a timestamp; not positive once it is over. */
    public Duration remaining(Instant stored, Duration period) {
        return Duration.between(now, steady(stored).plus(period));
    }
}

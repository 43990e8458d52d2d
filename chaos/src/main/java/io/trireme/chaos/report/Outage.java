package io.trireme.chaos.report;

import java.time.Duration;

/**
 * The longest time for which a function did not work during a fault.
 *
 * @param recovered false if it had not returned when the measurement ended, so that the length is a
 *     lower bound
 */
public record Outage(Duration length, boolean recovered) {
    public static Outage of(Duration length) {
        return new Outage(length, true);
    }
}

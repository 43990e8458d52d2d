package io.trireme.controllers.namespace;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The resources that a pass over a namespace could not empty.
 *
 * @param since when they came to be just these
 * @param complete whether there can be no others: the pass began so late that nobody makes new
 *     objects any more
 */
record Remainder(Set<String> resources, Instant since, boolean complete) {
    private static final Duration PAUSE_MIN = Duration.ofMillis(500);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(15);

    Remainder {
        resources = Set.copyOf(resources);
    }

    /**
     * What a pass left.
     *
     * @param before what the last one left; empty for the first
     */
    static Remainder of(Sweep sweep, Optional<Remainder> before, Instant began, boolean complete) {
        Set<String> resources = sweep.stubborn();
        Instant since =
                before.filter(last -> last.resources().equals(resources))
                        .map(Remainder::since)
                        .orElse(began);
        return new Remainder(resources, since, complete);
    }

    /**
     * How long to wait before the next pass: longer the longer the same resources hold out. The end
     * of the last pod is told, and is not waited for.
     */
    Duration pause(Instant now) {
        return pauseAfter(Duration.between(since, now));
    }

    static Duration pauseAfter(Duration unchanged) {
        Duration quarter = unchanged.dividedBy(4);
        if (quarter.compareTo(PAUSE_MIN) < 0) {
            return PAUSE_MIN;
        }
        return quarter.compareTo(PAUSE_MAX) > 0 ? PAUSE_MAX : quarter;
    }
}

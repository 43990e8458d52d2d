package io.trireme.api.pod;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Times as objects carry them: RFC 3339 in UTC, cut to the second. */
public final class Timestamps {
    /** Longer than any distance between two times of RFC 3339, and safe to add to an Instant. */
    private static final long SECONDS_MAX = Duration.ofDays(10_000 * 366L).toSeconds();

    private Timestamps() {}

    /** An int64 field of seconds as a duration that can be added to any time without overflow. */
    public static Duration seconds(long seconds) {
        return Duration.ofSeconds(Math.clamp(seconds, -SECONDS_MAX, SECONDS_MAX));
    }

    /** The time as metadata and conditions carry it. */
    public static String format(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** The parsed time, empty when absent. The API server refuses malformed times. */
    public static Optional<Instant> parse(String time) {
        return time == null || time.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(time));
    }
}

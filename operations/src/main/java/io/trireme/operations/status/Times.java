package io.trireme.operations.status;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;

/** Times of the API as text, and ages as kubectl writes them. */
final class Times {
    private Times() {}

    static Optional<Instant> parse(String time) {
        try {
            return Optional.of(Instant.parse(time));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** For a JSON field, where unknown is null. */
    static Double seconds(Optional<Duration> age) {
        return age.map(known -> (double) known.toMillis() / 1e3).orElse(null);
    }

    static String text(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", (double) duration.toMillis() / 1e3);
    }

    static String age(Instant since, Instant now) {
        return age(Duration.between(since, now));
    }

    static String age(Duration duration) {
        long seconds = Math.max(0, duration.toSeconds());
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 7_200) {
            return seconds / 60 + "m";
        }
        return seconds < 172_800 ? seconds / 3_600 + "h" : seconds / 86_400 + "d";
    }
}

package io.trireme.protection.archive;

import io.trireme.config.ConfigException;
import io.trireme.config.Values;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The moment that a restore is asked to go back to. */
public sealed interface RestoreTarget {
    /** The newest change in the archive. */
    record Latest() implements RestoreTarget {}

    record AtRevision(long revision) implements RestoreTarget {}

    record AtTime(Instant time) implements RestoreTarget {
        private static final Pattern AGO = Pattern.compile("(?i)(.+?)\\s*ago");
        private static final Pattern WORDS =
                Pattern.compile("(?i)(\\d{1,6})\\s*(d|days?|hours?|min|minutes?|seconds?)");

        /**
         * Reads a time in RFC 3339, a local time with or without a date, or one like {@code 10m
         * ago}.
         *
         * @throws ConfigException if it is none of these, or a clock change makes it unclear
         */
        public static AtTime parse(String text, Instant now, ZoneId zone) {
            String time = text.strip();
            Matcher ago = AGO.matcher(time);
            try {
                if (ago.matches()) {
                    return new AtTime(
                            now.minus(
                                    findDuration(ago.group(1)).orElseThrow(() -> notATime(text))));
                }
                String iso =
                        time.replaceFirst("\\s+", "T")
                                .replaceAll("\\s", "")
                                .toUpperCase(Locale.ROOT);
                if (iso.matches(".*T.*(Z|[+-]\\d\\d:\\d\\d)")) {
                    return new AtTime(OffsetDateTime.parse(iso).toInstant());
                }
                LocalDateTime local =
                        iso.contains("T")
                                ? LocalDateTime.parse(iso)
                                : LocalTime.parse(iso).atDate(now.atZone(zone).toLocalDate());
                if (zone.getRules().getValidOffsets(local).size() != 1) {
                    throw new ConfigException(
                            "the clocks of %s change at %s; add an offset such as +01:00"
                                    .formatted(zone, local));
                }
                return new AtTime(local.atZone(zone).toInstant());
            } catch (DateTimeException | ArithmeticException _) {
                throw notATime(text);
            }
        }

        private static Optional<Duration> findDuration(String text) {
            Matcher words = WORDS.matcher(text);
            if (!words.matches()) {
                return Values.findDuration(text);
            }
            long count = Long.parseLong(words.group(1));
            return Optional.of(
                    switch (Character.toLowerCase(words.group(2).charAt(0))) {
                        case 'd' -> Duration.ofDays(count);
                        case 'h' -> Duration.ofHours(count);
                        case 'm' -> Duration.ofMinutes(count);
                        default -> Duration.ofSeconds(count);
                    });
        }

        private static ConfigException notATime(String text) {
            return new ConfigException(
                    "\"%s\" is not a time; write it like 2026-03-01T14:30:00Z, \"2026-03-01 14:30\", 14:30 or \"10m ago\""
                            .formatted(text));
        }
    }
}

package io.trireme.protection.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The times of one archive's rehearsals: at an interval, after each change of keys or settings, and
 * again after a failure. It continues across restarts. One thread changes it.
 */
final class RehearsalSchedule {
    /** Also the pause after the server's start, unless the interval is shorter. */
    private static final Duration PAUSE_MAX = Duration.ofMinutes(30);

    /** Lets the steps of a rotation pass, and is doubled after each attempt that fails. */
    private static final Duration PAUSE_MIN = Duration.ofSeconds(30);

    private final InstantSource clock;
    private final Duration interval;

    /** Its modification time is the last success, and its content the digest of the keys then. */
    private final Path mark;

    private Optional<String> keysSeen = Optional.empty();
    private boolean owed;
    private Instant pausedAt;
    private Duration pause = PAUSE_MAX;
    private volatile Optional<Instant> last = Optional.empty();

    RehearsalSchedule(InstantSource clock, Duration interval, Path mark) {
        this.clock = clock;
        this.interval = interval;
        this.mark = mark;
        this.pausedAt = clock.instant();
    }

    Optional<Instant> findLast() {
        return last;
    }

    /**
     * @param keys the digest of the sealed keys and settings
     */
    boolean isDue(String keys) throws IOException {
        if (keysSeen.isEmpty()) {
            keysSeen = Optional.of(load(keys));
        }
        if (!keysSeen.get().equals(keys)) {
            keysSeen = Optional.of(keys);
            oweAfter(PAUSE_MIN);
        }
        return interval.isPositive()
                && hasPassed(pausedAt, Collections.min(List.of(pause, interval)))
                && (owed || last.map(time -> hasPassed(time, interval)).orElse(true));
    }

    /** Returns the keys of the last success, or else those with which the archive began. */
    private String load(String present) throws IOException {
        if (Files.exists(mark)) {
            last = Optional.of(Files.getLastModifiedTime(mark).toInstant());
            return Files.readString(mark, ISO_8859_1);
        }
        Path first = mark.resolveSibling("first-keys");
        if (Files.notExists(first)) {
            Files.writeString(first, present);
        }
        return Files.readString(first, ISO_8859_1);
    }

    /** A start in the future comes from a wrong clock, and must not put a rehearsal off. */
    private boolean hasPassed(Instant start, Duration length) {
        Instant now = clock.instant();
        return ClockJump.isBack(start, now) || now.isAfter(start.plus(length));
    }

    /** Notes an attempt, which is repeated unless it succeeds. */
    void begin() {
        oweAfter(Collections.min(List.of((owed ? pause : PAUSE_MIN).multipliedBy(2), PAUSE_MAX)));
    }

    private void oweAfter(Duration length) {
        owed = true;
        pause = length;
        pausedAt = clock.instant();
    }

    void succeed() throws IOException {
        Instant now = clock.instant();
        Files.setLastModifiedTime(
                Files.writeString(mark, keysSeen.orElseThrow()), FileTime.from(now));
        last = Optional.of(now);
        owed = false;
    }
}

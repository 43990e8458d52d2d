package io.trireme.protection.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A discontinuity in an archive's times, after a revision. A jump back is a step of the clock. A
 * jump forward is a step or a time without a running server, which look the same.
 */
record ClockJump(long after, Instant from, Instant to) {
    /** Clocks may differ by this much. After a smaller step back, the archive's time waits. */
    static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** Four times the pause between an idle archive's blocks. */
    static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    static boolean isBack(Instant from, Instant to) {
        return to.plus(TOLERANCE).isBefore(from);
    }

    static boolean isJump(Instant from, Instant to) {
        return isBack(from, to) || to.isAfter(from.plus(SILENCE_MAX));
    }

    /** The jump between a file and the next time, if there is one. */
    static Optional<ClockJump> find(ArchiveFile end, Instant next) {
        // A full backup takes a while, so its time can be later than the changes that follow it.
        Instant adjusted =
                end.isSegment() || next.isAfter(end.time()) ? next : next.plus(SILENCE_MAX);
        return isJump(end.time(), adjusted)
                ? Optional.of(new ClockJump(end.last(), end.time(), next))
                : Optional.empty();
    }

    static ClockJump of(ArchiveFile marker) {
        return new ClockJump(
                marker.after(),
                Instant.ofEpochMilli(HexFormat.fromHexDigitsToLong(marker.label())),
                marker.time());
    }

    ArchiveFile marker() {
        return new ArchiveFile(
                ArchiveFile.Kind.JUMP, after, after, to, 0, Long.toHexString(from.toEpochMilli()));
    }

    /** Negative for a jump back. */
    Duration length() {
        return Duration.between(from, to);
    }
}

package io.trireme.protection.archive;

import io.trireme.config.ConfigException;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The meaning of an archive's times, given its {@link ClockJump}s; pure. It never asks a clock. */
final class ArchiveTimes {
    /** A step and its correction differ by the time that two restarts take. */
    private static final Duration RESTARTS = Duration.ofMinutes(10);

    /**
     * The revisions between two jumps.
     *
     * @param doubtful whether the clock seems to have been wrong
     */
    record Period(long after, long last, Instant from, Instant until, boolean doubtful) {
        boolean contains(Instant time) {
            return !time.isBefore(from) && !time.isAfter(until);
        }

        /** Selects the files that end no later than a time of this period. */
        Predicate<ArchiveFile> upTo(Instant time) {
            return file ->
                    file.last() <= after || (file.last() <= last && !file.time().isAfter(time));
        }
    }

    private final Instant first;
    private final Instant last;
    private final List<ClockJump> jumps;

    ArchiveTimes(Catalog catalog) {
        Optional<ArchiveFile> end = catalog.findEnd();
        this.first =
                catalog.all(ArchiveFile.Kind.FULL).stream()
                        .findFirst()
                        .map(ArchiveFile::time)
                        .orElse(Instant.EPOCH);
        this.last = end.map(ArchiveFile::time).orElse(Instant.EPOCH);
        long endRevision = end.map(ArchiveFile::last).orElse(0L);
        this.jumps =
                catalog.all(ArchiveFile.Kind.JUMP).stream()
                        .filter(marker -> marker.after() < endRevision)
                        .map(ClockJump::of)
                        .toList();
    }

    List<ClockJump> jumps() {
        return jumps;
    }

    /** Selects the files after which the archive has run for so long. Jumps add nothing to that. */
    Predicate<ArchiveFile> olderThan(Duration limit) {
        return file -> age(file.last(), file.time()).compareTo(limit) >= 0;
    }

    private Duration age(long revision, Instant time) {
        return jumps.stream()
                .filter(jump -> jump.after() >= revision)
                .map(ClockJump::length)
                .reduce(Duration.between(time, last), Duration::minus);
    }

    /** The last step back of the clock since a revision. */
    Optional<ClockJump> findStepBack(long revision) {
        return jumps.reversed().stream()
                .filter(jump -> jump.after() >= revision && jump.length().isNegative())
                .findFirst();
    }

    /** The warning of a recent step back. */
    Optional<String> findWarning(String server) {
        return findStepBack(0)
                .filter(jump -> age(jump.after(), jump.from()).compareTo(ArchiveStatus.RECENT) < 0)
                .map(jump ->
                        "the clock of %s went back from %s to %s. Check that it is right now; a restore to a time that is in doubt needs --to-revision"
                                .formatted(
                                        server,
                                        jump.from().truncatedTo(ChronoUnit.SECONDS),
                                        jump.to().truncatedTo(ChronoUnit.SECONDS)));
    }

    /** Oldest first, and at least one. */
    List<Period> periods() {
        BitSet doubtful = doubtful();
        var periods = new ArrayList<Period>();
        long after = 0;
        Instant from = first;
        for (ClockJump jump : jumps) {
            periods.add(
                    new Period(
                            after, jump.after(), from, jump.from(), doubtful.get(periods.size())));
            after = jump.after();
            from = jump.to();
        }
        periods.add(new Period(after, Long.MAX_VALUE, from, last, false));
        return periods;
    }

    /**
     * The periods that have a time; for a time beyond the archive, the period at that end.
     *
     * @throws ConfigException if the archive's times jump over it
     */
    List<Period> periodsAt(Instant time) {
        List<Period> all = periods();
        List<Period> found = all.stream().filter(period -> period.contains(time)).toList();
        if (!found.isEmpty()) {
            return found;
        }
        if (time.isAfter(last) || time.isBefore(first)) {
            return List.of(time.isAfter(last) ? all.getLast() : all.getFirst());
        }
        throw skipped(
                time,
                jumps.stream()
                        .filter(jump -> jump.from().isBefore(time) && jump.to().isAfter(time))
                        .findFirst()
                        .orElseThrow());
    }

    static ConfigException skipped(Instant time, ClockJump jump) {
        return new ConfigException(
                "%s cannot be restored: the archive's times jump from %s to %s, because the server was down or its clock was wrong. The nearest point that can is %s: --to-revision %d"
                        .formatted(time, jump.from(), jump.to(), jump.from(), jump.after()));
    }

    /**
     * The numbers of the doubtful periods. A large step back either corrects an earlier jump
     * forward, or a later one corrects it. If there is neither, the newest clock is trusted.
     */
    private BitSet doubtful() {
        var doubtful = new BitSet();
        var paired = new BitSet();
        for (int back = 0; back < jumps.size(); back++) {
            Duration step = jumps.get(back).length().negated();
            if (step.compareTo(ClockJump.SILENCE_MAX) <= 0) {
                continue;
            }
            int earlier = findForward(back, -1, paired);
            int later = findForward(back, 1, paired);
            boolean explained = earlier >= 0 && matches(earlier, step);
            boolean corrected = later >= 0 && matches(later, step);
            if (earlier >= 0 || !corrected) {
                doubtful.set(earlier + 1, back + 1);
            }
            if (explained) {
                paired.set(earlier);
            } else if (corrected || (later >= 0 && earlier < 0)) {
                doubtful.set(back + 1, later + 1);
                paired.set(later);
            }
        }
        return doubtful;
    }

    private boolean matches(int forward, Duration step) {
        return jumps.get(forward).length().compareTo(step.plus(RESTARTS)) <= 0;
    }

    /** The jump in one direction whose length is closest to a step back, and no less; or -1. */
    private int findForward(int back, int direction, BitSet paired) {
        Duration least = jumps.get(back).length().negated().minus(ClockJump.TOLERANCE);
        return IntStream.iterate(
                        back + direction, i -> i >= 0 && i < jumps.size(), i -> i + direction)
                .filter(i -> !paired.get(i) && jumps.get(i).length().compareTo(least) >= 0)
                .boxed()
                .min(
                        Comparator.comparingLong(
                                i -> jumps.get(i).length().minus(least).dividedBy(RESTARTS)))
                .orElse(-1);
    }
}

package io.trireme.controllers.cronjob;

import io.trireme.api.kinds.job.CronSchedule;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The time at which a CronJob has to start a Job now. Of several missed ones only the last counts.
 *
 * @param time empty when none is due
 * @param manyMissed whether more than {@value #MISSED_MAX} were missed, which points to a clock
 *     that is wrong or a CronJob that slept for long
 * @param next the first time that is still to come; empty if none ever does
 */
record DueStart(Optional<Instant> time, boolean manyMissed, Optional<Instant> next) {
    private static final int MISSED_MAX = 100;

    /** Long ago, zones had offsets with seconds, in which a schedule does not advance. */
    private static final Duration COUNTED_MAX = Duration.ofDays(40 * 365);

    /**
     * @param since what came until then is done; {@code @every} counts its times from there
     * @param tooLate what came until then starts no more, and is not counted as missed
     */
    static DueStart of(CronSchedule schedule, Instant since, Instant tooLate, Instant now) {
        Optional<Instant> last = schedule.last(since, now);
        return new DueStart(
                last.filter(tooLate::isBefore),
                manyMissed(
                        schedule,
                        Collections.max(List.of(since, tooLate, now.minus(COUNTED_MAX))),
                        now),
                schedule.next(last.orElse(since)));
    }

    /** Reckoned by the first pause, so that years of missed minutes are not gone through. */
    private static boolean manyMissed(CronSchedule schedule, Instant since, Instant now) {
        Optional<Instant> first = schedule.next(since).filter(at -> !at.isAfter(now));
        Optional<Instant> second = first.flatMap(schedule::next);
        return second.isPresent()
                && Duration.between(first.get(), now)
                                .dividedBy(Duration.between(first.get(), second.get()))
                        >= MISSED_MAX;
    }
}

package io.trireme.api.kinds.job;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;
import java.util.function.Function;

/**
 * When a CronJob starts its Jobs: five fields as cron has them, a descriptor such as {@code
 * @daily}, or {@code @every} and a duration. It reads and counts as the library does that Kubernetes
 * uses (robfig/cron v3), whose words its refusals carry; a library of another dialect would start
 * Jobs at other times than the API server has accepted.
 *
 * <p>A time that a change to summer time leaves out has no start; one that comes twice has two,
 * unless the schedule is for a fixed time. That exception is Debian cron's; robfig's has none.
 */
public final class CronSchedule {
    /** Times that a zone leaves out every year would be looked for without end. */
    private static final Duration SEARCHED = Duration.ofDays(10 * 366L);

    private final CronParser.Parsed parsed;
    private final ZoneId zone;

    private CronSchedule(CronParser.Parsed parsed, ZoneId zone) {
        this.parsed = parsed;
        this.zone = zone;
    }

    /** What is wrong with a schedule; empty if nothing. */
    public static Optional<String> findProblem(String schedule) {
        try {
            var _ = CronParser.parse(schedule);
            return Optional.empty();
        } catch (CronParser.RefusedException refused) {
            return Optional.of(refused.getMessage());
        }
    }

    /**
     * @param zone whose clock counts, unless the schedule itself names one
     * @throws IllegalArgumentException when {@link #findProblem} finds one
     */
    public static CronSchedule of(String schedule, ZoneId zone) {
        try {
            var parsed = CronParser.parse(schedule);
            return new CronSchedule(parsed, parsed.zone().orElse(zone));
        } catch (CronParser.RefusedException refused) {
            throw new IllegalArgumentException(refused.getMessage(), refused);
        }
    }

    public ZoneId zone() {
        return zone;
    }

    /** The first start after a time; empty if there is none in the next years. */
    public Optional<Instant> next(Instant after) {
        return switch (parsed.times()) {
            case CronParser.Every(Duration pause) ->
                    Optional.of(after.truncatedTo(ChronoUnit.SECONDS).plus(pause));
            case CronParser.Fields(CronFields fields) ->
                    firstStart(fields, next(fields, after), start -> next(fields, start));
        };
    }

    /** The last start after {@code after} and not after {@code until}. */
    public Optional<Instant> last(Instant after, Instant until) {
        return switch (parsed.times()) {
            case CronParser.Every(Duration pause) -> {
                Instant first = after.truncatedTo(ChronoUnit.SECONDS);
                long pauses = Duration.between(first, until).dividedBy(pause);
                yield pauses < 1
                        ? Optional.empty()
                        : Optional.of(first.plus(pause.multipliedBy(pauses)));
            }
            case CronParser.Fields(CronFields fields) ->
                    firstStart(
                                    fields,
                                    last(fields, until),
                                    start -> last(fields, start.minusSeconds(60)))
                            .filter(after::isBefore);
        };
    }

    /** The first of a series of matches that does not repeat a fixed time. */
    private Optional<Instant> firstStart(
            CronFields fields, Optional<Instant> match, Function<Instant, Optional<Instant>> step) {
        while (fields.fixedTime() && match.filter(this::isRepeated).isPresent()) {
            match = match.flatMap(step);
        }
        return match;
    }

    private boolean isRepeated(Instant time) {
        return time.atZone(zone).withEarlierOffsetAtOverlap().toInstant().isBefore(time);
    }

    /** Between two changes of its offset a zone's clock is an ordinary one. */
    private Optional<Instant> next(CronFields fields, Instant after) {
        Instant first = after.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
        Instant end = first.plus(SEARCHED);
        for (Instant from = first; from.isBefore(end); ) {
            ZoneOffset offset = zone.getRules().getOffset(from);
            ZoneOffsetTransition change = zone.getRules().nextTransition(from);
            Optional<Instant> match =
                    fields.firstFrom(from.atOffset(offset).toLocalDateTime())
                            .map(time -> time.toInstant(offset));
            if (match.isEmpty() || change == null || match.get().isBefore(change.getInstant())) {
                return match;
            }
            from = change.getInstant();
        }
        return Optional.empty();
    }

    private Optional<Instant> last(CronFields fields, Instant limit) {
        Instant last = limit.truncatedTo(ChronoUnit.MINUTES);
        Instant end = last.minus(SEARCHED);
        for (Instant until = last; until.isAfter(end); ) {
            ZoneOffset offset = zone.getRules().getOffset(until);
            ZoneOffsetTransition change = zone.getRules().previousTransition(until.plusNanos(1));
            Optional<Instant> match =
                    fields.lastUntil(until.atOffset(offset).toLocalDateTime())
                            .map(time -> time.toInstant(offset));
            if (match.isEmpty() || change == null || !match.get().isBefore(change.getInstant())) {
                return match;
            }
            until = change.getInstant().minusSeconds(60).truncatedTo(ChronoUnit.MINUTES);
        }
        return Optional.empty();
    }
}

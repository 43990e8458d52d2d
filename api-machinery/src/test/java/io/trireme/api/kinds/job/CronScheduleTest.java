package io.trireme.api.kinds.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

class CronScheduleTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "* * * * *",
                "*/5 0-23/2 1,15 JAN-mar sun",
                "? ? ? ? ?",
                " 0  0\t1 1 0 ",
                "5/15 * * * *",
                "@daily",
                "@every 1h30m",
                "@every -1.5s",
                "CRON_TZ=UTC 0 0 * * *"
            })
    void acceptsWhatCronDoes(String schedule) {
        assertEquals(Optional.empty(), CronSchedule.findProblem(schedule));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "* * * *|expected exactly 5 fields, found 4: [* * * *]",
                "60 * * * *|end of range (60) above maximum (59): 60",
                "* * 0 * *|beginning of range (0) below minimum (1): 0",
                "9-5 * * * *|beginning of range (9) beyond end of range (5): 9-5",
                "*/0 * * * *|step of range should be a positive number: */0",
                "1-2-3 * * * *|too many hyphens: 1-2-3",
                "1/2/3 * * * *|too many slashes: 1/2/3",
                "* * * * mon-x|failed to parse int from x: strconv.Atoi: parsing \"x\": invalid syntax",
                "* jan * * *|failed to parse int from jan: strconv.Atoi: parsing \"jan\": invalid syntax",
                "* * * * 7|end of range (7) above maximum (6): 7",
                "99999999999999999999 * * * *|failed to parse int from 99999999999999999999:"
                        + " strconv.Atoi: parsing \"99999999999999999999\": value out of range",
                "@noon|unrecognized descriptor: @noon",
                "@every 5|failed to parse duration @every 5: time: missing unit in duration \"5\"",
                "@every 5y|failed to parse duration @every 5y: time: unknown unit \"y\" in duration \"5y\"",
                "@every x|failed to parse duration @every x: time: invalid duration \"x\"",
                "TZ=Mars 0 0 * * *|provided bad location Mars: unknown time zone Mars"
            })
    void saysWhatIsWrong(String schedule, String problem) {
        assertEquals(Optional.of(problem), CronSchedule.findProblem(schedule));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Europe/Amsterdam|",
                "Etc/UTC|",
                "Nowhere/Else|unknown time zone Nowhere/Else",
                "../etc/passwd|unknown time zone ../etc/passwd",
                "UTC+2|unknown time zone UTC+2",
                "local|timeZone must be an explicit time zone as defined in"
                        + " https://www.iana.org/time-zones"
            })
    void knowsTimeZonesByTheirNames(String name, String problem) {
        assertEquals(Optional.ofNullable(problem), TimeZones.findProblem(name));
    }

    /** Times are written in the zone. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "UTC|* * * * *|2026-03-01T10:00:00Z|2026-03-01T10:01:00Z",
                "UTC|* * * * *|2026-03-01T10:00:59.5Z|2026-03-01T10:01:00Z",
                "UTC|5/15 * * * *|2026-03-01T10:35:00Z|2026-03-01T10:50:00Z",
                "UTC|0 0 31 * *|2026-02-01T00:00:00Z|2026-03-31T00:00:00Z",
                "UTC|0 0 29 2 *|2026-03-01T00:00:00Z|2028-02-29T00:00:00Z",
                "UTC|0 0 31 2 *|2026-03-01T00:00:00Z|",
                "UTC|, * * * *|2026-03-01T00:00:00Z|",
                "UTC|@yearly|2026-03-01T00:00:00Z|2027-01-01T00:00:00Z",
                "UTC|@weekly|2026-03-04T00:00:00Z|2026-03-08T00:00:00Z",
                "UTC|@every 90s|2026-03-01T10:00:00.7Z|2026-03-01T10:01:30Z",
                "UTC|@every 10ms|2026-03-01T10:00:00Z|2026-03-01T10:00:01Z",
                "UTC|@every 1h1.5m|2026-03-01T10:00:00Z|2026-03-01T11:01:30Z",
                // Both kinds of days given: either is enough. 2026-03-01 is a Sunday.
                "UTC|0 0 10 * mon|2026-03-03T00:00:00Z|2026-03-09T00:00:00Z",
                "UTC|0 0 10 * mon|2026-03-09T00:00:00Z|2026-03-10T00:00:00Z",
                "UTC|0 0 * * mon|2026-03-03T00:00:00Z|2026-03-09T00:00:00Z",
                "UTC|0 0 */2 * mon|2026-03-03T00:00:00Z|2026-03-05T00:00:00Z",
                "UTC|0 0 */1 * mon|2026-03-03T00:00:00Z|2026-03-09T00:00:00Z",
                "Europe/Berlin|0 9 * * *|2026-01-01T09:00:00+01:00|2026-01-02T09:00:00+01:00",
                // In summer time 02:30 does not exist on the last Sunday of March.
                "Europe/Berlin|30 2 * * *|2026-03-28T03:00:00+01:00|2026-03-30T02:30:00+02:00",
                "Europe/Berlin|0 * * * *|2026-03-29T01:00:00+01:00|2026-03-29T03:00:00+02:00",
                // 02:30 comes twice on the last Sunday of October. Only a wildcard repeats it.
                "Europe/Berlin|30 2 * * *|2026-10-25T01:00:00+02:00|2026-10-25T02:30:00+02:00",
                "Europe/Berlin|30 2 * * *|2026-10-25T02:30:00+02:00|2026-10-26T02:30:00+01:00",
                "Europe/Berlin|0,30 1-3 * * *|2026-10-25T02:30:00+02:00|2026-10-25T03:00:00+01:00",
                "America/Havana|@daily|2026-11-01T00:00:00-04:00|2026-11-02T00:00:00-05:00",
                "Europe/Berlin|@hourly|2026-10-25T02:00:00+02:00|2026-10-25T02:00:00+01:00",
                "Europe/Berlin|*/30 2 * * *|2026-10-25T02:30:00+02:00|2026-10-25T02:00:00+01:00",
                "Europe/Berlin|30 2 * * *|2026-10-25T02:30:00+01:00|2026-10-26T02:30:00+01:00",
                "Europe/Berlin|TZ=UTC 0 9 * * *|2026-01-01T09:00:00+01:00|2026-01-01T10:00:00+01:00",
                "Asia/Kathmandu|0 0 * * *|2026-01-01T00:00:00+05:45|2026-01-02T00:00:00+05:45"
            })
    void startsAsCronDoes(String zone, String schedule, String after, String next) {
        var cron = CronSchedule.of(schedule, ZoneId.of(zone));

        assertEquals(
                Optional.ofNullable(next).map(at -> OffsetDateTime.parse(at).toInstant()),
                cron.next(OffsetDateTime.parse(after).toInstant()));
    }

    @Test
    void lastStartIsTheOneThatNextStartsLeadTo() {
        var random = new SplittableRandom(3);
        var schedules =
                List.of(
                        "* * * * *",
                        "*/7 1-3 * * *",
                        "30 2 * * sun",
                        "15 2,3 29 3 *",
                        "@every 47m");
        for (int round = 0; round < 400; round++) {
            var cron =
                    CronSchedule.of(
                            schedules.get(random.nextInt(schedules.size())),
                            ZoneId.of("Europe/Berlin"));
            // Around both changes of the clock.
            Instant change =
                    Instant.parse(
                            random.nextBoolean() ? "2026-03-29T01:00:00Z" : "2026-10-25T01:00:00Z");
            Instant after = change.plusSeconds(random.nextInt(-20_000, 20_000));
            Instant until = after.plusSeconds(random.nextInt(30_000));

            Optional<Instant> expected = Optional.empty();
            var next = cron.next(after);
            while (next.isPresent() && !next.get().isAfter(until)) {
                expected = next;
                next = cron.next(next.get());
            }

            assertEquals(expected, cron.last(after, until), after + " to " + until);
        }
    }
}

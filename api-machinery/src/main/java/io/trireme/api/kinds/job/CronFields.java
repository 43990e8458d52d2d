package io.trireme.api.kinds.job;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Optional;

/**
 * The five fields of a schedule, each as bits of the numbers it holds. When both the day of the
 * month and the day of the week are restricted, either is enough.
 *
 * @param fixedTime whether neither the minute nor the hour begins with a wildcard
 */
record CronFields(
        long minutes, long hours, long days, long months, long weekdays, boolean fixedTime) {
    /** The bit of a field that is not restricted ({@code *}); no number is so high. */
    static final long ANY = Long.MIN_VALUE;

    /** A schedule without a match for so long never has one. */
    private static final int YEARS_MAX = 5;

    private static final int MINUTES_PER_DAY = 24 * 60;

    /** The first match that is not before a time. */
    Optional<LocalDateTime> firstFrom(LocalDateTime time) {
        return search(time, 1);
    }

    /** The last match that is not after a time. */
    Optional<LocalDateTime> lastUntil(LocalDateTime time) {
        return search(time, -1);
    }

    private Optional<LocalDateTime> search(LocalDateTime from, int step) {
        LocalDate end = from.toLocalDate().plusYears((long) step * YEARS_MAX);
        int minute = from.getHour() * 60 + from.getMinute();
        for (var day = from.toLocalDate(); !day.equals(end); day = day.plusDays(step)) {
            if (matches(day)) {
                for (; minute >= 0 && minute < MINUTES_PER_DAY; minute += step) {
                    if (has(hours, minute / 60) && has(minutes, minute % 60)) {
                        return Optional.of(day.atTime(minute / 60, minute % 60));
                    }
                }
            }
            minute = step > 0 ? 0 : MINUTES_PER_DAY - 1;
        }
        return Optional.empty();
    }

    private boolean matches(LocalDate date) {
        boolean day = has(days, date.getDayOfMonth());
        boolean weekday =
                has(weekdays, date.getDayOfWeek().getValue() % DayOfWeek.SUNDAY.getValue());
        boolean anyOfThem = ((days | weekdays) & ANY) != 0;
        return has(months, date.getMonthValue()) && (anyOfThem ? day && weekday : day || weekday);
    }

    private static boolean has(long bits, int number) {
        return (bits >> number & 1) == 1;
    }
}

package io.trireme.api.kinds.job;

import io.trireme.api.text.GoDuration;
import io.trireme.api.text.GoText;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The syntax of {@link CronSchedule}. */
final class CronParser {
    private static final Map<String, String> DESCRIPTORS =
            Map.of(
                    "@yearly", "0 0 1 1 *",
                    "@annually", "0 0 1 1 *",
                    "@monthly", "0 0 1 * *",
                    "@weekly", "0 0 * * 0",
                    "@daily", "0 0 * * *",
                    "@midnight", "0 0 * * *",
                    "@hourly", "0 * * * *");
    private static final String EVERY = "@every ";

    private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]+");
    private static final int DIGITS_MAX = 18;

    /**
     * What one field may hold.
     *
     * @param names words that stand for the numbers from {@code min} on
     */
    private record Field(int min, int max, List<String> names) {}

    private static final List<Field> FIELDS =
            List.of(
                    new Field(0, 59, List.of()),
                    new Field(0, 23, List.of()),
                    new Field(1, 31, List.of()),
                    new Field(
                            1,
                            12,
                            List.of(
                                    "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep",
                                    "oct", "nov", "dec")),
                    new Field(0, 6, List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat")));

    /**
     * What a text says.
     *
     * @param zone if it names one
     */
    record Parsed(Optional<ZoneId> zone, Times times) {}

    sealed interface Times {}

    record Fields(CronFields fields) implements Times {}

    /** {@code @every}: at this pause, whole seconds and at least one. */
    record Every(Duration pause) implements Times {}

    /** Why a text is no schedule, in the words of the library that Kubernetes uses. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        RefusedException(String why) {
            super(why);
        }
    }

    private CronParser() {}

    static Parsed parse(String schedule) throws RefusedException {
        if (!schedule.startsWith("TZ=") && !schedule.startsWith("CRON_TZ=")) {
            return new Parsed(Optional.empty(), times(schedule));
        }
        int space = schedule.indexOf(' ');
        String zone =
                schedule.substring(
                        schedule.indexOf('=') + 1, space < 0 ? schedule.length() : space);
        if (!TimeZones.exists(zone)) {
            throw new RefusedException(
                    "provided bad location " + zone + ": unknown time zone " + zone);
        }
        return new Parsed(
                Optional.of(TimeZones.zone(zone)),
                times(space < 0 ? "" : schedule.substring(space).strip()));
    }

    private static Times times(String text) throws RefusedException {
        if (DESCRIPTORS.containsKey(text)) {
            return times(DESCRIPTORS.get(text));
        }
        if (text.startsWith("@")) {
            return every(text);
        }
        var parts = text.isBlank() ? List.<String>of() : List.of(text.strip().split("\\s+", -1));
        if (parts.size() != FIELDS.size()) {
            throw new RefusedException(
                    "expected exactly 5 fields, found "
                            + parts.size()
                            + ": ["
                            + String.join(" ", parts)
                            + "]");
        }
        var numbers = new long[FIELDS.size()];
        for (int i = 0; i < parts.size(); i++) {
            for (var range : parts.get(i).split(",", -1)) {
                if (!range.isEmpty()) {
                    numbers[i] |= range(range, FIELDS.get(i));
                }
            }
        }
        boolean fixedTime = parts.stream().limit(2).noneMatch(part -> part.matches("[*?].*"));
        return new Fields(
                new CronFields(
                        numbers[0], numbers[1], numbers[2], numbers[3], numbers[4], fixedTime));
    }

    private static Times every(String text) throws RefusedException {
        if (!text.startsWith(EVERY)) {
            throw new RefusedException("unrecognized descriptor: " + text);
        }
        String pause = text.substring(EVERY.length());
        var wrong = GoDuration.findProblem(pause);
        if (wrong.isPresent()) {
            throw new RefusedException("failed to parse duration " + text + ": " + wrong.get());
        }
        return new Every(Duration.ofSeconds(Math.max(1, GoDuration.parse(pause).toSeconds())));
    }

    /** The bits of {@code *}, {@code 5} or {@code 1-5}, with {@code /2} behind it or not. */
    private static long range(String text, Field field) throws RefusedException {
        var rangeAndStep = text.split("/", -1);
        var limits = rangeAndStep[0].split("-", -1);
        long start = field.min;
        long end = field.max;
        boolean any = limits[0].equals("*") || limits[0].equals("?");
        if (!any) {
            start = number(limits[0], field.names, field.min);
            end = start;
            if (limits.length == 2) {
                end = number(limits[1], field.names, field.min);
            } else if (limits.length > 2) {
                throw new RefusedException("too many hyphens: " + text);
            }
        }
        long step = 1;
        if (rangeAndStep.length == 2) {
            step = number(rangeAndStep[1], List.of(), 0);
            end = limits.length == 1 ? field.max : end;
        } else if (rangeAndStep.length > 2) {
            throw new RefusedException("too many slashes: " + text);
        }
        checkRange(text, start, end, step, field);
        long bits = any && step == 1 ? CronFields.ANY : 0;
        for (long i = start; i <= end; i += step) {
            bits |= 1L << i;
        }
        return bits;
    }

    private static void checkRange(String text, long start, long end, long step, Field field)
            throws RefusedException {
        if (start < field.min) {
            throw new RefusedException(
                    "beginning of range ("
                            + start
                            + ") below minimum ("
                            + field.min
                            + "): "
                            + text);
        }
        if (end > field.max) {
            throw new RefusedException(
                    "end of range (" + end + ") above maximum (" + field.max + "): " + text);
        }
        if (start > end) {
            throw new RefusedException(
                    "beginning of range ("
                            + start
                            + ") beyond end of range ("
                            + end
                            + "): "
                            + text);
        }
        if (step == 0) {
            throw new RefusedException("step of range should be a positive number: " + text);
        }
    }

    private static long number(String text, List<String> names, int firstName)
            throws RefusedException {
        int named = names.indexOf(text.toLowerCase(Locale.ROOT));
        if (named >= 0) {
            return firstName + (long) named;
        }
        String why = "failed to parse int from " + text + ": strconv.Atoi: parsing ";
        if (!INTEGER.matcher(text).matches()) {
            throw new RefusedException(why + GoText.quoted(text) + ": invalid syntax");
        }
        String digits = text.replaceFirst("^[-+]?0*(?=.)", "");
        if (digits.length() > DIGITS_MAX) {
            throw new RefusedException(why + GoText.quoted(text) + ": value out of range");
        }
        long number = Long.parseLong(text);
        if (number < 0) {
            throw new RefusedException("negative number (" + number + ") not allowed: " + text);
        }
        return number;
    }
}

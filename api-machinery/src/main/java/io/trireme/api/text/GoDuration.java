package io.trireme.api.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Durations as Go writes them: {@code 1h30m}, {@code 1.5s}. */
public final class GoDuration {
    /** Units with their nanoseconds. */
    private static final Map<String, Long> UNITS =
            Map.of(
                    "ns", 1L,
                    "us", 1_000L,
                    "\u00b5s", 1_000L,
                    "\u03bcs", 1_000L,
                    "ms", 1_000_000L,
                    "s", 1_000_000_000L,
                    "m", 60_000_000_000L,
                    "h", 3_600_000_000_000L);

    private static final BigDecimal LONGEST = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Pattern PART =
            Pattern.compile("(?<number>[0-9]*\\.?[0-9]*)(?<unit>[^.0-9]*)");

    private GoDuration() {}

    /** What is wrong with a duration, in Go's words; empty if nothing. Its size has no limit. */
    public static Optional<String> findProblem(String text) {
        String rest = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return Optional.empty();
        }
        String quoted = GoText.quoted(text);
        if (rest.isEmpty()) {
            return Optional.of("time: invalid duration " + quoted);
        }
        var part = PART.matcher(rest);
        for (int start = 0; start < rest.length(); start = part.end()) {
            if (!part.region(start, rest.length()).lookingAt()
                    || part.group("number").isEmpty()
                    || part.group("number").equals(".")) {
                return Optional.of("time: invalid duration " + quoted);
            }
            String unit = part.group("unit");
            if (unit.isEmpty()) {
                return Optional.of("time: missing unit in duration " + quoted);
            }
            if (!UNITS.containsKey(unit)) {
                return Optional.of(
                        "time: unknown unit " + GoText.quoted(unit) + " in duration " + quoted);
            }
        }
        return Optional.empty();
    }

    /** A duration without a problem; one of more than some 292 years is cut to that. */
    public static Duration parse(String text) {
        var part = PART.matcher(text);
        var nanos = BigDecimal.ZERO;
        int position = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        while (position < text.length() && part.find(position) && !part.group("unit").isEmpty()) {
            nanos =
                    nanos.add(
                            new BigDecimal(part.group("number"))
                                    .multiply(BigDecimal.valueOf(UNITS.get(part.group("unit")))));
            position = part.end();
        }
        var length = Duration.ofNanos(nanos.min(LONGEST).longValue());
        return text.startsWith("-") ? length.negated() : length;
    }
}

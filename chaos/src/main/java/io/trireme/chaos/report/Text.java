package io.trireme.chaos.report;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Text for a report: names and messages made safe, and numbers formatted. */
final class Text {
    private static final String MASK = "[redacted]";
    private static final String SECRET_NAME =
            "(?:token|password|passwd|secret|api[-_]?key|key-data)";
    private static final String VALUE = "(?:\"[^\"]*+\"|'[^']*+'|[^\\s\"',;&]++)";

    /** Each pattern's first group is kept, and the rest of its match is a credential. */
    private static final List<Pattern> CREDENTIALS =
            List.of(
                    Pattern.compile(
                            "(?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z)"),
                    Pattern.compile(
                            "(?i)(\\bBearer\\s+|Authorization:\\s*Basic\\s+)[\\w.~+/=:-]{8,}"),
                    Pattern.compile("()\\beyJ[\\w-]++\\.[\\w-]++\\.[\\w-]++"),
                    Pattern.compile("()\\b[a-z0-9]{6}\\.[a-z0-9]{16}\\b"),
                    Pattern.compile("(://)[^/\\s@]++(?=@)"),
                    Pattern.compile(
                            "(?i)(--[\\w-]{0,40}"
                                    + SECRET_NAME
                                    + "\\s+|sshpass\\s+-p\\s*)"
                                    + VALUE),
                    Pattern.compile("(?i)(" + SECRET_NAME + "\"?(?:=|:[ \\t]*))" + VALUE));

    private Text() {}

    /**
     * Masks credentials, and spells out the characters that XML forbids or that would hide or
     * reorder the text around them.
     */
    static String clean(String text) {
        String masked = text;
        for (Pattern credential : CREDENTIALS) {
            masked = credential.matcher(masked).replaceAll("$1" + MASK);
        }
        var out = new StringBuilder(masked.length());
        masked.replace("\r\n", "\n")
                .codePoints()
                .forEach(point -> {
                    if (isPrintable(point)) {
                        out.appendCodePoint(point);
                    } else {
                        out.append("\\u%04X".formatted(point));
                    }
                });
        return out.toString();
    }

    private static boolean isPrintable(int point) {
        boolean bidiControl =
                (point >= 0x202A && point <= 0x202E) || (point >= 0x2066 && point <= 0x2069);
        return point == '\n'
                || point == '\t'
                || !(Character.isISOControl(point)
                        || Character.getType(point) == Character.SURROGATE
                        || (point & 0xFFFE) == 0xFFFE
                        || bidiControl);
    }

    /** A constant as JSON and CSS name it: {@code not-run}. */
    static String id(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A constant as a heading: {@code Not run}. */
    static String label(Enum<?> constant) {
        return constant.name().charAt(0) + id(constant).substring(1).replace('-', ' ');
    }

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, "%.2f%%", share * 100);
    }

    static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }

    static String duration(Duration duration) {
        long millis = duration.toMillis();
        if (millis < 1000) {
            return millis + " ms";
        }
        return millis < 100_000
                ? String.format(Locale.ROOT, "%.1f s", millis / 1e3)
                : duration.toMinutes() + " min " + duration.toSecondsPart() + " s";
    }

    static String outage(Outage outage) {
        return (outage.recovered() ? "" : "over ") + duration(outage.length());
    }
}

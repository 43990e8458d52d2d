package io.trireme.api.text;

import com.google.re2j.Pattern;

import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/**
 * The string formats that both schemas and CEL's format library check, as leniently as Kubernetes.
 */
public final class StringFormats {
    private static final Pattern BASE64 =
            Pattern.compile(
                    "([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})");

    /** Any character may stand before the fraction. */
    private static final Pattern TIME =
            Pattern.compile(
                    "([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](.[0-9]+)?(z|[+-][0-9]{2}:[0-9]{2})");

    private static final Pattern GO_DURATION =
            Pattern.compile("[+-]?(0|(([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)");

    /** A number with a unit, anywhere in the text. */
    private static final Pattern AMOUNT_OF_TIME =
            Pattern.compile(
                    "[0-9]\\s*((ns|us|µs|ms|s|m|h|hr|d|w|wk)($|[^a-zµ])|nano|micro|milli|sec|min|hour|day|week)");

    private static final int DATE_LENGTH = "2006-01-02".length();

    private StringFormats() {}

    public static boolean isBase64(String text) {
        return BASE64.matches(text);
    }

    public static boolean isDate(String text) {
        try {
            return text.length() == DATE_LENGTH && LocalDate.parse(text).getYear() >= 0;
        } catch (DateTimeParseException _) {
            return false;
        }
    }

    public static boolean isDateTime(String text) {
        String[] parts = text.toLowerCase(Locale.ROOT).split("t", 3);
        return parts.length >= 2 && isDate(parts[0]) && TIME.matches(parts[1]);
    }

    public static boolean isDuration(String text) {
        return GO_DURATION.matches(text)
                || AMOUNT_OF_TIME.matcher(text.toLowerCase(Locale.ROOT)).find();
    }
}

package io.trireme.benchmarks.load;

import java.util.Locale;

/** Rows and numbers of Markdown tables. */
public final class Markdown {
    private Markdown() {}

    public static String header(String... titles) {
        return row(titles) + "\n" + "|---".repeat(titles.length) + "|";
    }

    public static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |";
    }

    /** Two decimals below 10, one below 100, and none above. */
    public static String number(double value) {
        double size = Math.abs(value);
        return String.format(
                Locale.ROOT, size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f", value);
    }
}

package io.trireme.benchmarks;

import io.trireme.benchmarks.load.Medians;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One thing measured several times.
 *
 * @param goal what every value should stay below
 * @param values in the order in which they were taken
 */
public record Measurement(String name, String unit, double goal, List<Double> values) {
    public static final String HEADER =
            """
            | what | median | max | goal | met | raw values |
            |---|---|---|---|---|---|\
            """;

    public Measurement {
        values = List.copyOf(values);
        if (values.isEmpty()) {
            throw new IllegalArgumentException(name + " was not measured");
        }
    }

    double median() {
        return Medians.of(values, Double::doubleValue);
    }

    double max() {
        return values.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    }

    /** A goal is met when no value misses it. */
    public boolean met() {
        return max() < goal;
    }

    /** A row of the table that {@link #HEADER} begins. */
    public String row() {
        return "| "
                + String.join(
                        " | ",
                        name,
                        number(median()) + " " + unit,
                        number(max()) + " " + unit,
                        "< " + number(goal) + " " + unit,
                        met() ? "yes" : "**no**",
                        values.stream().map(Measurement::number).collect(Collectors.joining(", ")))
                + " |";
    }

    private static String number(double value) {
        return String.format(
                Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%.0f" : "%.2f", value);
    }
}

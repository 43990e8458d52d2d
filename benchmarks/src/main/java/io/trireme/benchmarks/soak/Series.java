package io.trireme.benchmarks.soak;

import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;

/** The samples of one quantity of one process, in the order in which they were taken. */
final class Series {
    static final int QUARTERS = 4;
    static final String HEADER =
            Markdown.header(
                    "process",
                    "quantity",
                    "1st quarter",
                    "2nd",
                    "3rd",
                    "4th",
                    "max",
                    "limit",
                    "holds");

    private static final double GROWTH_MAX = 1.03;

    /** Small quantities vary by more than that. */
    private static final double SLACK = 2;

    private final String process;
    private final String quantity;
    private final OptionalDouble limit;
    private final List<Double> values = new ArrayList<>();

    /**
     * @param limit the documented one, for a quantity that grows for hours by design
     */
    Series(String process, String quantity, OptionalDouble limit) {
        this.process = process;
        this.quantity = quantity;
        this.limit = limit;
    }

    void add(double value) {
        values.add(value);
    }

    /** Without a limit, compares the last two quarters, because Events pile up for an hour. */
    boolean holds() {
        return limit.isPresent()
                ? max() <= limit.getAsDouble()
                : median(3) <= median(2) * GROWTH_MAX + SLACK;
    }

    private double max() {
        return Collections.max(values);
    }

    private double median(int quarter) {
        int size = values.size();
        return Medians.of(
                values.subList(
                        quarter * size / QUARTERS, Math.ceilDiv((quarter + 1) * size, QUARTERS)),
                Double::doubleValue);
    }

    String row() {
        return Markdown.row(
                process,
                quantity,
                Markdown.number(median(0)),
                Markdown.number(median(1)),
                Markdown.number(median(2)),
                Markdown.number(median(3)),
                Markdown.number(max()),
                limit.isPresent() ? Markdown.number(limit.getAsDouble()) : "no growth",
                holds() ? "yes" : "**no**");
    }
}

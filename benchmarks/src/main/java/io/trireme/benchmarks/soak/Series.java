package io.trireme.benchmarks.soak;

import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.util.ArrayList;
import java.util.List;

/** The samples of one quantity of one process, in the order in which they were taken. */
final class Series {
    static final int QUARTERS = 4;
    static final String HEADER =
            Markdown.header(
                    "process", "quantity", "1st quarter", "2nd", "3rd", "4th", "max", "grows");

    private static final double GROWTH_MAX = 1.03;

    /** Small quantities vary by more than that. */
    private static final double SLACK = 2;

    private final String process;
    private final String quantity;
    private final List<Double> values = new ArrayList<>();

    Series(String process, String quantity) {
        this.process = process;
        this.quantity = quantity;
    }

    void add(double value) {
        values.add(value);
    }

    /** Compares the last two quarters, because Events pile up for their first hour. */
    boolean grows() {
        return median(3) > median(2) * GROWTH_MAX + SLACK;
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
                Markdown.number(values.stream().max(Double::compare).orElseThrow()),
                grows() ? "**yes**" : "no");
    }
}

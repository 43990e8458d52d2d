package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.controlplane.Side;
import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The samples of one state, cold or warm, and their table. One failed sample fails its row. */
final class Results {
    private static final String NONE = "-";

    private final Map<Cell, List<Sample>> samples = new HashMap<>();
    private final Set<Cell> failed = new HashSet<>();

    private record Cell(Row row, Side side) {}

    void add(Row row, Side side, Sample sample) {
        samples.computeIfAbsent(new Cell(row, side), _ -> new ArrayList<>()).add(sample);
    }

    void fail(Row row, Side side) {
        failed.add(new Cell(row, side));
    }

    /** The samples that count: none if one of them failed. */
    private List<Sample> valid(Row row, Side side) {
        var cell = new Cell(row, side);
        return failed.contains(cell) ? List.of() : samples.getOrDefault(cell, List.of());
    }

    OptionalDouble findMedian(Row row, Side side) {
        return median(valid(row, side), Sample::value);
    }

    private static <T> OptionalDouble median(List<T> all, ToDoubleFunction<T> value) {
        return all.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(Medians.of(all, value));
    }

    private OptionalDouble findRatio(Row row) {
        var trireme = findMedian(row, Side.TRIREME);
        var kubernetes = findMedian(row, Side.KUBERNETES);
        return row.goal.isPresent() && trireme.isPresent() && kubernetes.isPresent()
                ? OptionalDouble.of(row.ratio(trireme.getAsDouble(), kubernetes.getAsDouble()))
                : OptionalDouble.empty();
    }

    boolean hasFailures() {
        return !failed.isEmpty();
    }

    /** Whether both sides were measured in each of these rows, and its goal is met. */
    boolean meetsGoals(Set<Row> rows) {
        return rows.stream()
                .filter(row -> row.goal.isPresent())
                .allMatch(row -> findRatio(row).stream().anyMatch(row::isMetBy));
    }

    String table(Set<Row> rows, Sizes sizes) {
        var table = new StringJoiner("\n");
        table.add(
                Markdown.header(
                        "work",
                        "Trireme",
                        "Kubernetes",
                        "ratio",
                        "goal",
                        "met",
                        "CPU ms an operation: Trireme / Kubernetes",
                        "context switches an operation",
                        "cores used while the other had load",
                        "runs"));
        rows.stream().sorted().forEach(row -> table.add(line(row, sizes)));
        return table.toString();
    }

    private String line(Row row, Sizes sizes) {
        OptionalDouble ratio = findRatio(row);
        return Markdown.row(
                row.title(sizes),
                value(row, Side.TRIREME),
                value(row, Side.KUBERNETES),
                text(ratio, ""),
                goal(row),
                ratio.isEmpty() ? NONE : row.isMetBy(ratio.getAsDouble()) ? "yes" : "**no**",
                both(side -> cost(row, side, Sample.Cost::cpuMillis)),
                both(side -> cost(row, side, Sample.Cost::switches)),
                both(side -> cost(row, side.other(), Sample.Cost::idleCores)),
                both(side -> Integer.toString(valid(row, side).size())));
    }

    private static String goal(Row row) {
        if (row.goal.isEmpty()) {
            return NONE;
        }
        return (row.isCost() ? "at most " : "")
                + BigDecimal.valueOf(row.goal.getAsDouble()).stripTrailingZeros().toPlainString();
    }

    private String value(Row row, Side side) {
        return failed.contains(new Cell(row, side))
                ? "**failed**"
                : text(findMedian(row, side), row.unit.suffix);
    }

    private String cost(Row row, Side side, ToDoubleFunction<Sample.Cost> part) {
        var costs = valid(row, side).stream().flatMap(sample -> sample.cost().stream()).toList();
        return text(median(costs, part), "");
    }

    private static String both(Function<Side, String> cell) {
        return cell.apply(Side.TRIREME) + " / " + cell.apply(Side.KUBERNETES);
    }

    private static String text(OptionalDouble value, String suffix) {
        return value.isEmpty() ? NONE : Markdown.number(value.getAsDouble()) + suffix;
    }
}

package io.trireme.benchmarks.against;

import io.trireme.benchmarks.load.Markdown;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The measurements of all runs, and the verdict on them. */
final class Measurements {
    private record Line(Scenario row, Cost cost) {}

    /** The slices of each line, by run. */
    private final Map<Line, Map<Integer, List<Pair<Double>>>> lines =
            new TreeMap<>(Comparator.comparing(Line::row).thenComparing(Line::cost));

    void add(int run, Scenario row, Pair<Map<Cost, Double>> costs) {
        for (Cost cost : costs.baseline().keySet()) {
            lines.computeIfAbsent(new Line(row, cost), _ -> new TreeMap<>())
                    .computeIfAbsent(run, _ -> new ArrayList<>())
                    .add(costs.map(side -> side.get(cost)));
        }
    }

    /** Names each cost that got worse. */
    List<String> worse() {
        return lines.keySet().stream()
                .filter(line -> ratio(line).isWorse(line.cost.tolerance))
                .map(line ->
                        "%s (%s): %s"
                                .formatted(
                                        line.row.title(), line.cost.title, ratio(line).describe()))
                .toList();
    }

    private Ratio ratio(Line line) {
        return Ratio.ofRuns(lines.get(line).values());
    }

    /** The ratios of a row so far, in one line. */
    String progress(Scenario row) {
        return lines.keySet().stream()
                .filter(line -> line.row == row)
                .map(line ->
                        line.cost.name().toLowerCase(Locale.ROOT) + " " + ratio(line).describe())
                .collect(Collectors.joining(", ", row.title() + ": ", ""));
    }

    String table() {
        var table = new StringJoiner("\n");
        table.add(Markdown.header("row", "cost", "baseline", "candidate", "ratio", "in each run"));
        lines.keySet().forEach(line -> table.add(describe(line)));
        return table.toString();
    }

    private String describe(Line line) {
        var runs = lines.get(line).values();
        var slices = runs.stream().flatMap(List::stream).toList();
        Pair<String> means = Ratio.sum(slices).map(sum -> mean(sum / slices.size()));
        String ofEach =
                runs.stream()
                        .map(Ratio::sum)
                        .map(sum -> new Ratio(sum.candidate() / sum.baseline(), 0).describe())
                        .collect(Collectors.joining(" "));
        return Markdown.row(
                line.row.title(),
                line.cost.title,
                means.baseline(),
                means.candidate(),
                ratio(line).describe(),
                ofEach);
    }

    private static String mean(double value) {
        return value < 1 ? String.format(Locale.ROOT, "%.4f", value) : Markdown.number(value);
    }
}

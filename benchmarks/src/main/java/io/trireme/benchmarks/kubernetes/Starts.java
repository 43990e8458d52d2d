package io.trireme.benchmarks.kubernetes;

import io.trireme.benchmarks.load.Markdown;
import io.trireme.benchmarks.load.Medians;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;

/** How soon each side is ready, and how fast it is right after that. */
final class Starts {
    private final Map<Side, List<Start>> starts = new EnumMap<>(Side.class);

    /**
     * @param firstPerSecond ConfigMap creates in the first 10 s after it was ready
     */
    record Start(double readySeconds, double firstPerSecond) {}

    void add(Side side, Start start) {
        starts.computeIfAbsent(side, _ -> new ArrayList<>()).add(start);
    }

    String table(Results warm) {
        var table = new StringJoiner("\n");
        table.add(
                Markdown.header(
                        "system",
                        "ready after",
                        "ConfigMap creates in the next 10 s",
                        "warm",
                        "share of warm",
                        "starts"));
        starts.forEach((side, all) ->
                table.add(line(side, all, warm.findMedian(Row.CONFIGMAP_PROTOBUF, side))));
        return table.toString();
    }

    private static String line(Side side, List<Start> all, OptionalDouble warm) {
        double first = Medians.of(all, Start::firstPerSecond);
        return Markdown.row(
                side.title,
                Markdown.number(Medians.of(all, Start::readySeconds)) + " s",
                Markdown.number(first) + "/s",
                warm.isEmpty() ? "-" : Markdown.number(warm.getAsDouble()) + "/s",
                warm.isEmpty() ? "-" : Markdown.number(first / warm.getAsDouble()),
                Integer.toString(all.size()));
    }
}

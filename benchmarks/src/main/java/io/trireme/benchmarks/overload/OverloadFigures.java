package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.controlplane.Side;
import io.trireme.benchmarks.load.Arguments;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.Consumer;

/** The overload benchmark. Its arguments and method are in benchmarks/README.md. */
public final class OverloadFigures {
    private enum Phase {
        SMALL,
        FLOOD,
        RETRIES
    }

    private OverloadFigures() {}

    /** Prints a Markdown table, and exits with 1 if a goal is missed. */
    public static void main(String[] arguments) throws Exception {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "phases",
                                Arguments.all(Phase.class),
                                "writes",
                                Arguments.all(RetryStorm.Writes.class),
                                "of",
                                Arguments.all(Side.class),
                                "programs",
                                "target/kubernetes/bin",
                                "warmup",
                                "60",
                                "max",
                                "1000000",
                                "seconds",
                                "10"));
        var phases = given.some("phases", Phase.class);
        System.out.println("Machine: " + Machine.describe() + "\n\n" + Figure.HEADER);
        var figures = new ArrayList<Figure>();
        Consumer<Figure> report =
                figure -> {
                    System.out.println(figure.row());
                    figures.add(figure);
                };
        for (var phase : phases) {
            switch (phase) {
                case SMALL -> FullHeap.measure(given.count("max")).forEach(report);
                case RETRIES -> RetryStorm.measure(given, report);
                case FLOOD ->
                        TenantFlood.measure(Duration.ofSeconds(given.count("seconds")))
                                .forEach(report);
            }
        }
        System.exit(figures.stream().allMatch(Figure::met) ? 0 : 1);
    }
}

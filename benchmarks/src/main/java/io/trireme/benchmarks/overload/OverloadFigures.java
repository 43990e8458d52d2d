package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The overload benchmark. Its arguments and method are in benchmarks/README.md. */
public final class OverloadFigures {
    private enum Phase {
        SECRETS,
        SMALL,
        GROWTH,
        IDLE,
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
                                "secrets,small,growth,idle,flood,retries",
                                "writes",
                                Arguments.all(RetryStorm.Writes.class),
                                "warmup",
                                "60",
                                "max",
                                "1000000",
                                "lists",
                                "20",
                                "objects",
                                "5000",
                                "crds",
                                "400",
                                "settle",
                                "90",
                                "idle",
                                "30",
                                "seconds",
                                "10"));
        var phases = given.some("phases", Phase.class);
        System.out.println("Machine: " + Machine.describe() + "\n\n" + Figure.HEADER);
        boolean met = true;
        for (var phase : phases) {
            for (var figure : measure(phase, given)) {
                System.out.println(figure.row());
                met &= figure.met();
            }
        }
        System.exit(met ? 0 : 1);
    }

    private static List<Figure> measure(Phase phase, Arguments given) throws Exception {
        return switch (phase) {
            case SECRETS -> FullStore.measure(given.count("max"), given.count("lists"));
            case SMALL -> FullHeap.measure(given.count("max"));
            case GROWTH -> Growth.measure(given.count("objects"));
            case IDLE ->
                    IdleDefinitions.measure(
                            given.count("crds"), seconds(given, "settle"), seconds(given, "idle"));
            case RETRIES -> RetryStorm.measure(given);
            case FLOOD -> TenantFlood.measure(seconds(given, "seconds"));
        };
    }

    private static Duration seconds(Arguments given, String name) {
        return Duration.ofSeconds(given.count(name));
    }
}

package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a {@link PowerCut} costs an application, with each value of {@code node-failover}. The exit
 * code is 1 if a goal is missed.
 */
public final class NodeFailoverTime {
    private enum Preset {
        STANDARD,
        FAST
    }

    private final Arguments given;
    private final List<Measurement> results = new ArrayList<>();

    private NodeFailoverTime(Arguments given) {
        this.given = given;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments, Map.of("rounds", "3", "presets", Arguments.all(Preset.class)));

        System.out.println("Machine: " + Machine.describe());
        var benchmark = new NodeFailoverTime(given);
        for (Preset preset : given.some("presets", Preset.class)) {
            benchmark.measure(preset);
        }
        System.out.println(Measurement.HEADER);
        benchmark.results.forEach(result -> System.out.println(result.row()));
        System.exit(benchmark.results.stream().allMatch(Measurement::met) ? 0 : 1);
    }

    private void measure(Preset preset) throws IOException, InterruptedException {
        String name = preset.name().toLowerCase(Locale.ROOT);
        int rounds = given.count("rounds");
        try (var cluster =
                RunningCluster.up(
                        TriremeScript.require(),
                        Files.createTempDirectory(given.folder(), "node-failover-"),
                        3,
                        3,
                        "containerd",
                        "--set=node-failover=" + name)) {
            var requests = new ArrayList<Double>();
            var slices = new ArrayList<Double>();
            var replacements = new ArrayList<Double>();
            for (int round = 1; round <= rounds; round++) {
                var cut = PowerCut.cause(cluster, "round-" + round);
                slices.add(cut.untilSlicesFollow());
                requests.add(cut.untilRequestsSucceed());
                if (preset == Preset.FAST) {
                    replacements.add(cut.untilReplacementServes());
                }
                System.err.printf(
                        "%s: requests %s, slices %s, replacements %s%n",
                        name, requests, slices, replacements);
                if (round < rounds) {
                    cut.restorePower();
                }
            }
            results.add(new Measurement("requests to a Service fail, " + name, "s", 3, requests));
            results.add(new Measurement("EndpointSlices follow, " + name, "s", 5, slices));
            if (preset == Preset.FAST) {
                results.add(
                        new Measurement(
                                "a stateless replacement serves, fast", "s", 12, replacements));
            }
        }
    }
}

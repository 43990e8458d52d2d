package io.trireme.benchmarks;

import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.TriremeScript;

import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The time from the start to the exit of {@code --help}, and of {@code status} on three servers.
 */
public final class CommandTimes {
    private CommandTimes() {}

    public static void main(String[] arguments) throws Exception {
        var given = Arguments.parse(arguments, Map.of("rounds", "10", "settle", "30"));
        int rounds = given.count("rounds");
        var settle = Duration.ofSeconds(given.count("settle"));
        var script = TriremeScript.require();
        System.out.println(Machine.describe());
        System.out.println(Measurement.HEADER);
        measure("--help", 0.4, rounds, () -> script.run("--help").requireSuccess());
        var root = Files.createTempDirectory(given.folder(), "trireme-commands-");
        try (var cluster = RunningCluster.up(root, 3, 3)) {
            // New servers compile their code on the cores that the command needs.
            Thread.sleep(settle);
            measure("status", 1, rounds, () -> cluster.trireme("status").requireSuccess());
            String kubeconfig = "--kubeconfig=" + cluster.kubeconfig();
            measure(
                    "status --kubeconfig",
                    1,
                    rounds,
                    () -> script.run("status", kubeconfig).requireSuccess());
        }
    }

    /** One more run comes first, and fills the page cache. */
    private static void measure(String name, double goalSeconds, int rounds, Callable<?> command)
            throws Exception {
        command.call();
        var seconds = new ArrayList<Double>();
        for (int round = 0; round < rounds; round++) {
            long start = System.nanoTime();
            command.call();
            seconds.add((System.nanoTime() - start) / 1e9);
        }
        System.out.println(
                new Measurement("`trireme " + name + "`", "s", goalSeconds, seconds).row());
    }
}

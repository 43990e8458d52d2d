package io.trireme.benchmarks;

import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The duration of a rolling operation on a local cluster, and its cost to clients that write. */
public final class OperationCost {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration SLOW = Duration.ofMillis(500);

    /** The values of one command, by round. */
    private record Costs(List<Double> seconds, List<Double> pauses, List<Double> violations) {}

    private OperationCost() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of("command", "restart", "rounds", "3", "runtime", "hollow"));
        int rounds = given.count("rounds");
        String line = given.values().get("command");
        var rows = new LinkedHashMap<String, Costs>();
        System.out.println(Machine.describe());
        var root = Files.createTempDirectory(given.folder(), "trireme-operations-");
        try (var cluster = RunningCluster.up(root, 3, 3, given.values().get("runtime"))) {
            int workloads = 0;
            for (int round = 1; round <= rounds; round++) {
                for (String command : line.split(";", -1)) {
                    String words = command.strip().replaceAll(" +", " ");
                    Costs costs =
                            rows.computeIfAbsent(
                                    words,
                                    _ ->
                                            new Costs(
                                                    new ArrayList<>(),
                                                    new ArrayList<>(),
                                                    new ArrayList<>()));
                    measure(cluster, words.replace("ROUND", "" + round), "w" + ++workloads, costs);
                }
            }
            cluster.copyLogs(Path.of("benchmarks/target/operations-logs"));
        }
        System.out.println(Measurement.HEADER);
        rows.forEach((command, costs) -> {
            System.out.println(
                    new Measurement("`trireme " + command + "`", "s", 300, costs.seconds()).row());
            System.out.println(
                    new Measurement("longest write pause", "s", 1, costs.pauses()).row());
            System.out.println(
                    new Measurement(
                                    "lost writes, stale reads and watch gaps",
                                    "",
                                    1,
                                    costs.violations())
                            .row());
        });
    }

    /** Each command has new clients, because the one before may have replaced their certificate. */
    private static void measure(RunningCluster cluster, String command, String name, Costs costs)
            throws IOException, InterruptedException {
        cluster.awaitStatus(ClusterState::whole, LIMIT);
        try (var workload = Workload.start(cluster.endpoints(), "default", name)) {
            long start = System.nanoTime();
            System.out.print(cluster.trireme(command, "--yes").requireSuccess().out());
            costs.seconds().add((System.nanoTime() - start) / 1e9);
            costs.pauses().add(workload.longestWriteGap(start).toNanos() / 1e9);
            printSlowWrites(workload);
            List<String> broken = workload.judge().violations();
            broken.forEach(System.out::println);
            costs.violations().add((double) broken.size());
        }
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f s, longest write pause %.2f s (load %s)%n",
                command,
                costs.seconds().getLast(),
                costs.pauses().getLast(),
                Machine.load());
    }

    /** With the time of day, to be found in the servers' logs. */
    private static void printSlowWrites(Workload workload) {
        for (var write : workload.answeredWrites()) {
            long millis = (write.endNanos() - write.startNanos()) / 1_000_000;
            if (millis > SLOW.toMillis()) {
                Instant sent = Instant.now().minusNanos(System.nanoTime() - write.startNanos());
                System.out.println("a write at " + sent + " took " + millis + " ms");
            }
        }
    }
}

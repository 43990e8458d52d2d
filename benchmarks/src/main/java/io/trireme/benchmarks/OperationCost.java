package io.trireme.benchmarks;

import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaos.cluster.ClusterState;
import io.trireme.chaos.cluster.RunningCluster;
import io.trireme.chaos.history.Workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The duration of a rolling operation on a local cluster, and its cost to clients that write. */
public final class OperationCost {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration SLOW = Duration.ofMillis(500);

    private OperationCost() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of("command", "restart", "rounds", "3", "runtime", "hollow"));
        int rounds = given.count("rounds");
        String line = given.values().get("command");
        var durations = new ArrayList<Double>();
        var pauses = new ArrayList<Double>();
        var violations = new ArrayList<Double>();
        System.out.println(Machine.describe());
        var root = Files.createTempDirectory(given.folder(), "trireme-operations-");
        try (var cluster = RunningCluster.up(root, 3, 3, given.values().get("runtime"))) {
            for (int round = 1; round <= rounds; round++) {
                cluster.awaitStatus(ClusterState::whole, LIMIT);
                try (var workload = Workload.start(cluster.endpoints(), "default", "r" + round)) {
                    long start = System.nanoTime();
                    for (String command : line.replace("ROUND", "" + round).split(";", -1)) {
                        String words = command.strip().replaceAll(" +", " ");
                        System.out.print(cluster.trireme(words, "--yes").requireSuccess().out());
                    }
                    durations.add((System.nanoTime() - start) / 1e9);
                    pauses.add(workload.longestWriteGap(start).toNanos() / 1e9);
                    printSlowWrites(workload);
                    List<String> broken = workload.judge().violations();
                    broken.forEach(System.out::println);
                    violations.add((double) broken.size());
                }
                System.out.printf(
                        Locale.ROOT,
                        "round %d: %.0f s, longest write pause %.2f s (load %s)%n",
                        round,
                        durations.getLast(),
                        pauses.getLast(),
                        Machine.load());
            }
            cluster.copyLogs(Path.of("benchmarks/target/operations-logs"));
        }
        System.out.println(Measurement.HEADER);
        System.out.println(new Measurement("`trireme " + line + "`", "s", 300, durations).row());
        System.out.println(new Measurement("longest write pause", "s", 1, pauses).row());
        System.out.println(
                new Measurement("lost writes, stale reads and watch gaps", "", 1, violations)
                        .row());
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

package io.trireme.benchmarks.takeover;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaos.cluster.ClusterState;
import io.trireme.chaos.cluster.RunningCluster;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * From the loss of the server that leads the controllers to its successor's first write, on three
 * real servers; prints a table and histograms for docs/evidence/benchmarks.md, and the exit code is
 * 1 when a goal is missed. Arguments: {@code kills=} (50), {@code stops=} (20), {@code pauses=}
 * (10); 0 leaves one out. {@code settle=} seconds of work before each loss (0: the server that was
 * lost last has only just started).
 */
public final class Takeovers {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String CONTROLLERS = "controller-manager";

    private final RunningCluster cluster;
    private final Duration settle;
    private final PrintStream out;

    private Takeovers(RunningCluster cluster, Duration settle, PrintStream out) {
        this.settle = settle;
        this.cluster = cluster;
        this.out = out;
    }

    /** How a leader is lost, and what the takeover may cost. */
    private enum Loss {
        KILLED("`kill -9` of the controllers' leader", 1.0),
        STOPPED("planned stop (SIGTERM)", 0.3),
        SILENT("leader silent (SIGSTOP)", 3.0);

        private final String title;
        private final double goalSeconds;

        Loss(String title, double goalSeconds) {
            this.title = title;
            this.goalSeconds = goalSeconds;
        }
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of("kills", "50", "stops", "20", "pauses", "10", "settle", "0"));
        var counts = new EnumMap<Loss, Integer>(Loss.class);
        counts.put(Loss.KILLED, given.countOrNone("kills"));
        counts.put(Loss.STOPPED, given.countOrNone("stops"));
        counts.put(Loss.SILENT, given.countOrNone("pauses"));
        counts.values().removeIf(count -> count == 0);
        var out = System.out;
        out.println("Machine: " + Machine.describe() + "\n");
        var results = new ArrayList<TakeoverTimes>();
        try (var cluster = RunningCluster.up(3, 0)) {
            cluster.kubectl()
                    .runWithInput(SuccessorWatch.manifests(), "apply", "-f", "-")
                    .requireSuccess();
            var takeovers =
                    new Takeovers(cluster, Duration.ofSeconds(given.countOrNone("settle")), out);
            for (var loss : counts.entrySet()) {
                results.add(takeovers.measure(loss.getKey(), loss.getValue()));
            }
        }
        out.println("\n" + TakeoverTimes.HEADER);
        results.forEach(result -> out.println(result.row()));
        results.forEach(result -> out.println("\n" + result.histogram()));
        System.exit(results.stream().allMatch(TakeoverTimes::met) ? 0 : 1);
    }

    private TakeoverTimes measure(Loss loss, int times) throws IOException, InterruptedException {
        var seconds = new ArrayList<Double>();
        for (int i = 1; i <= times; i++) {
            settle();
            seconds.add(lose(loss, i));
        }
        return new TakeoverTimes(loss.title, loss.goalSeconds, seconds);
    }

    private void settle() throws IOException, InterruptedException {
        if (settle.isPositive()) {
            try (var _ = SuccessorWatch.open(cluster, cluster.servers().getFirst())) {
                Thread.sleep(settle);
            }
        }
    }

    private double lose(Loss loss, int number) throws IOException, InterruptedException {
        var state = cluster.awaitStatus(ClusterState::whole, LIMIT);
        String leader = state.holder(CONTROLLERS).orElseThrow();
        boolean ledLog = state.raftLeader().orElseThrow().equals(leader);
        String other = others(leader).getFirst();
        var process = cluster.process(leader);
        double wrote;
        try (var watch = SuccessorWatch.open(cluster, other)) {
            watch.awaitWork(LIMIT);
            long lost = System.nanoTime();
            switch (loss) {
                case KILLED -> process.destroyForcibly();
                case STOPPED -> process.destroy();
                case SILENT -> cluster.pause(leader);
            }
            var times = watch.awaitSuccessor(LIMIT);
            wrote = (times.wroteNanos() - lost) / 1e9;
            out.printf(
                    Locale.ROOT,
                    "%-7s %2d  %s%s: successor leads after %.3f s, first write after %.3f s (load %s)%n",
                    loss,
                    number,
                    leader,
                    ledLog ? ", which led the log too" : "",
                    (times.leadsNanos() - lost) / 1e9,
                    wrote,
                    Machine.load());
        }
        if (loss == Loss.SILENT) {
            cluster.resume(leader);
        } else {
            process.onExit().join();
            cluster.restart();
        }
        return wrote;
    }

    private List<String> others(String leader) throws IOException {
        return cluster.servers().stream().filter(server -> !server.equals(leader)).toList();
    }
}

package io.trireme.benchmarks;

import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What open consoles cost a server, and how soon they get a new Raft leader. */
public final class ConsoleCost {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Longer than a server keeps polling its peers every second after a change. */
    private static final Duration SETTLE = Duration.ofSeconds(12);

    private final RunningCluster cluster;
    private final int consoles;

    private ConsoleCost(RunningCluster cluster, int consoles) {
        this.cluster = cluster;
        this.consoles = consoles;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given =
                Arguments.parse(
                        arguments,
                        Map.of(
                                "consoles",
                                "10",
                                "rounds",
                                "5",
                                "seconds",
                                "30",
                                "warmup",
                                "180",
                                "kills",
                                "10"));
        System.out.println("Machine: " + Machine.describe() + "\n");
        var results = new ArrayList<Measurement>();
        try (var cluster = RunningCluster.up(3, 3)) {
            var cost = new ConsoleCost(cluster, given.count("consoles"));
            results.add(
                    cost.cpu(
                            given.count("rounds"),
                            Duration.ofSeconds(given.count("seconds")),
                            Duration.ofSeconds(given.countOrNone("warmup"))));
            results.addAll(cost.newLeader(given.count("kills")));
        }
        System.out.println("\n" + Measurement.HEADER);
        results.forEach(result -> System.out.println(result.row()));
        System.exit(results.stream().allMatch(Measurement::met) ? 0 : 1);
    }

    /** The difference of the medians: a single round may hold a collection or a compilation. */
    private Measurement cpu(int rounds, Duration length, Duration warmup)
            throws IOException, InterruptedException {
        String server = follower(cluster.awaitStatus(ClusterState::whole, LIMIT));
        try (var _ = ConsoleWatches.open(cluster, server, consoles)) {
            Thread.sleep(warmup);
        }
        Thread.sleep(SETTLE);
        var without = new ArrayList<Double>();
        var with = new ArrayList<Double>();
        for (int round = 0; round < rounds; round++) {
            without.add(percentOfCore(server, length));
            try (var watches = ConsoleWatches.open(cluster, server, consoles)) {
                watches.awaitLeader("", LIMIT);
                with.add(percentOfCore(server, length));
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s: %.2f %% of a core without consoles, %.2f %% with %d (load %s)%n",
                    server,
                    without.getLast(),
                    with.getLast(),
                    consoles,
                    Machine.load());
        }
        return new Measurement(
                "CPU of a server for %d consoles".formatted(consoles),
                "% of a core",
                2,
                List.of(median(with) - median(without)));
    }

    private static double median(List<Double> values) {
        return new Measurement("", "", 0, values).median();
    }

    private double percentOfCore(String server, Duration length)
            throws IOException, InterruptedException {
        ProcessHandle process = cluster.process(server);
        Duration before = process.info().totalCpuDuration().orElseThrow();
        long start = System.nanoTime();
        Thread.sleep(length);
        Duration used = process.info().totalCpuDuration().orElseThrow().minus(before);
        return 100.0 * (double) used.toNanos() / (double) (System.nanoTime() - start);
    }

    /**
     * The election's time is the winner's record of it; all processes share this machine's clock.
     */
    private List<Measurement> newLeader(int kills) throws IOException, InterruptedException {
        var sinceElection = new ArrayList<Double>();
        var sinceKill = new ArrayList<Double>();
        for (int i = 0; i < kills; i++) {
            ClusterState state = cluster.awaitStatus(ClusterState::whole, LIMIT);
            String leader = state.raftLeader().orElseThrow();
            try (var watches = ConsoleWatches.open(cluster, follower(state), consoles)) {
                watches.awaitLeader("", LIMIT);
                Instant killed = Instant.now();
                cluster.process(leader).destroyForcibly();
                Instant shown = watches.awaitLeader(leader, LIMIT);
                var election = watches.awaitElection(leader, killed, LIMIT);
                sinceKill.add(millis(killed, shown));
                sinceElection.add(millis(Instant.parse(election.path("time").asString()), shown));
                System.out.printf(
                        Locale.ROOT,
                        "%s (%s) Shown %.0f ms after the kill (load %s)%n",
                        election.path("message").asString(),
                        election.path("cause").asString(),
                        sinceKill.getLast(),
                        Machine.load());
            }
            cluster.restart();
        }
        return List.of(
                new Measurement(
                        "from the election to the last console", "ms", 1_000, sinceElection),
                new Measurement(
                        "from `kill -9` of the leader to the last console",
                        "ms",
                        1_000,
                        sinceKill));
    }

    private static double millis(Instant from, Instant to) {
        return (double) Duration.between(from, to).toNanos() / 1e6;
    }

    private String follower(ClusterState state) throws IOException {
        String leader = state.raftLeader().orElseThrow();
        return cluster.servers().stream()
                .filter(name -> !name.equals(leader))
                .findFirst()
                .orElseThrow();
    }
}

package io.trireme.benchmarks.node;

import io.trireme.benchmarks.Machine;
import io.trireme.benchmarks.Measurement;
import io.trireme.benchmarks.load.Arguments;
import io.trireme.chaos.history.WriterHistory;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.RunningCluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The time from a machine's power cut until its fenced pod writes elsewhere, with default settings.
 * The Raft leader goes silent with the node. The exit code is 1 if the goal is missed.
 */
public final class FencedFailoverTime {
    private static final int GOAL_SECONDS = 30;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private FencedFailoverTime() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var given = Arguments.parse(arguments, Map.of("rounds", "3"));
        int rounds = given.count("rounds");
        System.out.println("Machine: " + Machine.describe());
        var seconds = new ArrayList<Double>();
        Path root = Files.createTempDirectory(given.folder(), "fenced-failover-");
        try (var cluster = RunningCluster.up(root, 3, 3, "containerd")) {
            cluster.kubectl()
                    .runWithInput(
                            Files.readString(Path.of("deploy/examples/stateful.yaml")),
                            "apply",
                            "-f",
                            "-")
                    .requireSuccess();
            while (seconds.size() < rounds) {
                if (!seconds.isEmpty()) {
                    cluster.restart();
                }
                seconds.add(round(cluster, seconds.size() + 1));
            }
        }
        var result = new Measurement("a fenced pod writes elsewhere", "s", GOAL_SECONDS, seconds);
        System.out.println(Measurement.HEADER + "\n" + result.row());
        System.exit(result.met() ? 0 : 1);
    }

    private static double round(RunningCluster cluster, int writers)
            throws IOException, InterruptedException {
        String node = awaitWriter(cluster, writers).split(" ", 2)[1];
        ClusterState state = cluster.awaitStatus(ClusterState::whole, LIMIT);
        String leader = state.raftLeader().orElseThrow();
        System.out.printf(
                "losing %s and %s; %s leads the controllers%n",
                node, leader, state.holder("controller-manager").orElseThrow());
        long began = System.nanoTime();
        // A machine without power closes no connection, so the server dies only later.
        cluster.pause(leader);
        cluster.kill(node);
        awaitWriter(cluster, writers + 1);
        double seconds = (System.nanoTime() - began) / 1e9;
        cluster.kill(leader);
        return seconds;
    }

    /** Waits for the n-th writer, and returns its line: the pod's uid and its node. */
    private static String awaitWriter(RunningCluster cluster, int number)
            throws IOException, InterruptedException {
        Path file = cluster.folder().resolve("writes/default");
        long began = System.nanoTime();
        while (System.nanoTime() - began < LIMIT.toNanos()) {
            if (Files.exists(file)) {
                List<String> writers = new WriterHistory(Files.readAllLines(file)).writers();
                if (writers.size() >= number) {
                    return writers.get(number - 1);
                }
            }
            Thread.sleep(100);
        }
        throw new IllegalStateException("no pod wrote within " + LIMIT.toSeconds() + " s");
    }
}

package io.trireme.chaostests.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Rollout;
import io.trireme.chaostests.cluster.RunningCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Every kind of load at once on three servers with default settings and a heap of 1 GiB. The loads
 * run together for at least {@code -Doverload.seconds}; {@code -Doverload.scale} multiplies their
 * numbers of objects and clients.
 */
@Tag("overload")
final class OverloadIT {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration DURATION =
            Duration.ofSeconds(Long.getLong("overload.seconds", 120));
    private static final double SCALE =
            Double.parseDouble(System.getProperty("overload.scale", "1"));
    private static final Path LOGS = Path.of("target/cluster-logs/OverloadIT");

    private final List<Load> loads =
            List.of(
                    new ManyDefinitions(),
                    new SlowReaders(),
                    new LargeObjects(),
                    new EventFlood(),
                    new ExtremeIntegers(),
                    new SilentWebhooks());
    private int version;

    @Test
    void serversLeadersAndRolloutsOutlastEveryLoadAtOnce() throws Exception {
        try (var cluster = RunningCluster.upWithHeap(3, 3, "1g");
                var webhook = SilentWebhook.open()) {
            try {
                rollOut(cluster);
                var before = cluster.awaitStatus(OverloadIT::settled, LIMIT);

                overload(cluster, webhook);
                rollOut(cluster);

                var after = cluster.awaitStatus(ClusterState::whole, LIMIT);
                assertEquals(pids(before), pids(after), "the servers' processes");
                assertEquals(terms(before), terms(after), "the servers' Raft terms");
                assertEquals(before.leaders(), after.leaders(), "the Leases' holders");
            } finally {
                cluster.copyLogs(LOGS);
            }
            for (String server : cluster.servers()) {
                for (Path log :
                        List.of(LOGS.resolve(server + ".log"), LOGS.resolve(server + ".out"))) {
                    assertFalse(Files.readString(log).contains("OutOfMemoryError"), log::toString);
                }
            }
        }
    }

    private void overload(RunningCluster cluster, SilentWebhook webhook)
            throws IOException, InterruptedException {
        try (var scenario = new Scenario(cluster, webhook, SCALE)) {
            for (var load : loads) {
                load.start(scenario);
            }
            long start = System.nanoTime();
            do {
                rollOut(cluster);
            } while (System.nanoTime() - start < DURATION.toNanos());
            loads.forEach(load -> load.verify(scenario));
        }
    }

    /** Gives a Deployment a new image and waits until all of its pods run it. */
    private void rollOut(RunningCluster cluster) throws IOException, InterruptedException {
        String manifest =
                """
                {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},
                 "spec":{"replicas":3,"selector":{"matchLabels":{"app":"web"}},
                  "strategy":{"rollingUpdate":{"maxSurge":3}},
                  "template":{"metadata":{"labels":{"app":"web"}},
                   "spec":{"containers":[{"name":"main","image":"example.test/web:%d"}]}}}}\
                """
                        .formatted(++version);
        long start = System.nanoTime();
        try (var rollout = Rollout.apply(cluster.kubectl(), "web", manifest, LIMIT)) {
            rollout.requireRolledOut();
        }
        System.out.printf("rollout %d: %.1f s%n", version, (System.nanoTime() - start) / 1e9);
    }

    /** A server that holds both Leases hands one over of its own accord, which is no fault. */
    private static boolean settled(ClusterState state) {
        return state.whole()
                && !state.holder("scheduler").equals(state.holder("controller-manager"));
    }

    private static List<Long> pids(ClusterState state) {
        return state.servers().stream().map(server -> server.pid().orElseThrow()).toList();
    }

    private static List<Long> terms(ClusterState state) {
        return state.servers().stream().map(server -> server.raft().orElseThrow().term()).toList();
    }
}

package io.trireme.chaostests;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.history.Workload;
import io.trireme.chaostests.cluster.Alone;
import io.trireme.chaostests.cluster.ClusterState;
import io.trireme.chaostests.cluster.Kubectl;
import io.trireme.chaostests.cluster.Manifests;
import io.trireme.chaostests.cluster.Rollout;
import io.trireme.chaostests.cluster.RunningCluster;
import io.trireme.chaostests.cluster.SharedCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@code kill -9} of the server that leads the log, or of the one that leads the controllers, while
 * clients work and {@code kubectl rollout status} follows a rollout.
 */
@ExtendWith(SharedCluster.class)
@Alone
final class LeaderLossChaosIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration ROLLOUT_LIMIT = Duration.ofMinutes(2);
    private static final int REPLICAS = 4;
    private static final int WRITES_MIN = 100;
    private static final String CONTROLLERS = "controller-manager";

    @Test
    void nothingIsLostAndRolloutsFinishWhenTheLeaderOfRaftAndControllersIsKilled(
            RunningCluster cluster) throws Exception {
        moveRaftLeader(cluster, whole(cluster).holder(CONTROLLERS).orElseThrow());
        killDuringRollout(cluster, "raft", ClusterState::raftLeader);
    }

    @Test
    @Tag("chaos")
    void nothingIsLostAndRolloutsFinishWhenTheControllersLeaderIsKilled(RunningCluster cluster)
            throws Exception {
        String holder = whole(cluster).holder(CONTROLLERS).orElseThrow();
        moveRaftLeader(
                cluster,
                cluster.servers().stream()
                        .filter(one -> !one.equals(holder))
                        .findAny()
                        .orElseThrow());
        killDuringRollout(cluster, CONTROLLERS, state -> state.holder(CONTROLLERS));
    }

    private static void moveRaftLeader(RunningCluster cluster, String server) throws Exception {
        cluster.trireme("store move-leader", server, "--timeout=1m").requireSuccess();
    }

    private static void killDuringRollout(
            RunningCluster cluster, String role, Function<ClusterState, Optional<String>> leader)
            throws Exception {
        String namespace = "leader-loss-" + role;
        var kubectl = kubectl(cluster, namespace);
        roll(kubectl, 1).requireRolledOut();
        long started = System.nanoTime();
        try (var workload = Workload.start(cluster.endpoints(), namespace, "kept")) {
            var whole = whole(cluster);
            new Faults(cluster, kubectl, namespace, workload)
                    .killDuringRollout(role, leader.apply(whole).orElseThrow(), whole);

            await().atMost(LIMIT).until(() -> workload.acknowledgedSince(started) >= WRITES_MIN);
            var verdict = workload.judge();
            verdict.summary().forEach(System.out::println);
            verdict.requireKept(WRITES_MIN);
        }
        kubectl.run("delete", "namespace", namespace, "--wait=false").requireSuccess();
    }

    private static ClusterState whole(RunningCluster cluster) throws Exception {
        return cluster.awaitStatus(ClusterState::whole, LIMIT);
    }

    /** What is done to a cluster while a workload goes on. */
    private record Faults(
            RunningCluster cluster, Kubectl kubectl, String namespace, Workload workload) {
        /** Returns when the cluster is whole again. */
        void killDuringRollout(String role, String server, ClusterState before) throws Exception {
            try (var rollout = roll(kubectl, 2)) {
                rollout.awaitUnderWay();
                var outage = new WorkloadOutage(workload, System.nanoTime());
                cluster.kill(server);
                try (var probe = RoleProbe.start(cluster, namespace, "after")) {
                    outage.awaitEnd(LIMIT);
                    var roles = probe.await(LIMIT);
                    rollout.requireRolledOut();
                    System.out.printf(
                            "kill -9 of %s (%s): %s; scheduler acted after %s, controllers after %s%n",
                            server,
                            role,
                            outage.describe(),
                            WorkloadOutage.seconds(roles.schedulerActed(outage.sinceNanos())),
                            WorkloadOutage.seconds(roles.controllersActed(outage.sinceNanos())));
                }
            }
            assertStatusTellsOfTheLoss(cluster, server, before);
            cluster.restart();
            whole(cluster);
        }
    }

    private static void assertStatusTellsOfTheLoss(
            RunningCluster cluster, String killed, ClusterState before) throws Exception {
        var after = cluster.awaitStatus(state -> ready(state) == 2 && state.led(), LIMIT);
        assertTrue(after.server(killed).pid().isEmpty(), after::toString);
        assertFalse(after.server(killed).ready(), after::toString);
        String leader = after.raftLeader().orElseThrow();
        assertNotEquals(killed, leader);
        if (before.raftLeader().orElseThrow().equals(killed)) {
            assertTrue(term(after, leader) > term(before, killed), after::toString);
        }
        before.leaders()
                .forEach((name, led) -> {
                    var now = after.leaders().get(name);
                    assertNotEquals(killed, now.holder(), name);
                    assertTransitionsTellOfAMove(name, led, now);
                });
        String table = cluster.trireme("status").out();
        assertTrue(table.lines().anyMatch(line -> line.matches(killed + " .*no .*")), table);
        System.out.println(table);
    }

    /** Who kept the role may have lost it in between, if it could not write for so long. */
    private static void assertTransitionsTellOfAMove(
            String role, ClusterState.Leader before, ClusterState.Leader after) {
        int least = before.transitions() + (before.holder().equals(after.holder()) ? 0 : 1);
        assertTrue(after.transitions() >= least, () -> role + ": " + before + " then " + after);
    }

    private static long ready(ClusterState state) {
        return state.servers().stream().filter(ClusterState.Server::ready).count();
    }

    private static long term(ClusterState state, String server) {
        return state.server(server).raft().orElseThrow().term();
    }

    private static Kubectl kubectl(RunningCluster cluster, String namespace)
            throws IOException, InterruptedException {
        var kubectl = cluster.kubectl();
        kubectl.runWithInput(Manifests.namespace(namespace), "apply", "-f", "-").requireSuccess();
        return kubectl.inNamespace(namespace);
    }

    /** Changes the Deployment's image and follows the rollout. */
    private static Rollout roll(Kubectl kubectl, int version)
            throws IOException, InterruptedException {
        String manifest = Manifests.deployment("web", REPLICAS, "example.test/web:" + version, 1);
        return Rollout.apply(kubectl, "web", manifest, ROLLOUT_LIMIT);
    }
}

package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;
import io.trireme.controllers.workload.JobStates;
import io.trireme.controllers.workload.NodeStates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The controllers' wall clock steps by a day while they wait for something. */
class ClockStepTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);
    private final AtomicReference<Duration> step = new AtomicReference<>(Duration.ZERO);
    private final InstantSource clock = () -> Instant.now().plus(step.get());

    @BeforeEach
    void addNamespace() {
        cluster.server.add(TestObjects.namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void stepForwardExpiresNothing() throws InterruptedException {
        addNodes(600);
        addWorkloads(600);
        try (var _ = cluster.openManager(config(600), clock)) {
            awaitWorkloads();
            eventually(() -> assertTrue(JobStates.finished(job("ttl"))));
            cluster.awaitNoWrites();

            step.set(DAY);
            touchAll();
            cluster.awaitNoWrites();

            assertAll(
                    () ->
                            assertTrue(
                                    NodeStates.ready(
                                            cluster.find(Node.class, "silent").orElseThrow()),
                                    "node"),
                    () -> assertFalse(evicted(), "taint eviction"),
                    () -> assertTrue(cluster.find(Pod.class, "lost").isPresent(), "pod GC"),
                    () ->
                            assertEquals(
                                    List.of(),
                                    job("deadline").getStatus().getConditions(),
                                    "Job deadline"),
                    () -> assertTrue(cluster.find(Job.class, "ttl").isPresent(), "TTL"),
                    () -> assertNull(status("slow").getAvailableReplicas(), "minReadySeconds"),
                    () -> assertFalse(timedOut(), "progress deadline"));
        }
    }

    @Test
    void newLeaderDoesNotAnnounceOldNodesAgain() {
        cluster.server.add(TestObjects.node("silent"));
        step.set(DAY);
        try (var _ = cluster.openManager(config(1), clock)) {
            // The Events of one object are written in order.
            eventually(() -> assertFalse(shop.messages("NodeNotReady").isEmpty()));

            assertEquals(List.of(), shop.messages("RegisteredNode"));
        }
    }

    @Test
    void stepBackwardDelaysNothingOnNodes() {
        addNodes(2);
        try (var _ = cluster.openManager(config(2), clock)) {
            eventually(() -> assertEquals(2, shop.messages("RegisteredNode").size()));

            step.set(DAY.negated());

            eventually(() -> {
                assertFalse(
                        NodeStates.ready(cluster.find(Node.class, "silent").orElseThrow()), "node");
                assertTrue(evicted(), "taint eviction");
                assertTrue(cluster.find(Pod.class, "lost").isEmpty(), "pod GC");
            });
        }
    }

    @Test
    void stepBackwardDelaysNoWorkload() {
        addWorkloads(2);
        try (var _ = cluster.openManager(config(600), clock)) {
            awaitWorkloads();

            step.set(DAY.negated());

            eventually(() -> {
                assertTrue(JobStates.finished(job("deadline")), "Job deadline");
                assertTrue(cluster.find(Job.class, "ttl").isEmpty(), "TTL");
                assertEquals(1, status("slow").getAvailableReplicas(), "minReadySeconds");
                assertTrue(timedOut(), "progress deadline");
            });
        }
    }

    @Test
    void namespaceGoesThoughItsDeletionLiesInTheFuture() throws InterruptedException {

        step.set(DAY.negated());
        try (var _ = cluster.openManager(config(600), clock)) {
            shop.deleteNamespace("shop");

            eventually(() -> assertTrue(cluster.find(Namespace.class, "shop").isEmpty()));
        }
    }

    @Test
    void cronJobFollowsTheWallClock() {

        cluster.server.add(TestObjects.dueCronJob("yearly"));
        try (var _ = cluster.openManager(config(600), clock)) {
            eventually(() -> assertEquals(1, cluster.server.stored(Job.class).size()));
            cluster.awaitNoWrites();

            step.set(Duration.ofDays(366));

            eventually(() -> assertTrue(cluster.server.stored(Job.class).size() > 1));
        }
    }

    private static ControllerManagerConfig config(int seconds) {
        Duration period = Duration.ofSeconds(seconds);
        return ControllerManagerConfig.of("a", "PEM")
                .withNodeLifecycle(new NodeLifecycleConfig(period, period, 100))
                .withPodGc(new PodGcConfig(Duration.ofMillis(50), period, 100));
    }

    private void addNodes(int seconds) {
        cluster.server.add(TestObjects.node("silent"));
        Node tainted = TestObjects.node("tainted");
        tainted.getSpec()
                .setTaints(List.of(new Taint("NoExecute", "drain", Instant.now().toString(), "")));
        cluster.server.add(tainted);
        Pod tolerant = TestObjects.podOn("tainted", "tolerant", seconds);
        tolerant.getSpec().getTolerations().getFirst().setKey(null);
        cluster.server.add(tolerant);
        cluster.server.add(TestObjects.podOn("ghost", "lost", 600));
    }

    private void addWorkloads(int seconds) {
        cluster.startKubelet();
        Job deadline = TestObjects.job("deadline", 1, 0, 0);
        deadline.getSpec().setActiveDeadlineSeconds((long) seconds);
        cluster.server.add(deadline);
        Job ttl = TestObjects.job("ttl", 0, 1, 0);
        ttl.getSpec().setTtlSecondsAfterFinished(seconds);
        cluster.server.add(ttl);

        Deployment slow = TestObjects.deployment("slow", 1, "img");
        slow.getSpec().setMinReadySeconds(seconds);
        cluster.server.add(slow);
        Deployment stuck = TestObjects.deployment("stuck", 1, "img");
        stuck.getSpec().setMinReadySeconds(Integer.MAX_VALUE);
        stuck.getSpec().setProgressDeadlineSeconds(seconds);
        cluster.server.add(stuck);

        cluster.server.add(TestObjects.node(FakeCluster.NODE));
    }

    private void awaitWorkloads() {
        eventually(() -> {
            assertEquals(1, status("slow").getReadyReplicas());
            assertEquals(1, status("stuck").getReadyReplicas());
            assertNotNull(job("deadline").getStatus().getStartTime());
        });
    }

    /** Changes that wake every controller, as the next event would. */
    private void touchAll() throws InterruptedException {
        String label = "{\"metadata\":{\"labels\":{\"touched\":\"yes\"}}}";
        for (var type : List.of(Deployment.class, ReplicaSet.class, Job.class)) {
            for (HasMetadata object : cluster.server.stored(type)) {
                shop.patch(type, object.getMetadata().getName(), label);
            }
        }
        for (String node : List.of("silent", "tainted")) {
            Node _ =
                    cluster.client
                            .resource(Node.class)
                            .patch(
                                    ObjectKey.clusterScoped(node),
                                    PatchType.MERGE,
                                    label.getBytes(UTF_8));
        }
        shop.patch(
                Pod.class,
                "tolerant",
                "{\"spec\":{\"tolerations\":[{\"operator\":\"Exists\",\"tolerationSeconds\":601}]}}");
    }

    private Job job(String name) {
        return cluster.find(Job.class, name).orElseThrow();
    }

    private DeploymentStatus status(String name) {
        return cluster.find(Deployment.class, name).orElseThrow().getStatus();
    }

    private boolean evicted() {
        return cluster.find(Pod.class, "tolerant").filter(PodStates::active).isEmpty();
    }

    private boolean timedOut() {
        return status("stuck").getConditions().stream()
                .anyMatch(one -> one.getReason().equals("ProgressDeadlineExceeded"));
    }
}

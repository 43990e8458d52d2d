package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.node;
import static io.trireme.controllers.TestObjects.nodeLease;
import static io.trireme.controllers.TestObjects.podOn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import io.trireme.api.pod.PodStates;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.nodelifecycle.NodeLifecycleConfig;
import io.trireme.controllers.podgc.PodGcConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class NodeControllersTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void silentNodeIsTaintedAndItsPodsLeaveWhenTheyNoLongerTolerateIt() {
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("dead"));
        cluster.server.add(node("alive"));
        cluster.server.add(nodeLease("dead"));
        cluster.server.add(podOn("dead", "short", 1));
        cluster.server.add(podOn("dead", "long", 600));
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNodeLifecycle(
                                new NodeLifecycleConfig(
                                        Duration.ofSeconds(1), Duration.ofSeconds(1), 100));
        try (var _ = cluster.openManager(config)) {
            // The other node goes on living, else everything would seem down.
            eventually(() -> {
                shop.beat("alive");
                Node dead = cluster.find(Node.class, "dead").orElseThrow();
                assertEquals(
                        List.of(
                                "node.kubernetes.io/unreachable:NoSchedule",
                                "node.kubernetes.io/unreachable:NoExecute"),
                        dead.getSpec().getTaints().stream()
                                .map(taint -> taint.getKey() + ":" + taint.getEffect())
                                .toList());
                assertEquals(
                        "Kubelet stopped posting node status.",
                        dead.getStatus().getConditions().getFirst().getMessage());
            });
            eventually(() -> {
                shop.beat("alive");
                Pod leaving = cluster.find(Pod.class, "short").orElseThrow();
                assertTrue(PodStates.terminating(leaving));
                assertEquals(
                        "DeletionByTaintManager",
                        PodStates.condition(leaving, "DisruptionTarget").orElseThrow().getReason());
            });
            Pod staying = cluster.find(Pod.class, "long").orElseThrow();
            assertTrue(!PodStates.terminating(staying) && !PodStates.ready(staying));
            eventually(() -> {
                shop.beat("alive");
                assertEquals(
                        List.of(),
                        cluster.find(Node.class, "alive").orElseThrow().getSpec().getTaints());
            });
        }
    }

    @Test
    void taintDeletesFinishedPodsAndMarksTerminatingOnes() {
        Node tainted = node("tainted");
        tainted.getSpec()
                .setTaints(
                        List.of(
                                new TaintBuilder()
                                        .withKey("gone")
                                        .withEffect("NoExecute")
                                        .build()));
        Pod finished = podOn("tainted", "finished", 600);
        finished.getStatus().setPhase("Succeeded");
        Pod terminating = podOn("tainted", "terminating", 600);
        terminating.getMetadata().setDeletionTimestamp("2026-01-01T00:00:00Z");
        terminating.getMetadata().setFinalizers(List.of("example.org/hold"));
        cluster.server.add(namespace("shop"));
        List.of(tainted, finished, terminating).forEach(cluster.server::add);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                assertTrue(
                        cluster.find(Pod.class, "finished").stream()
                                .allMatch(PodStates::terminating));
                Pod marked = cluster.find(Pod.class, "terminating").orElseThrow();
                assertTrue(PodStates.condition(marked, "DisruptionTarget").isPresent());
            });
        }
    }

    @Test
    void fastFailoverAppliesOnlyToNodesWithAShortLease() {
        for (String name : List.of("alive", "short", "long")) {
            cluster.server.add(node(name));
        }
        for (var seconds : Map.of("short", 2, "long", 40).entrySet()) {
            var lease = nodeLease(seconds.getKey());
            lease.getSpec().setLeaseDurationSeconds(seconds.getValue());
            cluster.server.add(lease);
        }
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNodeLifecycle(
                                new NodeLifecycleConfig(
                                        Duration.ofHours(1),
                                        Duration.ofHours(1),
                                        100,
                                        Optional.of(Duration.ofSeconds(2))));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                shop.beat("alive");
                assertEquals(
                        2,
                        cluster.find(Node.class, "short")
                                .orElseThrow()
                                .getSpec()
                                .getTaints()
                                .size());
            });
            assertEquals(
                    List.of(),
                    cluster.find(Node.class, "long").orElseThrow().getSpec().getTaints());
            eventually(() -> assertEquals("2", requestedLeaseDuration("long")));
        }
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals("none", requestedLeaseDuration("long")));
        }
    }

    private String requestedLeaseDuration(String node) {
        return cluster.find(Node.class, node)
                .orElseThrow()
                .getMetadata()
                .getAnnotations()
                .getOrDefault("trireme.io/lease-duration-seconds", "none");
    }

    @Test
    void podsStayWhenMostNodesOfAZoneStopTogether() {
        List<String> silent = List.of("s1", "s2", "s3");
        silent.forEach(name -> cluster.server.add(node(name)));
        cluster.server.add(node("alive"));
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNodeLifecycle(
                                new NodeLifecycleConfig(
                                        Duration.ofSeconds(1), Duration.ofSeconds(1), 100));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                shop.beat("alive");
                for (String name : silent) {
                    assertEquals(
                            List.of("node.kubernetes.io/unreachable:NoSchedule"),
                            cluster
                                    .find(Node.class, name)
                                    .orElseThrow()
                                    .getSpec()
                                    .getTaints()
                                    .stream()
                                    .map(taint -> taint.getKey() + ":" + taint.getEffect())
                                    .toList());
                }
            });
        }
    }

    @Test
    void silentNodeIsTaintedThoughAPodCannotBeMarked() {
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("dead"));
        cluster.server.add(node("alive"));
        cluster.server.add(podOn("dead", "stubborn", 600));
        cluster.server.intercept(call -> {
            if (call.pathAndQuery().endsWith("/pods/stubborn/status")) {
                throw new ApiClientException(ApiStatus.internal("on purpose"));
            }
        });
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNodeLifecycle(
                                new NodeLifecycleConfig(
                                        Duration.ofSeconds(1), Duration.ofSeconds(1), 100));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                shop.beat("alive");
                Node dead = cluster.find(Node.class, "dead").orElseThrow();
                assertEquals(2, dead.getSpec().getTaints().size());
            });
        }
    }

    @Test
    void podWhoseTolerationIsTakenAwayLeaves() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        Node tainted = node("tainted");
        tainted.getSpec().setTaints(List.of(new Taint("NoExecute", "drain", null, "")));
        cluster.server.add(tainted);
        Pod pod = podOn("tainted", "tolerant", 600);
        pod.getSpec().getTolerations().getFirst().setKey("drain");
        cluster.server.add(pod);
        cluster.server.add(podOn("tainted", "first", 600));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            // The other pod's end shows that both were looked at.
            eventually(() -> assertTrue(terminating("first")));
            eventually(() ->
                    assertTrue(
                            shop.messages("TaintManagerEviction")
                                    .contains("Marking for deletion Pod shop/first")));
            Pod _ =
                    cluster.client
                            .resource(Pod.class)
                            .patch(
                                    new ObjectKey("shop", "tolerant"),
                                    PatchType.MERGE,
                                    "{\"spec\":{\"tolerations\":null}}".getBytes(UTF_8));
            eventually(() -> assertTrue(terminating("tolerant")));
        }
    }

    private boolean terminating(String pod) {
        return PodStates.terminating(cluster.find(Pod.class, pod).orElseThrow());
    }

    @Test
    void podsOfANodeThatIsGoneAreCollected() {
        cluster.server.add(namespace("shop"));
        cluster.server.add(podOn("ghost", "lost", 600));
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withPodGc(
                                new PodGcConfig(
                                        Duration.ofMillis(100), Duration.ofMillis(200), 100));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertEquals(List.of(), shop.pods()));
        }
    }

    @Test
    void podOfANodeThatIsGoneFailsWithTheReason() {
        cluster.server.add(namespace("shop"));
        Pod held = podOn("ghost", "held", 600);
        held.getMetadata().setFinalizers(List.of("farm.test/hold"));
        cluster.server.add(held);
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withPodGc(
                                new PodGcConfig(
                                        Duration.ofMillis(100), Duration.ofMillis(200), 100));

        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertTrue(terminating("held")));
        }

        Pod failed = cluster.find(Pod.class, "held").orElseThrow();
        var condition = PodStates.condition(failed, "DisruptionTarget").orElseThrow();
        assertEquals("Failed", failed.getStatus().getPhase());
        assertEquals("DeletionByPodGC", condition.getReason());
        assertEquals("PodGC: node no longer exists", condition.getMessage());
    }
}

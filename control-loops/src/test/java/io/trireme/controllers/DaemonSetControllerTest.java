package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;

class DaemonSetControllerTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void eachNodeHasAPodThatIsReplacedWhenItFailsOrAges() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("a"));
        cluster.server.add(node("b"));
        cluster.server.add(agent());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("m", "PEM"))) {
            eventually(() -> assertComplete("a", "b"));

            cluster.server.add(node("c"));

            eventually(() -> assertComplete("a", "b", "c"));
            Pod failed = shop.pods().getFirst();

            Pod _ =
                    cluster.client
                            .resource(Pod.class)
                            .updateStatus(
                                    new PodBuilder(failed)
                                            .editStatus()
                                            .withPhase("Failed")
                                            .endStatus()
                                            .build());

            String name = failed.getMetadata().getName();
            eventually(() -> {
                assertTrue(cluster.find(Pod.class, name).isEmpty());
                assertComplete("a", "b", "c");
                assertTrue(shop.messages("FailedDaemonPod").getFirst().contains(name));
            });

            shop.patch(
                    DaemonSet.class,
                    "agent",
                    "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"v\":\"2\"}}}}}");

            eventually(() -> {
                assertEquals(2, cluster.server.stored(ControllerRevision.class).size());
                assertComplete("a", "b", "c");
                assertTrue(
                        shop.pods().stream()
                                .allMatch(pod ->
                                        "2".equals(pod.getMetadata().getAnnotations().get("v"))));
            });
            assertEquals(7, shop.created("/api/v1/namespaces/shop/pods"), "none was made twice");
        }
    }

    @Test
    void podsOfADuplicateRevisionAreRelabelledAndKept() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("a"));
        cluster.server.add(agent());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("m", "PEM"))) {
            eventually(() -> assertComplete("a"));
        }
        var first = cluster.server.stored(ControllerRevision.class).getFirst();
        cluster.server.add(
                new ControllerRevisionBuilder(first)
                        .editMetadata()
                        .withName("agent-restored")
                        .withUid(null)
                        .withResourceVersion(null)
                        .addToLabels("controller-revision-hash", "restored")
                        .endMetadata()
                        .withRevision(2L)
                        .build());

        try (var _ = cluster.openManager(ControllerManagerConfig.of("m", "PEM"))) {
            eventually(() -> {
                assertTrue(
                        cluster.find(ControllerRevision.class, first.getMetadata().getName())
                                .isEmpty());
                var labels = shop.pods().getFirst().getMetadata().getLabels();
                assertEquals("restored", labels.get("controller-revision-hash"));
                assertComplete("a");
            });
            assertEquals(1, shop.created("/api/v1/namespaces/shop/pods"));
        }
    }

    @Test
    void deletedRevisionIsRecordedAgain() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("a"));
        cluster.server.add(agent());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("m", "PEM"))) {
            eventually(() -> assertComplete("a"));
            var revision = cluster.server.stored(ControllerRevision.class).getFirst();

            assertTrue(cluster.client.resource(ControllerRevision.class).delete(revision));

            eventually(
                    () -> assertEquals(1, cluster.server.stored(ControllerRevision.class).size()));
        }
    }

    private void assertComplete(String... nodes) {
        assertEquals(
                List.of(nodes),
                shop.pods().stream().map(pod -> pod.getSpec().getNodeName()).sorted().toList());
        var set = cluster.find(DaemonSet.class, "agent").orElseThrow();
        assertEquals(set.getMetadata().getGeneration(), set.getStatus().getObservedGeneration());
        assertEquals(nodes.length, set.getStatus().getDesiredNumberScheduled());
        assertEquals(nodes.length, set.getStatus().getUpdatedNumberScheduled());
        assertEquals(nodes.length, set.getStatus().getNumberAvailable());
    }

    static DaemonSet agent() {
        return new DaemonSetBuilder()
                .withNewMetadata()
                .withName("agent")
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withNewSelector()
                .addToMatchLabels("app", "agent")
                .endSelector()
                .withNewUpdateStrategy()
                .withType("RollingUpdate")
                .withNewRollingUpdate()
                .withMaxUnavailable(new IntOrString(1))
                .endRollingUpdate()
                .endUpdateStrategy()
                .withTemplate(TestObjects.deployment("agent", 1, "img:1").getSpec().getTemplate())
                .endSpec()
                .build();
    }
}

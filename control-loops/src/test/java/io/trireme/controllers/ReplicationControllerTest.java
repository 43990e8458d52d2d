package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplicationControllerTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void podsAreKeptAtTheirNumber() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(
                new ReplicationControllerBuilder()
                        .withNewMetadata()
                        .withName("rc")
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .withReplicas(2)
                        .addToSelector("app", "rc")
                        .withTemplate(deployment("rc", 2, "img:1").getSpec().getTemplate())
                        .endSpec()
                        .build());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertComplete(2));
            var owner = shop.pods().getFirst().getMetadata().getOwnerReferences().getFirst();
            assertEquals("v1", owner.getApiVersion());
            assertEquals("ReplicationController", owner.getKind());

            shop.patch(ReplicationController.class, "rc", "{\"spec\":{\"replicas\":1}}");

            eventually(() -> {
                assertComplete(1);
                assertEquals(2, shop.messages("SuccessfulCreate").size());
                assertEquals(1, shop.messages("SuccessfulDelete").size());
            });
            long statusWrites =
                    cluster.server.calls().stream()
                            .filter(call -> call.method().equals("PUT"))
                            .filter(call -> call.pathAndQuery().endsWith("/rc/status"))
                            .count();
            assertTrue(statusWrites <= 8, "one for each change of the pods, not " + statusWrites);
        }
    }

    private void assertComplete(int replicas) {
        var controller = cluster.find(ReplicationController.class, "rc").orElseThrow();
        var status = controller.getStatus();
        assertEquals(controller.getMetadata().getGeneration(), status.getObservedGeneration());
        assertEquals(replicas, status.getReplicas());
        assertEquals(replicas, status.getFullyLabeledReplicas());
        assertEquals(replicas, status.getAvailableReplicas());
        assertEquals(replicas, shop.pods().size());
    }
}

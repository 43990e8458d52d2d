package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;

class StatefulSetControllerTest {
    private static final String PODS = "/api/v1/namespaces/shop/pods";

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void setGrowsInOrderRollsFromTheTopAndShrinksWithItsClaims() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(statefulSet("db", 3, "img:1"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertComplete(3));
            assertEquals(List.of("db-0", "db-1", "db-2"), podsByAge());
            assertEquals(List.of("data-db-0", "data-db-1", "data-db-2"), claims());

            String label = "statefulset.kubernetes.io/pod-name";
            shop.patch(
                    Pod.class,
                    "db-1",
                    "{\"metadata\":{\"labels\":{\"%s\":null}}}".formatted(label));

            eventually(() ->
                    assertEquals(
                            "db-1",
                            cluster.find(Pod.class, "db-1")
                                    .orElseThrow()
                                    .getMetadata()
                                    .getLabels()
                                    .get(label)));

            shop.patch(
                    StatefulSet.class,
                    "db",
                    "{\"spec\":{\"template\":{\"metadata\":{\"annotations\":{\"v\":\"2\"}}}}}");

            eventually(() -> {
                assertEquals(2, cluster.server.stored(ControllerRevision.class).size());
                assertComplete(3);
                assertEquals(List.of("db-2", "db-1", "db-0"), podsByAge());
            });
            assertEquals(6, shop.created(PODS), "no pod was made twice");

            shop.patch(StatefulSet.class, "db", "{\"spec\":{\"replicas\":1}}");

            eventually(() -> {
                assertComplete(1);
                assertEquals(List.of("data-db-0"), claims());
            });
            eventually(() -> {
                assertTrue(
                        shop.messages("SuccessfulCreate")
                                .containsAll(
                                        List.of(
                                                "Create Pod db-0 in StatefulSet db" + " successful",
                                                "Create Claim data-db-0 Pod db-0 in"
                                                        + " StatefulSet db success")));
                assertTrue(
                        shop.messages("SuccessfulDelete")
                                .contains("Delete Pod db-2 in StatefulSet db successful"));
            });
        }
    }

    private void assertComplete(int replicas) {
        var set = cluster.find(StatefulSet.class, "db").orElseThrow();
        var status = set.getStatus();
        assertEquals(set.getMetadata().getGeneration(), status.getObservedGeneration());
        assertEquals(replicas, status.getReplicas());
        assertEquals(replicas, status.getAvailableReplicas());
        assertEquals(replicas, status.getUpdatedReplicas());
        assertEquals(status.getUpdateRevision(), status.getCurrentRevision());
    }

    /** The server gives uids in the order of creation. */
    private List<String> podsByAge() {
        return shop.pods().stream()
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getUid()))
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private List<String> claims() {
        return cluster.server.stored(PersistentVolumeClaim.class).stream()
                .map(claim -> claim.getMetadata().getName())
                .toList();
    }

    /** One with a claim {@code data} for each pod, which goes when the set shrinks. */
    static StatefulSet statefulSet(String name, int replicas, String image) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withReplicas(replicas)
                .withServiceName(name)
                .withNewSelector()
                .addToMatchLabels("app", name)
                .endSelector()
                .withNewUpdateStrategy()
                .withType("RollingUpdate")
                .endUpdateStrategy()
                .withNewPersistentVolumeClaimRetentionPolicy("Retain", "Delete")
                .withTemplate(deployment(name, replicas, image).getSpec().getTemplate())
                .addNewVolumeClaimTemplate()
                .withNewMetadata()
                .withName("data")
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .endVolumeClaimTemplate()
                .endSpec()
                .build();
    }
}

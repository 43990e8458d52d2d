package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ReplicationControllerBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.stream.Collectors;

/** Owners that get in each other's way: nobody's pods are taken, and nobody tries without end. */
class OverlappingOwnersTest {
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final PodTemplateSpec TEMPLATE =
            deployment("web", 1, "img:1").getSpec().getTemplate();

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void makeNamespace() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void ownersWithTheSameSelectorKeepTheirOwnPods() {
        cluster.server.add(
                new ReplicaSetBuilder()
                        .withNewMetadata()
                        .withName("set")
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .withReplicas(2)
                        .withNewSelector()
                        .addToMatchLabels("app", "web")
                        .endSelector()
                        .withTemplate(TEMPLATE)
                        .endSpec()
                        .build());
        cluster.server.add(
                new ReplicationControllerBuilder()
                        .withNewMetadata()
                        .withName("controller")
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .withReplicas(2)
                        .addToSelector("app", "web")
                        .withTemplate(TEMPLATE)
                        .endSpec()
                        .build());
        cluster.server.add(statefulSet("web"));
        Map<String, Long> wanted =
                Map.of("ReplicaSet", 2L, "ReplicationController", 2L, "StatefulSet", 1L);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertEquals(wanted, podsByOwner()));
            assertEquals(5, shop.created(PODS));

            cluster.server.add(pod("stray", "web"));

            eventually(() -> {
                assertEquals(wanted, podsByOwner());
                assertEquals(1, shop.messages("SuccessfulDelete").size());
            });
            assertEquals(5, shop.created(PODS));
        }
    }

    @Test
    void podThatHasAnOrdinalsNameStaysAndIsAskedForEverMoreRarely() {
        cluster.server.add(pod("web-0", "another"));
        cluster.server.add(statefulSet("web"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> assertTrue(shop.created(PODS) >= 5));

            // Twice the time for each further try: 20 of them would take an hour.
            assertTrue(shop.created(PODS) < 20);
            Pod other = cluster.find(Pod.class, "web-0").orElseThrow();
            assertEquals("another", other.getMetadata().getLabels().get("app"));
            var status = cluster.find(StatefulSet.class, "web").orElseThrow().getStatus();
            assertEquals(0, status.getReplicas());
        }
    }

    private Map<String, Long> podsByOwner() {
        return shop.pods().stream()
                .collect(
                        Collectors.groupingBy(
                                pod -> pod.getMetadata().getOwnerReferences().getFirst().getKind(),
                                Collectors.counting()));
    }

    private static Pod pod(String name, String app) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .addToLabels("app", app)
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
    }

    private static StatefulSet statefulSet(String name) {
        return new StatefulSetBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .withReplicas(1)
                .withNewSelector()
                .addToMatchLabels("app", name)
                .endSelector()
                .withTemplate(TEMPLATE)
                .endSpec()
                .build();
    }
}

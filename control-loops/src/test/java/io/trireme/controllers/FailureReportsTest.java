package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.configMap;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.workload.PodTemplateHash;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What controllers tell users when they cannot do their work, and that they do it once they can.
 */
class FailureReportsTest {
    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @BeforeEach
    void openCluster() {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager openManager() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    @Test
    void replicaSetThatCannotBeCreatedIsToldByConditionAndEvent() {
        shop.refuse("POST", "/replicasets");
        Deployment web = cluster.server.add(deployment("web", 1, "img:1"));
        String message =
                "Failed to create new replica set \"web-%s\": not today"
                        .formatted(PodTemplateHash.of(web.getSpec().getTemplate(), null));
        try (var _ = openManager()) {
            shop.awaitWarning("ReplicaSetCreateError", "Deployment/web", message);
            assertEquals(
                    List.of("Progressing False ReplicaSetCreateError " + message),
                    web().getStatus().getConditions().stream()
                            .map(one ->
                                    String.join(
                                            " ",
                                            one.getType(),
                                            one.getStatus(),
                                            one.getReason(),
                                            one.getMessage()))
                            .toList());

            cluster.server.clearInterceptors();

            eventually(() -> shop.assertComplete("web", 1));
        }
    }

    @Test
    void deploymentThatSelectsEveryPodIsSeenAndGetsNoReplicaSet() {
        Deployment greedy = deployment("web", 1, "img:1");
        greedy.getSpec().setSelector(new LabelSelector());
        cluster.server.add(greedy);
        try (var _ = openManager()) {
            shop.awaitWarning(
                    "SelectingAll",
                    "Deployment/web",
                    "This deployment is selecting all pods. A non-empty selector is required.");
            eventually(() -> assertEquals(1L, web().getStatus().getObservedGeneration()));
            assertEquals(List.of(), cluster.server.stored(ReplicaSet.class));
        }
    }

    @Test
    void endpointsThatCannotBeCreatedAreToldOf() {
        shop.refuse("POST", "/shop/endpoints");
        cluster.server.add(service("web", "ClusterIP", "web"));
        try (var _ = openManager()) {
            shop.awaitWarning(
                    "FailedToCreateEndpoint",
                    "Endpoints/web",
                    "Failed to create endpoint for service shop/web: not today");

            cluster.server.clearInterceptors();

            eventually(() -> assertTrue(cluster.find(Endpoints.class, "web").isPresent()));
        }
    }

    @Test
    void endpointsThatCannotBeUpdatedAreToldOf() {
        shop.refuse("PUT", "/endpoints/web");
        cluster.server.add(endpoints("web", 1));
        cluster.server.add(service("web", "ClusterIP", "web"));
        try (var _ = openManager()) {
            shop.awaitWarning(
                    "FailedToUpdateEndpoint",
                    "Endpoints/web",
                    "Failed to update endpoint shop/web: not today");

            cluster.server.clearInterceptors();

            eventually(() ->
                    assertEquals(
                            List.of(),
                            cluster.find(Endpoints.class, "web").orElseThrow().getSubsets()));
        }
    }

    @Test
    void addressesThatNoSliceHasRoomForAreToldOf() {
        cluster.server.add(service("manual", "ClusterIP", ""));
        cluster.server.add(endpoints("manual", 1003));
        try (var _ = openManager()) {
            shop.awaitWarning(
                    "TooManyAddressesToMirror",
                    "Endpoints/manual",
                    "A max of 1000 addresses can be mirrored to EndpointSlices per Endpoints subset."
                            + " 3 addresses were skipped");
            assertEquals(
                    List.of(1000),
                    cluster.server.stored(EndpointSlice.class).stream()
                            .map(slice -> slice.getEndpoints().size())
                            .toList());
        }
    }

    @Test
    void namespaceWhoseContentCannotBeDeletedSaysSoAndStays() throws InterruptedException {
        shop.refuse("DELETE", "/shop/configmaps");
        cluster.server.add(configMap("kept", List.of()));
        shop.deleteNamespace("shop");
        try (var _ = openManager()) {
            eventually(() ->
                    assertEquals(
                            "Failed to delete all resource types, 1 remaining: configmaps.: not today",
                            shop.namespaceCondition("NamespaceDeletionContentFailure")));
            assertEquals(List.of("kubernetes"), namespaceFinalizers());

            cluster.server.clearInterceptors();

            eventually(() -> assertEquals(List.of(), namespaceFinalizers()));
            assertEquals(Optional.empty(), cluster.find(ConfigMap.class, "kept"));
        }
    }

    @Test
    void namespaceStaysAndSaysSoWhileAGroupCannotBeDiscovered() throws InterruptedException {
        cluster.stale.add("example.com");
        cluster.server.add(configMap("known", List.of()));
        shop.deleteNamespace("shop");
        try (var _ = openManager()) {
            eventually(() ->
                    assertEquals(
                            "Discovery failed for some groups, 1 failing: example.com/v1",
                            shop.namespaceCondition("NamespaceDeletionDiscoveryFailure")));
            assertEquals(Optional.empty(), cluster.find(ConfigMap.class, "known"));
            assertEquals(List.of("kubernetes"), namespaceFinalizers());

            cluster.stale.clear();

            eventually(() -> assertEquals(List.of(), namespaceFinalizers()));
        }
    }

    private List<String> namespaceFinalizers() {
        return cluster.find(Namespace.class, "shop")
                .map(one -> one.getSpec().getFinalizers())
                .orElse(List.of());
    }

    private Deployment web() {
        return cluster.find(Deployment.class, "web").orElseThrow();
    }

    private static Endpoints endpoints(String name, int addresses) {
        return new EndpointsBuilder()
                .withNewMetadata()
                .withName(name)
                .withNamespace("shop")
                .endMetadata()
                .addNewSubset()
                .withAddresses(
                        IntStream.range(0, addresses)
                                .mapToObj(i -> "10.1.%d.%d".formatted(i / 250, i % 250 + 1))
                                .map(ip -> new EndpointAddressBuilder().withIp(ip).build())
                                .toList())
                .addNewPort(null, "http", 8080, "TCP")
                .endSubset()
                .build();
    }
}

package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.deployment;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.node;
import static io.trireme.controllers.TestObjects.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.LoadBalancerIngress;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.status.ApiStatus;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.controllers.nodeipam.ClusterCidrs;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class ServiceControllersTest {
    private static final String FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

    private final FakeCluster cluster = new FakeCluster();
    private final Shop shop = new Shop(cluster);

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void serviceHasEndpointsUntilItIsDeleted() throws InterruptedException {
        cluster.startKubelet();
        cluster.server.add(namespace("shop"));
        cluster.server.add(node(FakeCluster.NODE));
        cluster.server.add(deployment("web", 2, "img:1"));
        cluster.server.add(service("web", "ClusterIP", "web"));
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                var subset = endpoints("web").orElseThrow().getSubsets().getFirst();
                assertEquals(2, subset.getAddresses().size());
                assertEquals(8080, subset.getPorts().getFirst().getPort());
            });

            cluster.client.resource(Service.class).delete("shop", "web", DeleteOptions.DEFAULT);

            eventually(() -> assertTrue(endpoints("web").isEmpty()));
        }
    }

    @Test
    void endpointsMadeByHandAreMirroredUntilTheServiceHasASelector() throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(service("manual", "ClusterIP", ""));
        cluster.server.add(
                new EndpointsBuilder()
                        .withNewMetadata()
                        .withName("manual")
                        .withNamespace("shop")
                        .endMetadata()
                        .addNewSubset()
                        .addNewAddress()
                        .withIp("198.51.100.1")
                        .endAddress()
                        .addNewPort(null, "http", 8080, "TCP")
                        .endSubset()
                        .build());
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            eventually(() -> {
                EndpointSlice mirror = onlySlice();
                assertEquals("endpointslicemirroring-controller.k8s.io", managedBy(mirror));
                assertEquals(
                        List.of("198.51.100.1"), mirror.getEndpoints().getFirst().getAddresses());
            });

            patch("manual", "{\"spec\":{\"selector\":{\"app\":\"none\"}}}");

            eventually(() -> {
                assertEquals("endpointslice-controller.k8s.io", managedBy(onlySlice()));
                assertTrue(endpoints("manual").orElseThrow().getSubsets().isEmpty());
            });
        }
    }

    @Test
    void loadBalancerAddressesAreGivenOnceThoughLeadersChangeAndWritesFail()
            throws InterruptedException {
        var writes = new AtomicInteger();
        cluster.server.intercept(call -> {
            boolean status = call.method().equals("PUT") && call.pathAndQuery().endsWith("/status");
            if (status && writes.incrementAndGet() % 4 == 0) {
                throw new ApiClientException(
                        new ApiStatus(504, "Timeout", "may be applied", Optional.empty()));
            }
        });
        cluster.server.add(namespace("shop"));
        cluster.server.add(node("n1"));
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNetwork(
                                new NetworkConfig(
                                        Optional.of(
                                                AddressPool.parse(List.of("192.0.2.1-192.0.2.20"))),
                                        Optional.empty()));
        addBalanced(0, 10);
        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertTrue(addresses().size() >= 5));
        }
        addBalanced(10, 11);
        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertEquals(20, addresses().size()));
            assertEquals(20, addresses().stream().distinct().count());
            eventually(() -> assertTrue(!shop.messages("SyncLoadBalancerFailed").isEmpty()));

            // One that goes makes room for the one that waits.
            String going =
                    cluster.server.stored(Service.class).stream()
                            .filter(one -> !addresses(one).isEmpty())
                            .findFirst()
                            .orElseThrow()
                            .getMetadata()
                            .getName();
            cluster.client.resource(Service.class).delete("shop", going, DeleteOptions.DEFAULT);

            eventually(() -> {
                assertTrue(cluster.find(Service.class, going).isEmpty());
                assertEquals(20, addresses().stream().distinct().count());
            });
            eventually(() -> {
                assertTrue(!shop.messages("EnsuredLoadBalancer").isEmpty());
                assertTrue(!shop.messages("DeletedLoadBalancer").isEmpty());
            });
        }
    }

    @Test
    void serviceThatIsNoLongerBalancedLosesAddressAndFinalizerAndAClassIsLeftAlone()
            throws InterruptedException {
        cluster.server.add(namespace("shop"));
        cluster.server.add(service("web", "LoadBalancer", "web"));
        Service classed = service("other", "LoadBalancer", "web");
        classed.getSpec().setLoadBalancerClass("example.com/other");
        cluster.server.add(classed);
        var pool = AddressPool.parse(List.of("192.0.2.0/24"));
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNetwork(new NetworkConfig(Optional.of(pool), Optional.empty()));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> assertEquals(List.of("192.0.2.1"), addresses()));
            assertEquals(List.of(FINALIZER), finalizers("web"));

            patch("web", "{\"spec\":{\"type\":\"ClusterIP\"}}");

            eventually(() -> {
                assertEquals(List.of(), addresses());
                assertEquals(List.of(), finalizers("web"));
            });
            assertEquals(List.of(), finalizers("other"));
        }
    }

    @Test
    void nodesGetRangesOfTheirOwnAndTheTtlAnnotation() {
        var cidrs = ClusterCidrs.parse(List.of("10.244.0.0/22"), 24, 64, List.of());
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNetwork(new NetworkConfig(Optional.empty(), Optional.of(cidrs)));
        IntStream.rangeClosed(1, 5).forEach(i -> cluster.server.add(node("n" + i)));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                List<String> ranges =
                        cluster.server.stored(Node.class).stream()
                                .flatMap(node -> node.getSpec().getPodCIDRs().stream())
                                .sorted()
                                .toList();
                assertEquals(
                        List.of("10.244.0.0/24", "10.244.1.0/24", "10.244.2.0/24", "10.244.3.0/24"),
                        ranges);
                assertEquals(1, shop.messages("CIDRNotAvailable").size());
                assertTrue(
                        cluster.server.stored(Node.class).stream()
                                .map(node -> node.getMetadata().getAnnotations())
                                .allMatch(all ->
                                        "0".equals(all.get("node.alpha.kubernetes.io/ttl"))));
            });
        }
    }

    @Test
    void aRejectedNodeDoesNotHoldUpThePodCidrsOfTheOthers() {
        var attempts = new AtomicInteger();
        cluster.server.intercept(call -> {
            if (call.method().equals("PATCH")
                    && call.pathAndQuery().contains("/nodes/a-rejected")
                    && new String(call.body(), UTF_8).contains("podCIDR")) {
                attempts.incrementAndGet();
                throw new ApiClientException(
                        new ApiStatus(403, "Forbidden", "denied", Optional.empty()));
            }
        });
        var cidrs = ClusterCidrs.parse(List.of("10.244.0.0/16"), 24, 64, List.of());
        var config =
                ControllerManagerConfig.of("a", "PEM")
                        .withNetwork(new NetworkConfig(Optional.empty(), Optional.of(cidrs)));
        cluster.server.add(node("a-rejected"));
        IntStream.range(0, 100).forEach(i -> cluster.server.add(node("n" + i)));
        try (var _ = cluster.openManager(config)) {
            eventually(() -> {
                var ranges =
                        cluster.server.stored(Node.class).stream()
                                .flatMap(node -> node.getSpec().getPodCIDRs().stream());
                assertEquals(100, ranges.distinct().count());
            });
            // A batch that stopped at the rejected node would try it once for each other node.
            assertTrue(attempts.get() > 0 && attempts.get() < 30, attempts + " attempts");
        }
    }

    private void addBalanced(int from, int count) {
        IntStream.range(from, from + count)
                .forEach(i -> cluster.server.add(service("lb" + i, "LoadBalancer", "web")));
    }

    private List<String> addresses() {
        return cluster.server.stored(Service.class).stream()
                .flatMap(one -> addresses(one).stream())
                .toList();
    }

    private static List<String> addresses(Service service) {
        return service.getStatus() == null || service.getStatus().getLoadBalancer() == null
                ? List.of()
                : service.getStatus().getLoadBalancer().getIngress().stream()
                        .map(LoadBalancerIngress::getIp)
                        .toList();
    }

    private List<String> finalizers(String service) {
        return cluster.find(Service.class, service).orElseThrow().getMetadata().getFinalizers();
    }

    private Optional<Endpoints> endpoints(String name) {
        return cluster.find(Endpoints.class, name);
    }

    private EndpointSlice onlySlice() {
        List<EndpointSlice> slices = cluster.server.stored(EndpointSlice.class);
        assertEquals(1, slices.size());
        return slices.getFirst();
    }

    private static String managedBy(EndpointSlice slice) {
        return slice.getMetadata().getLabels().get("endpointslice.kubernetes.io/managed-by");
    }

    private void patch(String service, String body) throws InterruptedException {
        Service _ =
                cluster.client
                        .resource(Service.class)
                        .patch(
                                new ObjectKey("shop", service),
                                PatchType.MERGE,
                                body.getBytes(UTF_8));
    }
}

package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.TestObjects.node;
import static io.trireme.controllers.TestObjects.nodeLease;
import static io.trireme.controllers.TestObjects.podOn;
import static io.trireme.controllers.TestObjects.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.names.SuspicionReport;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** EndpointSlices and Endpoints while the nodes "a" and "b" report the node "x". */
final class SuspectedNodeEndpointsTest {
    private final FakeCluster cluster = new FakeCluster();
    private int pods;

    @BeforeEach
    void createServices() {
        cluster.server.add(namespace("shop"));
        for (String name : List.of("a", "b", "x")) {
            cluster.server.add(node(name));
            cluster.server.add(nodeLease(name));
        }
        addPod("web", "a");
        addPod("web", "x");
        addPod("single", "x");
        cluster.server.add(service("web", "ClusterIP", "web"));
        cluster.server.add(service("single", "ClusterIP", "single"));
        Service peers = service("peers", "ClusterIP", "web");
        peers.getSpec().setPublishNotReadyAddresses(true);
        cluster.server.add(peers);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void endpointsLeaveOnAgreementAndReturnWithAHeartbeat() throws InterruptedException {
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            awaitReady("web", "a", "x");

            report("a", "x");
            report("b", "x");
            awaitReady("web", "a");
            awaitReady("single", "x");
            awaitReady("peers", "a", "x");
            assertTrue(cluster.server.stored(Pod.class).stream().allMatch(PodStates::ready));

            patchLease("x", Map.of("spec", Map.of("leaseDurationSeconds", 4_000)));
            awaitReady("web", "a", "x");
        }
    }

    @Test
    void controllersWriteToALeaseIsNoHeartbeat() throws InterruptedException {
        cluster.server.add(node("y"));
        cluster.server.add(nodeLease("y"));
        addPod("web", "y");
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            awaitReady("web", "a", "x", "y");
            report("a", "x", "y");
            report("b", "x", "y");
            awaitReady("web", "a");

            var revoked = Map.of("annotations", Map.of("trireme.io/fence-revoked", "uid"));
            patchLease("x", Map.of("metadata", revoked));
            // The watch delivers this one later, so the first has been seen when it takes effect.
            patchLease("y", Map.of("spec", Map.of("leaseDurationSeconds", 4_000)));

            eventually(() -> assertTrue(readyInSlices("web").contains("y")));
            assertEquals(List.of("a", "y"), readyInSlices("web"));
        }
    }

    @Test
    void lastEndpointLeavesWhenAnotherIsReadyAndReturnsWithAWithdrawal()
            throws InterruptedException {
        report("a", "x");
        report("b", "x");
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            awaitReady("web", "a");
            awaitReady("single", "x");

            addPod("single", "b");
            awaitReady("single", "b");

            report("b");
            awaitReady("single", "b", "x");
        }
    }

    @Test
    void podOfADeletedNodeStandsInForNoEndpoint() throws InterruptedException {
        addPod("single", "deleted");
        report("a", "x");
        report("b", "x");
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"))) {
            awaitReady("web", "a");
            eventually(() -> assertEquals(List.of("x"), readyInSlices("single")));
        }
    }

    private void addPod(String app, String node) {
        Pod pod = podOn(node, app + "-" + node, 300);
        String address = "10.244.0." + ++pods;
        pod.getMetadata().setLabels(Map.of("app", app));
        pod.getStatus().setPodIP(address);
        pod.getStatus().setPodIPs(List.of(new PodIP(address)));
        cluster.server.add(pod);
    }

    private void report(String reporter, String... suspects) throws InterruptedException {
        var annotations = new SuspicionReport(List.of(suspects), "now").patch();
        Node _ =
                cluster.client
                        .resource(Node.class)
                        .patch(
                                ObjectKey.clusterScoped(reporter),
                                PatchType.MERGE,
                                Map.of("metadata", Map.of("annotations", annotations)));
    }

    private void patchLease(String node, Map<String, Object> patch) throws InterruptedException {
        Lease _ =
                cluster.client
                        .resource(Lease.class)
                        .patch(new ObjectKey("kube-node-lease", node), PatchType.MERGE, patch);
    }

    private void awaitReady(String service, String... nodes) {
        eventually(() -> {
            assertEquals(List.of(nodes), readyInSlices(service));
            assertEquals(List.of(nodes), readyInEndpoints(service));
        });
    }

    private List<String> readyInSlices(String service) {
        return cluster.server.stored(EndpointSlice.class).stream()
                .filter(slice -> slice.getMetadata().getName().startsWith(service))
                .flatMap(slice -> slice.getEndpoints().stream())
                .filter(endpoint -> endpoint.getConditions().getReady())
                .map(Endpoint::getNodeName)
                .sorted()
                .toList();
    }

    private List<String> readyInEndpoints(String service) {
        return cluster.server.stored(Endpoints.class).stream()
                .filter(endpoints -> endpoints.getMetadata().getName().equals(service))
                .flatMap(endpoints -> endpoints.getSubsets().stream())
                .flatMap(subset -> subset.getAddresses().stream())
                .map(EndpointAddress::getNodeName)
                .sorted()
                .toList();
    }
}

package io.trireme.node.loadbalancer;

import static io.trireme.node.loadbalancer.TestObjects.IPV4;
import static io.trireme.node.loadbalancer.TestObjects.IPV6;
import static io.trireme.node.loadbalancer.TestObjects.POOL;
import static io.trireme.node.loadbalancer.TestObjects.service;
import static io.trireme.node.loadbalancer.TestObjects.slice;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.node.announce.Candidacy;
import io.trireme.node.network.TestCluster;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

final class AnnouncementPlanTest {
    private final Node node = TestCluster.nodeObject("here", List.of(), "192.168.7.1");

    @Test
    void onlyIngressAddressesOfThePoolAreAnnounced() {
        Service service =
                service(
                        "Cluster",
                        "192.168.7.99",
                        "192.168.7.110",
                        "::c0a8:764",
                        "web; flush",
                        IPV4);
        service.getSpec().setExternalIPs(List.of("192.168.7.101"));
        service.getSpec().setLoadBalancerIP("192.168.7.102");

        assertEquals(List.of(Candidacy.FULL), candidacies(service));
    }

    @Test
    void otherLoadBalancersServicesAreNotAnnounced() {
        Service classed = service("Cluster", IPV4);
        classed.getSpec().setLoadBalancerClass("example.org/other");
        Service proxied = service("Cluster", IPV4);
        proxied.getStatus().getLoadBalancer().getIngress().getFirst().setIpMode("Proxy");
        Service changed = service("Cluster", IPV4);
        changed.getSpec().setType("NodePort");

        for (Service service : List.of(classed, proxied, changed)) {
            assertEquals(List.of(), candidacies(service));
        }
    }

    @Test
    void policyLocalNeedsAReadyEndpointOfTheFamilyOnThisNode() {
        Service service = service("Local", IPV4, IPV6);

        assertEquals(
                List.of(Candidacy.FULL, Candidacy.NONE),
                candidacies(service, slice("10.244.0.2", "here", true)));
        assertEquals(
                List.of(Candidacy.NONE, Candidacy.NONE),
                candidacies(
                        service,
                        slice("10.244.0.2", "here", false),
                        slice("fd44::2", "there", true)));
    }

    @Test
    void stateOfTheNodeLimitsItsCandidacy() {
        Service service = service("Cluster", IPV4);

        setCondition("Ready", "Unknown");
        assertEquals(List.of(Candidacy.FULL), candidacies(service));
        setCondition("Ready", "False");
        assertEquals(List.of(Candidacy.KEEP), candidacies(service));
        setCondition("NetworkUnavailable", "True");
        assertEquals(List.of(Candidacy.NONE), candidacies(service));
        node.getStatus().getConditions().getFirst().setReason("KubeletNetworkUnavailable");
        assertEquals(List.of(Candidacy.FULL), candidacies(service));
        setCondition("Ready", "True");
        node.getMetadata()
                .setLabels(Map.of("node.kubernetes.io/exclude-from-external-load-balancers", ""));
        assertEquals(List.of(Candidacy.NONE), candidacies(service));
    }

    private void setCondition(String type, String status) {
        node.getStatus()
                .setConditions(
                        List.of(
                                new NodeConditionBuilder()
                                        .withType(type)
                                        .withStatus(status)
                                        .build()));
    }

    private List<Candidacy> candidacies(Service service, EndpointSlice... slices) {
        return AnnouncementPlan.of(
                        List.of(service), _ -> List.of(slices), Optional.of(node), POOL::contains)
                .addresses()
                .values()
                .stream()
                .map(AnnouncementPlan.Entry::candidacy)
                .toList();
    }
}

package io.trireme.node.proxy;

import static io.trireme.node.proxy.TestService.loadBalancer;
import static io.trireme.node.proxy.TestService.notReady;
import static io.trireme.node.proxy.TestService.ready;
import static io.trireme.node.proxy.TestService.service;
import static io.trireme.node.proxy.TestService.slice;
import static io.trireme.node.proxy.TestService.terminating;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.ForNode;
import io.trireme.api.pod.SourceRanges;
import io.trireme.node.proxy.ServicePlan.HealthCheck;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class ServicePlanTest {
    private static final LocalNode NODE =
            new LocalNode("here", "east", List.of(), List.of(InetAddress.ofLiteral("192.0.2.1")));

    private final Service web = service("web", "10.96.0.5");
    private final Service balanced = loadBalancer("web", "10.96.0.5", 30000, "203.0.113.1");

    @Test
    void headlessExternalNameAndForeignServicesAreSkipped() {
        web.getMetadata().setLabels(Map.of("service.kubernetes.io/service-proxy-name", "other"));
        balanced.getSpec().setType("ExternalName");

        for (Service service :
                List.of(web, balanced, service("headless", "None"), service("unassigned", ""))) {
            assertEquals(ServicePlan.NONE, plan(service, ready("10.0.0.1", "here")));
        }
    }

    @Test
    void terminatingEndpointsAreUsedOnlyWithoutReadyOnes() {
        Endpoint draining = terminating("10.0.0.2", "here");
        Endpoint starting = notReady("10.0.0.3", "here");

        assertEquals(
                "[10.0.0.1:8080]", target(web, ready("10.0.0.1", "there"), draining, starting));
        assertEquals("[10.0.0.2:8080]", target(web, draining, starting));
        assertEquals("Reject[]", target(web, starting));
    }

    @Test
    void policyLocalPrefersALocalTerminatingEndpointToARemoteOne() {
        web.getSpec().setInternalTrafficPolicy("Local");

        assertEquals(
                "[10.0.0.2:8080]",
                target(web, ready("10.0.0.1", "there"), terminating("10.0.0.2", "here")));
        assertEquals("Drop[]", target(web, ready("10.0.0.1", "there")));
        assertEquals("Reject[]", target(web));
    }

    @Test
    void hintsApplyOnlyIfAllEndpointsHaveThemAndOneMatches() {
        Endpoint east = inZone("10.0.0.1", "east");
        Endpoint west = inZone("10.0.0.2", "west");

        assertEquals("[10.0.0.1:8080]", target(web, east, west));
        assertEquals("[10.0.0.2:8080]", target(web, west));
        assertEquals(
                "[10.0.0.1:8080, 10.0.0.3:8080]", target(web, east, ready("10.0.0.3", "there")));
    }

    @Test
    void nodeHintsComeBeforeZoneHints() {
        Endpoint east = inZone("10.0.0.1", "east");
        Endpoint west = inZone("10.0.0.2", "west");
        east.getHints().setForNodes(List.of(new ForNode("there")));
        west.getHints().setForNodes(List.of(new ForNode("here")));

        assertEquals("[10.0.0.2:8080]", target(web, east, west));
    }

    @Test
    void slicesAreMergedByPortNameAndFamily() {
        EndpointSlice otherPort = slice("web", "IPv4", ready("10.0.0.1", "there"));
        otherPort.getPorts().getFirst().setPort(9090);
        EndpointSlice otherName = slice("web", "IPv4", ready("10.0.0.9", "there"));
        otherName.getPorts().getFirst().setName("metrics");
        EndpointSlice twice = slice("web", "IPv4", ready("10.0.0.1", "there"));

        var plan =
                ServicePlan.of(
                        web,
                        List.of(
                                otherPort,
                                otherName,
                                twice,
                                twice,
                                slice("web", "IPv6", ready("fd00::1", "there"))),
                        NODE);

        assertEquals(
                "[10.0.0.1:8080, 10.0.0.1:9090]", describe(plan.frontends().getFirst().target()));
    }

    @Test
    void ingressInProxyModeGetsNoRules() {
        assertEquals(
                List.of("10.96.0.5 port 80/TCP", "203.0.113.1 port 80/TCP", "node port 30000/TCP"),
                tcpFrontends(plan(balanced)));

        balanced.getStatus().getLoadBalancer().getIngress().getFirst().setIpMode("Proxy");

        assertEquals(
                List.of("10.96.0.5 port 80/TCP", "node port 30000/TCP"),
                tcpFrontends(plan(balanced)));
    }

    @Test
    void invalidPartsAreReportedAndAnInvalidSourceRangeAdmitsNobody() {
        balanced.getSpec().setExternalIPs(List.of("127.0.0.1", "x"));
        balanced.getSpec().setLoadBalancerSourceRanges(List.of("10.0.0.0"));
        balanced.getSpec().getPorts().getLast().setPort(0);

        ServicePlan plan = plan(balanced, ready("fd00::1", "here"));

        assertEquals(
                List.of(
                        "invalid endpoint address \"fd00::1\"",
                        "invalid source range \"10.0.0.0\"",
                        "invalid address \"127.0.0.1\"",
                        "invalid address \"x\"",
                        "invalid port 0/UDP"),
                plan.problems());
        assertEquals(Optional.of(List.of()), plan.frontends().get(1).sourceRanges());
    }

    @Test
    void annotationGivesTheSourceRangesUnlessTheSpecHasSome() {
        balanced.getMetadata()
                .setAnnotations(Map.of(SourceRanges.ANNOTATION, "10.1.0.0/16, 10.2.0.0/16"));
        balanced.getSpec().setLoadBalancerSourceRanges(List.of());
        assertEquals(List.of("[10.1.0.0/16, 10.2.0.0/16]"), sourceRanges(plan(balanced)));

        balanced.getSpec().setLoadBalancerSourceRanges(List.of("10.3.0.0/16"));
        assertEquals(List.of("[10.3.0.0/16]"), sourceRanges(plan(balanced)));
    }

    @Test
    void nodeInASourceRangeMayAlsoConnectFromTheLoadBalancersAddress() {
        balanced.getSpec().setLoadBalancerSourceRanges(List.of("192.0.2.0/24"));
        assertEquals(List.of("[192.0.2.0/24, 203.0.113.1/32]"), sourceRanges(plan(balanced)));
    }

    private static List<String> sourceRanges(ServicePlan plan) {
        return plan.frontends().stream()
                .flatMap(frontend -> frontend.sourceRanges().stream())
                .map(List::toString)
                .distinct()
                .toList();
    }

    @Test
    void healthCheckCountsReadyLocalEndpointsOnce() {
        balanced.getSpec().setExternalTrafficPolicy("Local");
        balanced.getSpec().setHealthCheckNodePort(30001);

        ServicePlan plan =
                plan(
                        balanced,
                        ready("10.0.0.1", "here"),
                        terminating("10.0.0.2", "here"),
                        ready("10.0.0.3", "there"));

        assertEquals(Optional.of(new HealthCheck(30001, 1)), plan.healthCheck());
    }

    @Test
    void suspectedNodeIsAvoidedUnlessItHasTheLastEndpoints() {
        Endpoint suspected = ready("10.0.0.1", "lost");

        assertEquals("[10.0.0.2:8080]", avoidingLost(suspected, ready("10.0.0.2", null)));
        assertEquals("[10.0.0.2:8080]", avoidingLost(suspected, terminating("10.0.0.2", "here")));
        assertEquals("[10.0.0.1:8080]", avoidingLost(suspected, notReady("10.0.0.2", "here")));
        assertEquals("[10.0.0.1:8080]", avoidingLost(suspected));
    }

    @Test
    void trafficLeavesTheZoneIfItsEndpointsAreSuspected() {
        Endpoint near = inZone("10.0.0.1", "east").edit().withNodeName("lost").build();

        assertEquals("[10.0.0.2:8080]", avoidingLost(near, inZone("10.0.0.2", "west")));
    }

    @Test
    void serviceThatPublishesNotReadyAddressesKeepsSuspectedOnes() {
        web.getSpec().setPublishNotReadyAddresses(true);

        assertEquals(
                "[10.0.0.1:8080, 10.0.0.2:8080]",
                avoidingLost(ready("10.0.0.1", "lost"), ready("10.0.0.2", "here")));
    }

    private String avoidingLost(Endpoint... endpoints) {
        var plan =
                ServicePlan.of(
                        web,
                        List.of(slice("web", "IPv4", endpoints)),
                        NODE,
                        new Suspects(Set.of("lost"), Set.of()));
        return describe(plan.frontends().getFirst().target());
    }

    private static ServicePlan plan(Service service, Endpoint... endpoints) {
        return ServicePlan.of(service, List.of(slice("web", "IPv4", endpoints)), NODE);
    }

    private static String target(Service service, Endpoint... endpoints) {
        return describe(plan(service, endpoints).frontends().getFirst().target());
    }

    private static String describe(Target target) {
        return target instanceof Target.Balance balance
                ? balance.backends().toString()
                : target.toString();
    }

    private static List<String> tcpFrontends(ServicePlan plan) {
        return plan.frontends().stream()
                .map(frontend -> frontend.frontend().toString())
                .filter(text -> text.endsWith("TCP"))
                .toList();
    }

    private static Endpoint inZone(String address, String zone) {
        return ready(address, "there").edit().withNewHints().addNewForZone(zone).endHints().build();
    }
}

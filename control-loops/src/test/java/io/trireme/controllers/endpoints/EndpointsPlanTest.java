package io.trireme.controllers.endpoints;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceSpecBuilder;
import io.trireme.controllers.service.Backends;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class EndpointsPlanTest {
    /** A Service and pods, and the subsets: {@code [ports] ready | not ready}. */
    record Case(
            String name,
            Consumer<ServiceSpecBuilder> service,
            List<Pod> pods,
            List<String> subsets) {
        static Case of(
                String name,
                Consumer<ServiceSpecBuilder> service,
                List<Pod> pods,
                String... subsets) {
            return new Case(name, service, pods, List.of(subsets));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> cases() {
        var three =
                Backends.pods(
                        "b 10.0.0.2 ready host=h", "a 10.0.0.1", "c 10.0.0.3 ready terminating");
        var named =
                Backends.pods(
                        "a 10.0.0.1 ready port=web:8080 port=dns:53", "b 10.0.0.2 port=web:9090");
        return Stream.of(
                Case.of("no pods", _ -> {}, List.of()),
                Case.of(
                        "ready ones apart from others, without those that go",
                        _ -> {},
                        three,
                        "[http:8080] 10.0.0.2(h) | 10.0.0.1"),
                Case.of(
                        "all are published as ready, also those that go",
                        spec -> spec.withPublishNotReadyAddresses(true),
                        three,
                        "[http:8080] 10.0.0.1,10.0.0.2(h),10.0.0.3 | "),
                Case.of(
                        "finished pods and those without an address are none",
                        _ -> {},
                        Backends.pods("a 10.0.0.1 finished", "b -")),
                Case.of(
                        "pods with other ports under a name have a subset of their own",
                        spec ->
                                spec.editFirstPort()
                                        .withTargetPort(new IntOrString("web"))
                                        .endPort()
                                        .addNewPort()
                                        .withName("dns")
                                        .withPort(53)
                                        .withTargetPort(new IntOrString("dns"))
                                        .endPort(),
                        named,
                        "[http:8080,dns:53] 10.0.0.1 | ",
                        "[http:9090]  | 10.0.0.2"),
                Case.of(
                        "a headless Service needs no ports",
                        spec -> spec.withPorts(List.of()).withClusterIP("None"),
                        three,
                        "[] 10.0.0.2(h) | 10.0.0.1"),
                Case.of("any other does", spec -> spec.withPorts(List.of()), three),
                Case.of(
                        "addresses are of the first family",
                        spec -> spec.withIpFamilies("IPv6", "IPv4"),
                        Backends.pods("a 10.0.0.1,fd00::1 ready", "b 10.0.0.2 ready"),
                        "[http:8080] fd00::1 | "));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void subsetsAreThoseOfThePods(Case one) {
        Service service = Backends.service(one.service());

        Endpoints created = plan(service, one.pods(), Optional.empty()).orElseThrow();

        assertEquals(one.subsets(), texts(created));
        assertEquals(Optional.empty(), plan(service, one.pods(), Optional.of(created)));
    }

    @Test
    void labelsAreTheServicesAndOthersAnnotationsStay() {
        Endpoints made =
                new EndpointsBuilder()
                        .withNewMetadata()
                        .withName("web")
                        .withNamespace("shop")
                        .withResourceVersion("7")
                        .withLabels(Map.of("l", "1"))
                        .withAnnotations(Map.of("a", "1"))
                        .endMetadata()
                        .build();
        Service headless = Backends.service(spec -> spec.withClusterIP("None"));

        var metadata = plan(headless, List.of(), Optional.of(made)).orElseThrow().getMetadata();

        assertEquals(
                Map.of(
                        "color",
                        "blue",
                        "endpoints.kubernetes.io/managed-by",
                        "endpoint-controller",
                        "service.kubernetes.io/headless",
                        ""),
                metadata.getLabels());
        assertEquals(
                Map.of(
                        "a",
                        "1",
                        "endpoints.kubernetes.io/last-change-trigger-time",
                        "2026-01-01T00:00:00Z"),
                metadata.getAnnotations());
        assertEquals("7", metadata.getResourceVersion());
    }

    @Test
    void moreThanAThousandAddressesAreTruncatedAndSaySo() {
        Service service = Backends.service(_ -> {});
        List<Pod> crowd = crowd(900, 300);

        Endpoints full = plan(service, crowd, Optional.empty()).orElseThrow();

        EndpointSubset subset = full.getSubsets().getFirst();
        assertEquals(900, subset.getAddresses().size());
        assertEquals(100, subset.getNotReadyAddresses().size());
        assertEquals("truncated", overCapacity(full));
        assertEquals(Optional.empty(), plan(service, crowd, Optional.of(full)));

        Endpoints onlyReady = plan(service, crowd(1500, 10), Optional.of(full)).orElseThrow();
        assertEquals(1000, onlyReady.getSubsets().getFirst().getAddresses().size());
        assertTrue(onlyReady.getSubsets().getFirst().getNotReadyAddresses().isEmpty());

        Endpoints fewer = plan(service, crowd(10, 0), Optional.of(full)).orElseThrow();
        assertFalse(fewer.getMetadata().getAnnotations().containsKey(OVER_CAPACITY));
    }

    private static final String OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";

    private static String overCapacity(Endpoints endpoints) {
        return endpoints.getMetadata().getAnnotations().get(OVER_CAPACITY);
    }

    private static List<Pod> crowd(int ready, int notReady) {
        return IntStream.range(0, ready + notReady)
                .mapToObj(i ->
                        "p%d 10.1.%d.%d%s"
                                .formatted(i, i / 250, i % 250, i < ready ? " ready" : ""))
                .flatMap(line -> Backends.pods(line).stream())
                .toList();
    }

    private static Optional<Endpoints> plan(
            Service service, List<Pod> pods, Optional<Endpoints> existing) {
        return EndpointsPlan.of(service, pods, existing);
    }

    private static List<String> texts(Endpoints endpoints) {
        return endpoints.getSubsets().stream()
                .map(subset ->
                        subset.getPorts().stream()
                                        .map(port -> port.getName() + ":" + port.getPort())
                                        .collect(Collectors.joining(",", "[", "] "))
                                + text(subset.getAddresses())
                                + " | "
                                + text(subset.getNotReadyAddresses()))
                .toList();
    }

    private static String text(List<EndpointAddress> addresses) {
        return addresses.stream()
                .map(one ->
                        one.getIp()
                                + (one.getHostname() == null ? "" : "(" + one.getHostname() + ")"))
                .collect(Collectors.joining(","));
    }
}

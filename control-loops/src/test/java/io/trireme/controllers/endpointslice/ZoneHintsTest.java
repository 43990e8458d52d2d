package io.trireme.controllers.endpointslice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.service.Backends;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The annotation {@code service.kubernetes.io/topology-mode: Auto}. */
class ZoneHintsTest {
    private static final Service AUTO =
            new ServiceBuilder(Backends.service(_ -> {}))
                    .editMetadata()
                    .addToAnnotations("service.kubernetes.io/topology-mode", "Auto")
                    .endMetadata()
                    .build();

    /** Nodes, how many endpoints are on each, and the hints or why there are none. */
    record Case(String name, FakeNodes nodes, List<Integer> endpoints, String expected) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> cases() {
        var two = new FakeNodes("n1 z1 4", "n2 z2 4");
        return Stream.of(
                new Case("traffic stays in its zone", two, List.of(2, 2), "@z1@z1@z2@z2"),
                new Case("a zone with too few borrows", two, List.of(5, 1), "@z2@z2@z1@z1@z1@z2"),
                new Case(
                        "a larger zone gets more",
                        new FakeNodes("n1 z1 12", "n2 z2 4"),
                        List.of(2, 2),
                        "@z1@z1@z1@z2"),
                new Case(
                        "one zone only",
                        new FakeNodes("n1 z1 4"),
                        List.of(4),
                        "Insufficient Node information: allocatable CPU or zone not specified on"
                                + " one or more nodes"),
                new Case(
                        "a node without a zone",
                        new FakeNodes("n1 z1 4", "n2 z2 4", "n3 - 4"),
                        List.of(2, 2),
                        "Insufficient Node information: allocatable CPU or zone not specified on"
                                + " one or more nodes"),
                new Case(
                        "fewer endpoints than zones",
                        two,
                        List.of(1),
                        "Insufficient number of endpoints (1 endpoints, 2 zones)"),
                new Case(
                        "too few for each zone to have its part",
                        new FakeNodes("n1 z1 10", "n2 z2 1"),
                        List.of(2),
                        "Unable to allocate minimum required endpoints to each zone without"
                                + " exceeding overload threshold (2 endpoints, 2 zones)"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void zonesGetTheirPartOrNobodyDoes(Case one) {
        var plan = EndpointSlicePlan.of(AUTO, pods(one.endpoints()), one.nodes(), List.of());

        String slice = Backends.texts(plan.changes().create()).getFirst();
        var notice = plan.notices().getFirst();
        if (one.expected().startsWith("@")) {
            assertEquals(one.expected(), slice.replaceAll("[^@]*(@z\\d)", "$1"));
            assertEquals("TopologyAwareHintsEnabled", notice.reason());
        } else {
            assertTrue(!slice.contains("@"), slice);
            assertEquals("TopologyAwareHintsDisabled", notice.reason());
            assertEquals(one.expected() + ", addressType: IPv4", notice.message());
        }
    }

    @Test
    void hintsStayAsLongAsTheyDo() {
        var nodes = new FakeNodes("n1 z1 4", "n2 z2 4");
        List<EndpointSlice> stored =
                Backends.written(
                        EndpointSlicePlan.of(AUTO, pods(List.of(5, 1)), nodes, List.of()).changes(),
                        List.of());

        var same = EndpointSlicePlan.of(AUTO, pods(List.of(5, 1)), nodes, stored);
        assertTrue(same.changes().isEmpty());
        assertTrue(same.notices().isEmpty());

        var grown = new FakeNodes("n1 z1 12", "n2 z2 2");
        var moved = EndpointSlicePlan.of(AUTO, pods(List.of(5, 1)), grown, stored);
        assertEquals(1, moved.changes().update().size());
    }

    private static List<Pod> pods(List<Integer> onEachNode) {
        return IntStream.range(0, onEachNode.size())
                .boxed()
                .flatMap(node ->
                        IntStream.range(0, onEachNode.get(node))
                                .mapToObj(i ->
                                        "p%d-%d 10.0.%d.%d ready node=n%d"
                                                .formatted(node, i, node, i + 1, node + 1)))
                .flatMap(line -> Backends.pods(line).stream())
                .toList();
    }
}

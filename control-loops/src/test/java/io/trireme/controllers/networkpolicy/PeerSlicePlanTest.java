package io.trireme.controllers.networkpolicy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.networkpolicy.PeerSlicePlan.Member;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

final class PeerSlicePlanTest {
    private static List<Member> members(int first, int end) {
        return IntStream.range(first, end)
                .mapToObj(i -> new Member("10.0." + i / 256 + "." + i % 256, 0, "uid" + i))
                .toList();
    }

    private static List<Integer> sizes(List<EndpointSlice> slices) {
        return slices.stream().map(slice -> slice.getEndpoints().size()).toList();
    }

    @Test
    void membersStayInTheirSlices() {
        List<EndpointSlice> existing = PeerSlicePlan.of("g", members(0, 600), List.of()).create();
        assertEquals(List.of(250, 250, 100), sizes(existing));

        assertEquals(
                new PeerSlicePlan(List.of(), List.of(), List.of()),
                PeerSlicePlan.of("g", members(0, 600), existing));
        var shifted = PeerSlicePlan.of("g", members(1, 601), existing);
        assertEquals(List.of(250), sizes(shifted.update()));
        assertEquals(List.of(), shifted.create());
        assertEquals(
                List.of(existing.getFirst()),
                PeerSlicePlan.of("g", members(250, 600), existing).delete());
    }

    @Test
    void emptyListsMayBeNull() {
        List<EndpointSlice> existing = PeerSlicePlan.of("g", members(0, 1), List.of()).create();
        existing.getFirst().setPorts(null);
        assertEquals(List.of(2), sizes(PeerSlicePlan.of("g", members(0, 2), existing).update()));

        existing.getFirst().setEndpoints(null);
        assertEquals(existing, PeerSlicePlan.of("g", List.of(), existing).delete());
    }

    @Test
    void eachFamilyAndPortHasItsOwnSlice() {
        var members =
                List.of(
                        new Member("10.0.0.1", 80, "a"),
                        new Member("fd00::1", 80, "a"),
                        new Member("10.0.0.2", 81, "b"));

        assertEquals(
                List.of("peers-g-0 IPv4 80", "peers-g-1 IPv6 80", "peers-g-2 IPv4 81"),
                PeerSlicePlan.of("g", members, List.of()).create().stream()
                        .map(one ->
                                one.getMetadata().getName()
                                        + " "
                                        + one.getAddressType()
                                        + " "
                                        + one.getPorts().getFirst().getPort())
                        .toList());
    }
}

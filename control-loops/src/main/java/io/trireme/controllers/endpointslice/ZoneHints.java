package io.trireme.controllers.endpointslice;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.trireme.controllers.service.SliceContent;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The hints that the annotation {@code service.kubernetes.io/topology-mode: Auto} asks for: traffic
 * stays in its zone as long as every zone has endpoints for its share of it; some are lent to other
 * zones for that (KEP-2433). Slices whose hints still do are left as they are.
 *
 * @param slices with their hints
 * @param refusal why there can't be any; then the slices have none
 */
record ZoneHints(List<SliceContent> slices, Optional<String> refusal) {
    /** The older name wins when both are there. */
    private static final List<String> ANNOTATIONS =
            List.of(
                    "service.kubernetes.io/topology-aware-hints",
                    "service.kubernetes.io/topology-mode");

    static boolean wanted(Service service) {
        Map<String, String> annotations = service.getMetadata().getAnnotations();
        return annotations != null
                && ANNOTATIONS.stream()
                        .filter(annotations::containsKey)
                        .findFirst()
                        .map(annotations::get)
                        .filter(mode -> mode.equals("Auto") || mode.equals("auto"))
                        .isPresent();
    }

    /** The slices of one address family with hints, if there can be any. */
    static ZoneHints of(ZoneShares shares, List<SliceContent> slices) {
        int endpoints = (int) ready(slices).count();
        int zones = shares.byZone().size();
        String counts = " (%d endpoints, %d zones)".formatted(endpoints, zones);
        if (zones == 0) {
            return refused(
                    slices,
                    "Insufficient Node information: allocatable CPU or zone not specified on one or"
                            + " more nodes");
        }
        if (endpoints < zones) {
            return refused(slices, "Insufficient number of endpoints" + counts);
        }
        var allocations = ZoneAllocation.of(shares, endpoints);
        if (allocations.isEmpty()) {
            return refused(
                    slices,
                    "Unable to allocate minimum required endpoints to each zone without exceeding"
                            + " overload threshold"
                            + counts);
        }
        if (ready(slices).anyMatch(endpoint -> endpoint.getZone() == null)) {
            return refused(slices, "One or more endpoints do not have a zone specified");
        }
        return new ZoneHints(new Assigning(allocations.get()).assign(slices), Optional.empty());
    }

    private static ZoneHints refused(List<SliceContent> slices, String why) {
        return new ZoneHints(
                slices.stream().map(slice -> hinted(slice, TrafficHints.NONE)).toList(),
                Optional.of(why));
    }

    private static SliceContent hinted(SliceContent slice, TrafficHints hints) {
        return slice.withEndpoints(slice.endpoints().stream().map(hints::apply).toList());
    }

    private static Stream<Endpoint> ready(List<SliceContent> slices) {
        return slices.stream()
                .flatMap(slice -> slice.endpoints().stream())
                .filter(ZoneHints::ready);
    }

    private static boolean ready(Endpoint endpoint) {
        return Boolean.TRUE.equals(endpoint.getConditions().getReady());
    }

    /** Gives each endpoint a zone. */
    private static final class Assigning {
        private final SortedMap<String, ZoneAllocation> allocations;

        /** Endpoints meant for each zone so far. */
        private final SortedMap<String, Integer> assigned = new TreeMap<>();

        Assigning(SortedMap<String, ZoneAllocation> allocations) {
            this.allocations = allocations;
        }

        List<SliceContent> assign(List<SliceContent> slices) {
            List<SliceContent> open = new ArrayList<>();
            List<SliceContent> done = new ArrayList<>();
            for (SliceContent slice : slices) {
                if (keeps(slice)) {
                    done.add(slice);
                } else {
                    open.add(hinted(slice, TrafficHints.SAME_ZONE));
                }
            }
            open.forEach(slice -> count(slice.endpoints()));
            SortedMap<String, Integer> moves = ZoneAllocation.moves(allocations, assigned);
            open.forEach(slice -> done.add(slice.withEndpoints(lend(slice.endpoints(), moves))));
            return done;
        }

        /** Whether the hints of an unchanged slice leave every zone its fewest endpoints. */
        private boolean keeps(SliceContent slice) {
            if (!slice.isStored()) {
                return false;
            }
            SortedMap<String, Integer> here = new TreeMap<>();
            for (Endpoint endpoint : slice.endpoints()) {
                List<String> zones = SliceContent.zones(endpoint);
                if (ready(endpoint) && zones.isEmpty()) {
                    return false;
                }
                zones.forEach(zone -> here.merge(zone, 1, Integer::sum));
            }
            for (var zone : here.entrySet()) {
                ZoneAllocation allocation = allocations.get(zone.getKey());
                int sum = zone.getValue() + assigned.getOrDefault(zone.getKey(), 0);
                if (allocation == null || sum > allocation.max()) {
                    return false;
                }
            }
            here.forEach((zone, count) -> assigned.merge(zone, count, Integer::sum));
            return true;
        }

        private void count(List<Endpoint> endpoints) {
            endpoints.stream()
                    .filter(ZoneHints::ready)
                    .forEach(endpoint -> assigned.merge(endpoint.getZone(), 1, Integer::sum));
        }

        private static List<Endpoint> lend(
                List<Endpoint> endpoints, SortedMap<String, Integer> moves) {
            List<Endpoint> lent = new ArrayList<>();
            for (Endpoint endpoint : endpoints) {
                Optional<String> taker =
                        ready(endpoint) && moves.getOrDefault(endpoint.getZone(), 0) > 0
                                ? moves.entrySet().stream()
                                        .filter(zone -> zone.getValue() < 0)
                                        .map(Map.Entry::getKey)
                                        .findFirst()
                                : Optional.empty();
                taker.ifPresent(zone -> {
                    moves.merge(endpoint.getZone(), -1, Integer::sum);
                    moves.merge(zone, 1, Integer::sum);
                });
                lent.add(taker.map(zone -> meantFor(endpoint, zone)).orElse(endpoint));
            }
            return lent;
        }

        private static Endpoint meantFor(Endpoint endpoint, String zone) {
            return new EndpointBuilder(endpoint)
                    .withNewHints()
                    .addNewForZone(zone)
                    .endHints()
                    .build();
        }
    }
}

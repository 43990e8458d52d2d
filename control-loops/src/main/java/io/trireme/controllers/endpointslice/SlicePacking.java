package io.trireme.controllers.endpointslice;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.service.SliceContent;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How endpoints of the same ports and family lie in slices. All who watch a slice get it whole when
 * an endpoint in it changes, so few slices are touched, even if some stay half empty: endpoints
 * stay where they are; new ones go first into slices that change anyway, the fullest first, then
 * all together into one slice that has room, and else into new slices (KEP-752).
 *
 * @param slices that hold the endpoints now
 * @param unused slices in which nothing is left
 */
record SlicePacking(List<SliceContent> slices, List<EndpointSlice> unused) {
    static final int ENDPOINTS_MAX = 100;

    /** A stored slice while it is filled. */
    private record Filling(EndpointSlice slice, List<Endpoint> endpoints, boolean changed) {
        int free() {
            return ENDPOINTS_MAX - endpoints.size();
        }
    }

    static SlicePacking of(
            String family,
            List<EndpointPort> ports,
            List<Endpoint> wanted,
            List<EndpointSlice> stored) {
        Map<String, Endpoint> missing = new LinkedHashMap<>();
        wanted.forEach(endpoint -> missing.put(key(endpoint), endpoint));
        List<Filling> fillings = new ArrayList<>();
        List<EndpointSlice> unused = new ArrayList<>();
        for (EndpointSlice slice : stored) {
            Filling filling = keep(slice, missing);
            if (filling.endpoints().isEmpty()) {
                unused.add(slice);
            } else {
                fillings.add(filling);
            }
        }
        List<Endpoint> left = new ArrayList<>(missing.values());
        fillings.stream()
                .filter(Filling::changed)
                .sorted(Comparator.comparingInt(Filling::free))
                .forEach(filling -> take(left, filling.free(), filling.endpoints()));
        List<SliceContent> slices = new ArrayList<>();
        while (!left.isEmpty()) {
            Optional<Filling> room = roomForAll(fillings, left.size());
            List<Endpoint> into = room.map(Filling::endpoints).orElseGet(ArrayList::new);
            take(left, ENDPOINTS_MAX - into.size(), into);
            if (room.isEmpty()) {
                slices.add(new SliceContent(Optional.empty(), family, ports, into));
            }
        }
        fillings.forEach(filling ->
                slices.add(
                        new SliceContent(
                                Optional.of(filling.slice()), family, ports, filling.endpoints())));
        return new SlicePacking(slices, unused);
    }

    /** What stays in a slice. An endpoint that did not change keeps its hints. */
    private static Filling keep(EndpointSlice slice, Map<String, Endpoint> missing) {
        List<Endpoint> present = SliceContent.endpoints(slice);
        List<Endpoint> kept = new ArrayList<>();
        boolean changed = false;
        for (Endpoint before : present) {
            Endpoint now = missing.remove(key(before));
            boolean same = now != null && SliceContent.sameButForHints(before, now);
            changed |= !same;
            if (now != null) {
                kept.add(same ? before : now);
            }
        }
        return new Filling(slice, kept, changed);
    }

    /** The fullest slice in which so many find room. */
    private static Optional<Filling> roomForAll(List<Filling> fillings, int count) {
        return fillings.stream()
                .filter(filling -> filling.free() >= count)
                .min(Comparator.comparingInt(Filling::free));
    }

    private static void take(List<Endpoint> from, int count, List<Endpoint> into) {
        List<Endpoint> part = from.subList(0, Math.min(count, from.size()));
        into.addAll(part);
        part.clear();
    }

    private static String key(Endpoint endpoint) {
        return endpoint.getTargetRef() == null
                ? String.join(",", endpoint.getAddresses())
                : endpoint.getTargetRef().getUid();
    }
}

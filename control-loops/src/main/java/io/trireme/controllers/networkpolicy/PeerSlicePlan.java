package io.trireme.controllers.networkpolicy;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;
import io.trireme.api.pod.PeerGroup;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The writes that bring one group's slices up to date. A member stays in its slice, so nodes never
 * miss it between two writes. Names are predictable, so a stale cache causes a conflict and no
 * duplicate.
 */
record PeerSlicePlan(
        List<EndpointSlice> create, List<EndpointSlice> update, List<EndpointSlice> delete) {
    static final int ENDPOINTS_MAX = 250;

    /**
     * @param port zero unless the group is a named port
     */
    record Member(String address, int port, String podUid) {
        private Kind kind() {
            return new Kind(address.contains(":") ? "IPv6" : "IPv4", port);
        }
    }

    /** The properties that all endpoints of a slice share. */
    private record Kind(String addressType, int port) {
        static Kind of(EndpointSlice slice) {
            // The API server writes a slice's empty lists as null.
            List<EndpointPort> ports = requireNonNullElse(slice.getPorts(), List.of());
            Integer port = ports.isEmpty() ? null : ports.getFirst().getPort();
            return new Kind(slice.getAddressType(), requireNonNullElse(port, 0));
        }
    }

    static PeerSlicePlan of(
            String group, Collection<Member> members, List<EndpointSlice> existing) {
        var plan = new PeerSlicePlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        var unplaced = new LinkedHashSet<>(members);
        var kept = new ArrayList<List<Member>>();
        for (EndpointSlice slice : existing) {
            var staying = new ArrayList<Member>();
            for (Member member : membersOf(slice)) {
                if (unplaced.remove(member)) {
                    staying.add(member);
                }
            }
            kept.add(staying);
        }
        var waiting = new LinkedHashMap<Kind, List<Member>>();
        unplaced.forEach(member ->
                waiting.computeIfAbsent(member.kind(), _ -> new ArrayList<>()).add(member));
        var names = new HashSet<String>();
        for (int i = 0; i < existing.size(); i++) {
            EndpointSlice slice = existing.get(i);
            names.add(slice.getMetadata().getName());
            List<Member> content = kept.get(i);
            fill(content, waiting.computeIfAbsent(Kind.of(slice), _ -> new ArrayList<>()));
            if (content.isEmpty()) {
                plan.delete.add(slice);
            } else if (!content.equals(membersOf(slice))) {
                plan.update.add(slice.edit().withEndpoints(endpoints(content)).build());
            }
        }
        waiting.forEach((kind, rest) -> {
            while (!rest.isEmpty()) {
                var content = new ArrayList<Member>();
                fill(content, rest);
                plan.create.add(slice(group, freeName(group, names), kind, content));
            }
        });
        return plan;
    }

    private static void fill(List<Member> content, List<Member> waiting) {
        List<Member> moved =
                waiting.subList(
                        0, Math.clamp(ENDPOINTS_MAX - (long) content.size(), 0, waiting.size()));
        content.addAll(moved);
        moved.clear();
    }

    private static String freeName(String group, Set<String> names) {
        int index = 0;
        while (!names.add("peers-" + group + "-" + index)) {
            index++;
        }
        return "peers-" + group + "-" + index;
    }

    private static List<Member> membersOf(EndpointSlice slice) {
        int port = Kind.of(slice).port();
        var members = new ArrayList<Member>();
        for (Endpoint endpoint : requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of())) {
            String uid = endpoint.getTargetRef() == null ? "" : endpoint.getTargetRef().getUid();
            endpoint.getAddresses().forEach(address -> members.add(new Member(address, port, uid)));
        }
        return members;
    }

    private static List<Endpoint> endpoints(List<Member> members) {
        return members.stream()
                .map(member ->
                        new EndpointBuilder()
                                .withAddresses(member.address())
                                .withNewTargetRef()
                                .withKind("Pod")
                                .withUid(member.podUid())
                                .endTargetRef()
                                .build())
                .toList();
    }

    private static EndpointSlice slice(String group, String name, Kind kind, List<Member> members) {
        var port = new EndpointPort();
        port.setPort(kind.port());
        return new EndpointSliceBuilder()
                .withNewMetadata()
                .withNamespace(PeerGroup.NAMESPACE)
                .withName(name)
                .addToLabels(PeerGroup.MANAGED_BY_LABEL, PeerGroup.MANAGED_BY)
                .addToLabels(PeerGroup.ID_LABEL, group)
                .endMetadata()
                .withAddressType(kind.addressType())
                .withPorts(kind.port() == 0 ? List.of() : List.of(port))
                .withEndpoints(endpoints(members))
                .build();
    }
}

package io.trireme.controllers.endpointslice;

import static java.util.stream.Collectors.partitioningBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.service.SliceChanges;
import io.trireme.controllers.service.SliceContent;
import io.trireme.controllers.service.SliceTemplate;
import io.trireme.controllers.service.TriggerTime;
import io.trireme.controllers.workload.Owners;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What has to be written so that a Service's slices hold its endpoints, and what to tell about it.
 *
 * @param leftOut the pods whose node is not known (yet), in words; none if there are none
 */
record EndpointSlicePlan(SliceChanges changes, List<Notice> notices, Optional<Notice> leftOut) {
    static final String MANAGED_BY = "endpointslice-controller.k8s.io";

    /**
     * Plans anew from what is there.
     *
     * @param pods those that the Service selects
     * @param existing the slices that this controller keeps for it
     */
    static EndpointSlicePlan of(
            Service service, List<Pod> pods, NodeView nodes, List<EndpointSlice> existing) {
        List<Pod> running = pods.stream().filter(ServiceEndpoints::isEndpoint).toList();
        Map<Boolean, List<Pod>> byPlace =
                running.stream()
                        .collect(
                                partitioningBy(pod ->
                                        Services.publishesNotReady(service)
                                                || ServiceEndpoints.isPlaced(pod, nodes)));
        List<Pod> placed = byPlace.get(true);
        var planning = new Planning(service, nodes, existing);
        Services.families(service).forEach(family -> planning.plan(family, placed));
        return new EndpointSlicePlan(
                planning.changes().triggeredAt(TriggerTime.of(service, pods, shown(existing))),
                List.copyOf(planning.notices),
                leftOut(service, byPlace.get(false)));
    }

    private static Optional<Notice> leftOut(Service service, List<Pod> pods) {
        if (pods.isEmpty()) {
            return Optional.empty();
        }
        ObjectKey key = ObjectKey.of(service);
        List<String> reasons =
                pods.stream()
                        .map(pod ->
                                "skipping Pod %s for Service %s: Node %s Not Found"
                                        .formatted(
                                                pod.getMetadata().getName(),
                                                key,
                                                PodStates.node(pod)))
                        .toList();
        return Optional.of(
                Notice.warning(
                        "FailedToUpdateEndpointSlices",
                        "Error updating Endpoint Slices for Service %s: %s"
                                .formatted(
                                        key, reasons.size() == 1 ? reasons.getFirst() : reasons)));
    }

    private static Optional<Map<String, Boolean>> shown(List<EndpointSlice> existing) {
        if (existing.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Boolean> shown = new HashMap<>();
        for (EndpointSlice slice : existing) {
            for (Endpoint endpoint : SliceContent.endpoints(slice)) {
                if (endpoint.getTargetRef() != null) {
                    shown.put(
                            endpoint.getTargetRef().getUid(),
                            Boolean.TRUE.equals(endpoint.getConditions().getServing()));
                }
            }
        }
        return Optional.of(shown);
    }

    /** Collects what the slices of all families shall hold. */
    private static final class Planning {
        private final Service service;
        private final NodeView nodes;

        /** Slices of which nothing was made so far. */
        private final List<EndpointSlice> unused;

        private final List<SliceContent> wanted = new ArrayList<>();
        private final List<Notice> notices = new ArrayList<>();

        Planning(Service service, NodeView nodes, List<EndpointSlice> existing) {
            this.service = service;
            this.nodes = nodes;
            this.unused = new ArrayList<>(existing);
            unused.sort(Comparator.comparing(slice -> slice.getMetadata().getName()));
        }

        void plan(String family, List<Pod> pods) {
            Map<List<String>, List<EndpointSlice>> stored = takeStored(family);
            boolean hadHints = stored.values().stream().flatMap(List::stream).anyMatch(this::hints);
            List<SliceContent> slices = new ArrayList<>();
            ServiceEndpoints.of(service, family, pods, nodes)
                    .forEach((ports, endpoints) -> {
                        var before = stored.remove(SliceContent.portsKey(ports));
                        var packing =
                                SlicePacking.of(
                                        family,
                                        ports,
                                        endpoints,
                                        before == null ? List.of() : before);
                        slices.addAll(packing.slices());
                        unused.addAll(packing.unused());
                    });
            stored.values().forEach(unused::addAll);
            if (slices.isEmpty()) {
                // Shows that the Service has no endpoints, which is not the same as no answer yet.
                slices.add(new SliceContent(Optional.empty(), family, List.of(), List.of()));
            }
            wanted.addAll(withHints(family, slices, hadHints));
        }

        private Map<List<String>, List<EndpointSlice>> takeStored(String family) {
            Map<List<String>, List<EndpointSlice>> byPorts = new LinkedHashMap<>();
            unused.removeIf(slice -> {
                boolean ours =
                        family.equals(slice.getAddressType())
                                && Owners.isControlledBy(slice, service);
                if (ours) {
                    byPorts.computeIfAbsent(
                                    SliceContent.portsKey(SliceContent.ports(slice)),
                                    _ -> new ArrayList<>())
                            .add(slice);
                }
                return ours;
            });
            return byPorts;
        }

        private boolean hints(EndpointSlice slice) {
            return SliceContent.endpoints(slice).stream()
                    .anyMatch(endpoint -> !SliceContent.zones(endpoint).isEmpty());
        }

        private List<SliceContent> withHints(
                String family, List<SliceContent> slices, boolean hadHints) {
            if (!ZoneHints.wanted(service)) {
                TrafficHints hints = TrafficHints.of(service);
                return slices.stream()
                        .map(slice ->
                                slice.withEndpoints(
                                        slice.endpoints().stream().map(hints::apply).toList()))
                        .toList();
            }
            ZoneHints hints = ZoneHints.of(ZoneShares.of(nodes.all()), slices);
            String suffix = ", addressType: " + family;
            if (hints.refusal().isPresent()) {
                notices.add(
                        Notice.warning(
                                "TopologyAwareHintsDisabled", hints.refusal().get() + suffix));
            } else if (!hadHints) {
                notices.add(
                        Notice.normal(
                                "TopologyAwareHintsEnabled",
                                "Topology Aware Hints has been enabled" + suffix));
            }
            return hints.slices();
        }

        SliceChanges changes() {
            var template =
                    new SliceTemplate(
                            service,
                            Services.labels(
                                    service,
                                    SliceTemplate.ownLabels(
                                            service.getMetadata().getName(), MANAGED_BY)),
                            Optional.empty());
            var changes = SliceChanges.of(template, wanted, unused);
            return service.getMetadata().getDeletionTimestamp() == null
                    ? changes
                    : changes.withoutNew();
        }
    }
}

package io.trireme.controllers.endpointslicemirroring;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.controllers.service.Services;
import io.trireme.controllers.service.SliceChanges;
import io.trireme.controllers.service.SliceContent;
import io.trireme.controllers.service.SliceTemplate;
import io.trireme.controllers.service.TriggerTime;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The slices that say what an Endpoints object says: one for each set of ports and address family.
 *
 * @param skipped addresses beyond what a slice may hold
 */
record MirrorPlan(SliceChanges changes, int skipped) {
    static final String MANAGED_BY = "endpointslicemirroring-controller.k8s.io";

    /** As many as a slice may hold, so that there is one for each. */
    static final int ADDRESSES_MAX = 1000;

    private static final String SKIP_LABEL = "endpointslice.kubernetes.io/skip-mirror";
    private static final String ELECTION = "control-plane.alpha.kubernetes.io/leader";
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private record Group(String family, List<EndpointPort> ports) {}

    /** Whether slices are to be made at all; if not, those that are there have to go. */
    static boolean isMirrored(Endpoints endpoints, Service service) {
        return !Services.hasSelector(service)
                && !"true".equals(labels(endpoints).get(SKIP_LABEL))
                && !annotations(endpoints).containsKey(ELECTION);
    }

    /**
     * @param existing the slices that this controller made of the object before
     */
    static MirrorPlan of(Endpoints endpoints, List<EndpointSlice> existing) {
        Map<Group, List<Endpoint>> groups = new LinkedHashMap<>();
        for (EndpointSubset subset : orEmpty(endpoints.getSubsets())) {
            List<EndpointPort> ports = ports(subset);
            for (Endpoint endpoint : endpoints(subset)) {
                boolean six = endpoint.getAddresses().getFirst().indexOf(':') >= 0;
                var group = new Group(six ? Services.IPV6 : Services.IPV4, ports);
                groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(endpoint);
            }
        }
        List<EndpointSlice> unused = new ArrayList<>(existing);
        List<SliceContent> wanted = new ArrayList<>();
        groups.forEach((group, members) -> wanted.add(content(group, members, unused)));
        var changes = SliceChanges.of(template(endpoints), wanted, unused);
        int skipped =
                groups.values().stream()
                        .mapToInt(members -> Math.max(0, members.size() - ADDRESSES_MAX))
                        .sum();
        return new MirrorPlan(
                endpoints.getMetadata().getDeletionTimestamp() == null
                        ? changes
                        : changes.withoutNew(),
                skipped);
    }

    /** Takes the slice that had these ports, if there is one. */
    private static SliceContent content(
            Group group, List<Endpoint> members, List<EndpointSlice> unused) {
        List<String> key = SliceContent.portsKey(group.ports());
        Optional<EndpointSlice> before =
                unused.stream()
                        .filter(slice -> group.family().equals(slice.getAddressType()))
                        .filter(slice ->
                                SliceContent.portsKey(SliceContent.ports(slice)).equals(key))
                        .findFirst();
        before.ifPresent(unused::remove);
        return new SliceContent(
                before,
                group.family(),
                group.ports(),
                members.subList(0, Math.min(members.size(), ADDRESSES_MAX)));
    }

    private static SliceTemplate template(Endpoints endpoints) {
        SortedMap<String, String> labels = new TreeMap<>(labels(endpoints));
        labels.putAll(SliceTemplate.ownLabels(endpoints.getMetadata().getName(), MANAGED_BY));
        SortedMap<String, String> annotations = new TreeMap<>(annotations(endpoints));
        annotations.remove(TriggerTime.ANNOTATION);
        annotations.remove(LAST_APPLIED);
        return new SliceTemplate(endpoints, labels, Optional.of(annotations));
    }

    private static List<Endpoint> endpoints(EndpointSubset subset) {
        List<Endpoint> endpoints = new ArrayList<>();
        orEmpty(subset.getAddresses()).forEach(one -> endpoints.add(endpoint(one, true)));
        orEmpty(subset.getNotReadyAddresses()).forEach(one -> endpoints.add(endpoint(one, false)));
        return endpoints;
    }

    private static Endpoint endpoint(EndpointAddress address, boolean ready) {
        return new EndpointBuilder()
                .withAddresses(address.getIp())
                .withNewConditions()
                .withReady(ready)
                .endConditions()
                .withHostname(address.getHostname())
                .withNodeName(address.getNodeName())
                .withTargetRef(address.getTargetRef())
                .build();
    }

    private static List<EndpointPort> ports(EndpointSubset subset) {
        return orEmpty(subset.getPorts()).stream()
                .map(port ->
                        new EndpointPortBuilder()
                                .withName(port.getName() == null ? "" : port.getName())
                                .withProtocol(port.getProtocol())
                                .withPort(port.getPort())
                                .withAppProtocol(port.getAppProtocol())
                                .build())
                .toList();
    }

    private static Map<String, String> labels(Endpoints endpoints) {
        var labels = endpoints.getMetadata().getLabels();
        return labels == null ? Map.of() : labels;
    }

    private static Map<String, String> annotations(Endpoints endpoints) {
        var annotations = endpoints.getMetadata().getAnnotations();
        return annotations == null ? Map.of() : annotations;
    }

    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}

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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The slices that say what an Endpoints object says: one for each address family and set of ports
 * that lead to the same addresses.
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

    private record Group(String family, List<EndpointPort> ports) {
        boolean admits(Group other) {
            return family.equals(other.family) && Collections.disjoint(names(), other.names());
        }

        Group with(Group other) {
            return new Group(family, Stream.concat(ports.stream(), other.ports.stream()).toList());
        }

        private List<String> names() {
            return ports.stream().map(EndpointPort::getName).toList();
        }
    }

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
        Map<Group, List<Endpoint>> groups = groups(endpoints);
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

    /** Ports that lead to the same addresses share a slice, unless they have the same name. */
    private static Map<Group, List<Endpoint>> groups(Endpoints endpoints) {
        Map<Group, List<Endpoint>> groups = new LinkedHashMap<>();
        byPort(endpoints)
                .forEach((port, members) -> {
                    Set<Endpoint> addresses = Set.copyOf(members.values());
                    Optional<Group> alike =
                            groups.keySet().stream()
                                    .filter(group -> group.admits(port))
                                    .filter(group ->
                                            Set.copyOf(groups.get(group)).equals(addresses))
                                    .findFirst();
                    alike.ifPresent(groups::remove);
                    groups.put(
                            alike.map(group -> group.with(port)).orElse(port),
                            List.copyOf(members.values()));
                });
        return groups;
    }

    /** The addresses of each single port. One that is listed twice is ready only if both say so. */
    private static Map<Group, Map<String, Endpoint>> byPort(Endpoints endpoints) {
        Map<Group, Map<String, Endpoint>> byPort = new LinkedHashMap<>();
        for (EndpointSubset subset : orEmpty(endpoints.getSubsets())) {
            List<List<EndpointPort>> ports = ports(subset).stream().map(List::of).toList();
            for (Endpoint endpoint : endpoints(subset)) {
                String ip = endpoint.getAddresses().getFirst();
                String family = ip.contains(":") ? Services.IPV6 : Services.IPV4;
                String key =
                        ip
                                + " "
                                + (endpoint.getTargetRef() == null
                                        ? ""
                                        : endpoint.getTargetRef().getUid());
                for (List<EndpointPort> port :
                        ports.isEmpty() ? List.of(List.<EndpointPort>of()) : ports) {
                    byPort.computeIfAbsent(new Group(family, port), _ -> new LinkedHashMap<>())
                            .merge(key, endpoint, (a, b) -> a.getConditions().getReady() ? b : a);
                }
            }
        }
        return byPort;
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

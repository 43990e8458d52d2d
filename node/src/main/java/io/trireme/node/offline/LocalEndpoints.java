package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.RestoredVersion;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The saved EndpointSlices that list pods of this node. Without a control plane, the agent keeps
 * the addresses and the readiness of these endpoints up to date. One thread uses it.
 */
final class LocalEndpoints {
    private static final String SERVICE_LABEL = "kubernetes.io/service-name";

    private final String nodeName;
    private final Set<String> savedPodUids;
    private final Set<ObjectKey> publishingNotReady;
    private final List<EndpointSlice> slices = new ArrayList<>();
    private long version = 1;

    /**
     * @param publishingNotReady the Services with {@code publishNotReadyAddresses}
     */
    LocalEndpoints(String nodeName, Set<String> savedPodUids, Set<ObjectKey> publishingNotReady) {
        this.nodeName = nodeName;
        this.savedPodUids = savedPodUids;
        this.publishingNotReady = publishingNotReady;
    }

    /** Returns a saved slice as it is now, and follows it if it has local endpoints. */
    EndpointSlice add(EndpointSlice slice, List<Pod> pods) {
        if (endpoints(slice).anyMatch(this::isLocal)) {
            update(slice, pods);
            slices.add(slice);
        }
        return slice;
    }

    /** Returns the slices that the pods' present state has changed. */
    List<EndpointSlice> changes(List<Pod> pods) {
        var changed = new ArrayList<EndpointSlice>();
        for (EndpointSlice slice : slices) {
            if (update(slice, pods)) {
                slice.getMetadata().setResourceVersion(RestoredVersion.of(++version));
                changed.add(ObjectCodec.copy(slice));
            }
        }
        return changed;
    }

    /** The peers of NetworkPolicies name only a pod's uid. */
    private boolean isLocal(Endpoint endpoint) {
        var target = endpoint.getTargetRef();
        return target != null
                && "Pod".equals(target.getKind())
                && (nodeName.equals(endpoint.getNodeName())
                        || (target.getUid() != null && savedPodUids.contains(target.getUid())));
    }

    private boolean update(EndpointSlice slice, List<Pod> pods) {
        boolean peers = PeerGroup.findId(slice.getMetadata()).isPresent();
        var service =
                new ObjectKey(
                        slice.getMetadata().getNamespace(),
                        slice.getMetadata().getLabels().getOrDefault(SERVICE_LABEL, ""));
        boolean changed = false;
        for (Endpoint endpoint : endpoints(slice).filter(this::isLocal).toList()) {
            Optional<Pod> pod = pods.stream().filter(one -> isTarget(endpoint, one)).findFirst();
            Optional<List<String>> address = pod.flatMap(one -> findAddress(one, slice));
            if (address.isPresent() && !address.get().equals(endpoint.getAddresses())) {
                endpoint.setAddresses(address.get());
                changed = true;
            }
            boolean serving = address.isPresent() && PodStates.serves(pod.get());
            boolean ready =
                    serving || (address.isPresent() && publishingNotReady.contains(service));
            var conditions = new EndpointConditions(ready, serving, false);
            if (!peers && !conditions.equals(endpoint.getConditions())) {
                endpoint.setConditions(conditions);
                changed = true;
            }
        }
        return changed;
    }

    /** The endpoint of a static pod has the uid of its mirror pod. */
    private static boolean isTarget(Endpoint endpoint, Pod pod) {
        var target = endpoint.getTargetRef();
        var metadata = pod.getMetadata();
        return PodOrigin.isStatic(pod)
                ? metadata.getName().equals(target.getName())
                        && metadata.getNamespace().equals(target.getNamespace())
                : metadata.getUid().equals(target.getUid());
    }

    private static Optional<List<String>> findAddress(Pod pod, EndpointSlice slice) {
        boolean v6 = "IPv6".equals(slice.getAddressType());
        return pod.getStatus().getPodIPs().stream()
                .filter(_ -> !PodStates.finished(pod))
                .map(PodIP::getIp)
                .filter(address -> address.contains(":") == v6)
                .findFirst()
                .map(List::of);
    }

    private static Stream<Endpoint> endpoints(EndpointSlice slice) {
        return Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream);
    }
}

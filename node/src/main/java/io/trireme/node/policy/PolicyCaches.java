package io.trireme.node.policy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.EventHandler;
import io.trireme.client.informer.Informer;
import io.trireme.node.AgentWatch;
import io.trireme.node.NodeContext;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The policies, their published peers and this node's pods, as the API shows them. */
final class PolicyCaches {
    private static final String BY_GROUP = "peer-group";
    private static final String BY_ADDRESS = "peer-address";

    private final Informer<NetworkPolicy> policies;
    private final Informer<EndpointSlice> slices;
    private final Informer<Pod> pods;
    private final Map<ObjectKey, Parsed> parsed = new ConcurrentHashMap<>();

    private record Parsed(String version, Policy policy) {}

    PolicyCaches(NodeContext context) {
        policies = context.informer(AgentWatch.NETWORK_POLICIES);
        slices = context.informer(AgentWatch.ENDPOINT_SLICES);
        pods = context.informer(AgentWatch.OWN_PODS);
    }

    void subscribe(Runnable changed) {
        slices.addIndex(BY_GROUP, slice -> findGroup(slice).stream().toList());
        slices.addIndex(
                BY_ADDRESS,
                slice ->
                        findGroup(slice).stream()
                                .flatMap(_ -> endpoints(slice))
                                .flatMap(PolicyCaches::addresses)
                                .map(InetAddress::getHostAddress)
                                .distinct()
                                .toList());
        slices.addHandler(
                EventHandler.onChange(slice -> findGroup(slice).ifPresent(_ -> changed.run())));
        pods.addHandler(EventHandler.onChange(_ -> changed.run()));
        policies.addHandler(
                EventHandler.onChange(policy -> {
                    parsed.remove(ObjectKey.of(policy));
                    changed.run();
                }));
    }

    boolean hasSynced() {
        return policies.hasSynced() && slices.hasSynced() && pods.hasSynced();
    }

    List<Pod> pods() {
        return pods.list();
    }

    List<Policy> policies(String namespace) {
        return policies.listNamespace(namespace).stream().map(this::parse).toList();
    }

    List<EndpointSlice> slices(String group) {
        return slices.byIndex(BY_GROUP, group);
    }

    /** Whether a group still lists an address of this pod for an earlier pod. */
    boolean hasEarlierHolder(LocalPod pod) {
        for (InetAddress address : pod.addresses()) {
            if (slices.byIndex(BY_ADDRESS, address.getHostAddress()).stream()
                    .flatMap(slice -> endpoints(slice))
                    .filter(endpoint -> addresses(endpoint).anyMatch(address::equals))
                    .map(Endpoint::getTargetRef)
                    .anyMatch(holder -> holder == null || !pod.uid().equals(holder.getUid()))) {
                return true;
            }
        }
        return false;
    }

    private Policy parse(NetworkPolicy policy) {
        String version = policy.getMetadata().getResourceVersion();
        return parsed.compute(
                        ObjectKey.of(policy),
                        (_, known) ->
                                known != null && known.version().equals(version)
                                        ? known
                                        : new Parsed(version, new Policy(TrafficPolicy.of(policy))))
                .policy();
    }

    private static Optional<String> findGroup(EndpointSlice slice) {
        return PeerGroup.findId(slice.getMetadata());
    }

    private static Stream<Endpoint> endpoints(EndpointSlice slice) {
        return Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream);
    }

    private static Stream<InetAddress> addresses(Endpoint endpoint) {
        return endpoint.getAddresses().stream()
                .flatMap(text -> IpPrefix.parseAddress(text).stream());
    }
}

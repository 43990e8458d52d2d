package io.trireme.node;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.InformerOptions;
import io.trireme.client.informer.SharedInformers;

import java.util.List;
import java.util.function.Function;

/**
 * A collection that every agent watches. Parts get their informers only from here, so that hollow
 * nodes can hold the same watches.
 */
public final class AgentWatch<T extends HasMetadata> {
    public static final AgentWatch<Pod> OWN_PODS =
            new AgentWatch<>(Pod.class, node -> InformerOptions.fields("spec.nodeName=" + node));
    public static final AgentWatch<Node> OWN_NODE =
            new AgentWatch<>(Node.class, node -> InformerOptions.fields("metadata.name=" + node));

    /** All Nodes, also the agent's own, with only the fields of {@code NodePeerView}. */
    public static final AgentWatch<Node> PEERS = all(Node.class);

    public static final AgentWatch<Service> SERVICES = all(Service.class);
    public static final AgentWatch<EndpointSlice> ENDPOINT_SLICES = all(EndpointSlice.class);
    public static final AgentWatch<ServiceCIDR> SERVICE_CIDRS = all(ServiceCIDR.class);
    public static final AgentWatch<NetworkPolicy> NETWORK_POLICIES = all(NetworkPolicy.class);

    /** Selected by name, so that other slices in the namespace cannot direct agents elsewhere. */
    public static final AgentWatch<EndpointSlice> API_SERVERS =
            new AgentWatch<>(
                    EndpointSlice.class,
                    _ -> new InformerOptions("default", "", "metadata.name=kubernetes"));

    public static final List<AgentWatch<?>> ALL =
            List.of(
                    OWN_PODS,
                    OWN_NODE,
                    PEERS,
                    SERVICES,
                    ENDPOINT_SLICES,
                    SERVICE_CIDRS,
                    NETWORK_POLICIES,
                    API_SERVERS);

    private final Class<T> kind;
    private final Function<String, InformerOptions> optionsOfNode;

    private AgentWatch(Class<T> kind, Function<String, InformerOptions> optionsOfNode) {
        this.kind = kind;
        this.optionsOfNode = optionsOfNode;
    }

    private static <T extends HasMetadata> AgentWatch<T> all(Class<T> kind) {
        return new AgentWatch<>(kind, _ -> InformerOptions.ALL);
    }

    public Class<T> kind() {
        return kind;
    }

    public InformerOptions options(String nodeName) {
        return optionsOfNode.apply(nodeName);
    }

    public Informer<T> informer(SharedInformers informers, String nodeName) {
        return informers.informer(kind, options(nodeName));
    }
}

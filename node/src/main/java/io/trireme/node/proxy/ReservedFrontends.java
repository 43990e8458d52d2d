package io.trireme.node.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.node.ApiEndpoints;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The destinations of the cluster's own traffic, which no Service may take.
 *
 * @param servers the addresses and ports of the servers and of the API's virtual IP
 * @param isNode whether an address is a node's
 */
record ReservedFrontends(
        ProxyConfig config, Set<InetSocketAddress> servers, Predicate<InetAddress> isNode) {

    /** The listeners that the EndpointSlice of the Service {@code kubernetes} names. */
    static Set<InetSocketAddress> serversIn(EndpointSlice slice) {
        var listeners = new HashSet<>(ApiEndpoints.in(slice));
        Optional.ofNullable(slice.getMetadata().getAnnotations())
                .map(all -> all.get(NodeAgentNames.SERVER_PORTS_ANNOTATION))
                .stream()
                .flatMap(text -> Stream.of(text.split(",")))
                .map(entry -> entry.split("/", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> ApiEndpoints.find(parts[0], parts[1]).ifPresent(listeners::add));
        return listeners;
    }

    /**
     * @param clusterIp whether the API server has allocated the address to the Service
     */
    boolean contains(String namespace, Frontend frontend, boolean clusterIp) {
        if (frontend.isNodePort()) {
            return false;
        }
        InetAddress address = frontend.address().orElseThrow();
        if (address.equals(config.clusterDns())) {
            return !namespace.equals(NodeAgentNames.DNS_NAMESPACE)
                    && (config.servesDns() || !clusterIp);
        }
        return !clusterIp
                && (servers.contains(new InetSocketAddress(address, frontend.port()))
                        || (config.agentPorts().contains(frontend.port()) && isNode.test(address)));
    }
}

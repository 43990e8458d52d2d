package io.trireme.node.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.names.NodeAgentNames;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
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
record ReservedFrontends(ProxyConfig config, Set<Listener> servers, Predicate<InetAddress> isNode) {
    record Listener(InetAddress address, int port) {}

    /** The listeners that the EndpointSlice of the Service {@code kubernetes} names. */
    static Set<Listener> serversIn(EndpointSlice slice) {
        var listeners = new HashSet<Listener>();
        for (var endpoint : PortEndpoints.orEmpty(slice.getEndpoints())) {
            for (var port : PortEndpoints.orEmpty(slice.getPorts())) {
                PortEndpoints.orEmpty(endpoint.getAddresses())
                        .forEach(text -> find(text, "" + port.getPort()).ifPresent(listeners::add));
            }
        }
        Optional.ofNullable(slice.getMetadata().getAnnotations())
                .map(all -> all.get(NodeAgentNames.SERVER_PORTS_ANNOTATION))
                .stream()
                .flatMap(text -> Stream.of(text.split(",")))
                .map(entry -> entry.split("/", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> find(parts[0], parts[1]).ifPresent(listeners::add));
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
                && (servers.contains(new Listener(address, frontend.port()))
                        || (config.agentPorts().contains(frontend.port()) && isNode.test(address)));
    }

    private static Optional<Listener> find(String address, String port) {
        return IpPrefix.parseAddress(address)
                .filter(_ -> port.matches("[0-9]{1,5}"))
                .map(ip -> new Listener(ip, Integer.parseInt(port)));
    }
}

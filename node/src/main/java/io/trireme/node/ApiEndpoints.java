package io.trireme.node;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.node.linux.IpPrefix;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The servers that the EndpointSlice of the Service {@code kubernetes} names. */
public final class ApiEndpoints {
    /**
     * Every API server's certificate has this name, but not always the address in the endpoints.
     */
    public static final String SERVER_NAME = "kubernetes.default.svc";

    private ApiEndpoints() {}

    /** An invalid address or port is left out. */
    public static Set<InetSocketAddress> in(EndpointSlice slice) {
        var servers = new LinkedHashSet<InetSocketAddress>();
        for (var endpoint : requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of())) {
            for (var port : requireNonNullElse(slice.getPorts(), List.<EndpointPort>of())) {
                endpoint.getAddresses()
                        .forEach(text -> find(text, "" + port.getPort()).ifPresent(servers::add));
            }
        }
        return servers;
    }

    public static Optional<InetSocketAddress> find(String address, String port) {
        return IpPrefix.parseAddress(address)
                .filter(_ -> port.matches("[0-9]{1,5}") && Integer.parseInt(port) <= 65_535)
                .map(ip -> new InetSocketAddress(ip, Integer.parseInt(port)));
    }
}

package io.trireme.apiserver.registry.service;

import io.trireme.store.Bytes;

import tools.jackson.databind.node.ObjectNode;

import java.util.SortedMap;
import java.util.TreeMap;

/** The {@link Claims} of a Service that enters the store without passing through the API. */
public final class ServiceClaims {
    private ServiceClaims() {}

    /** The store's keys and values that reserve the Service's cluster IPs and node ports. */
    public static SortedMap<Bytes, Bytes> of(ObjectNode service) {
        var claims = new TreeMap<Bytes, Bytes>();
        Bytes owner = Bytes.utf8(Claims.owner(service));
        for (String address : ClusterAddresses.addresses(service)) {
            claims.put(Bytes.utf8(Claims.ADDRESSES + address), owner);
        }
        for (String port : NodePorts.texts(NodePorts.ports(service))) {
            claims.put(Bytes.utf8(Claims.PORTS + port), owner);
        }
        return claims;
    }
}

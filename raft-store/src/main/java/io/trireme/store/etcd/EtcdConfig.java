package io.trireme.store.etcd;

import static java.util.Objects.requireNonNull;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration of one member's etcd API.
 *
 * @param clusterId the store's cluster id
 * @param bind the listen address; port 0 selects a free port
 * @param clientUrls the etcd API URL of each member, as reported in the member list
 */
public record EtcdConfig(
        String clusterId,
        InetSocketAddress bind,
        Map<String, String> clientUrls,
        EtcdTls tls,
        EtcdLimits limits) {
    public EtcdConfig {
        requireNonNull(clusterId, "clusterId");
        requireNonNull(bind, "bind");
        requireNonNull(tls, "tls");
        requireNonNull(limits, "limits");
        clientUrls = Collections.unmodifiableMap(new TreeMap<>(clientUrls));
    }

    /** With the default limits. */
    public EtcdConfig(
            String clusterId, InetSocketAddress bind, Map<String, String> clientUrls, EtcdTls tls) {
        this(clusterId, bind, clientUrls, tls, EtcdLimits.DEFAULT);
    }
}

package io.trireme.config;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.controllers.NetworkConfig;
import io.trireme.controllers.loadbalancer.AddressPool;
import io.trireme.controllers.nodeipam.ClusterCidrs;
import io.trireme.controllers.nodeipam.NodeIpamLoop;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The keys that say which addresses the controllers may hand out. */
final class NetworkSettings {
    private static final String POOL = "load-balancer-pool";
    private static final String CLUSTER_CIDR = "cluster-cidr";
    private static final String MASK_V4 = "node-cidr-mask-size-ipv4";
    private static final String MASK_V6 = "node-cidr-mask-size-ipv6";

    private NetworkSettings() {}

    /**
     * @param serviceCidr ranges of cluster addresses, which no node may get
     */
    static NetworkConfig load(Settings settings, List<String> serviceCidr) {
        List<String> pool = settings.texts(POOL);
        List<String> ranges = settings.texts(CLUSTER_CIDR);
        int maskV4 = settings.number(MASK_V4, 24, 1, 32);
        int maskV6 = settings.number(MASK_V6, 64, 1, 128);
        return new NetworkConfig(
                pool.isEmpty()
                        ? Optional.empty()
                        : Optional.of(parsed(POOL, () -> AddressPool.parse(pool))),
                ranges.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                parsed(
                                        CLUSTER_CIDR,
                                        () ->
                                                ClusterCidrs.parse(
                                                        ranges, maskV4, maskV6, serviceCidr))),
                podNetwork(settings));
    }

    private static PodNetworkMode podNetwork(Settings settings) {
        String text = settings.text("pod-network", PodNetworkMode.ROUTES.text());
        return PodNetworkMode.find(text)
                .orElseThrow(() ->
                        new ConfigException(
                                "pod-network is \""
                                        + text
                                        + "\", but must be routes, vxlan or wireguard"));
    }

    /** Without the controller, nodes would silently use plain routes. */
    static void requireController(NetworkConfig network, ControllerSettings controllers) {
        if (network.podNetwork() != PodNetworkMode.ROUTES
                && (network.clusterCidrs().isEmpty()
                        || controllers.disabled().contains(NodeIpamLoop.NAME))) {
            throw new ConfigException(
                    "pod-network: %s needs cluster-cidr and the %s, which passes the setting to the nodes"
                            .formatted(network.podNetwork().text(), NodeIpamLoop.NAME));
        }
    }

    private static <T> T parsed(String key, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key + ": " + e.getMessage(), e);
        }
    }
}

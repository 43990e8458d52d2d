package io.trireme.node.proxy;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.network.NodeNetwork;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * The facts about this node that the rules depend on.
 *
 * @param zone empty if the node has no zone label
 * @param podRanges hold the node's pods. Another CNI plugin may use all of the cluster's ranges
 */
record LocalNode(String name, String zone, List<IpPrefix> podRanges, List<InetAddress> addresses) {
    static LocalNode of(Node node, ProxyConfig config) {
        var network = NodeNetwork.of(node);
        List<IpPrefix> cluster = network.encryption().clusterRanges();
        Map<String, String> labels = requireNonNullElse(node.getMetadata().getLabels(), Map.of());
        return new LocalNode(
                node.getMetadata().getName(),
                labels.getOrDefault("topology.kubernetes.io/zone", ""),
                config.runsPodNetwork() || cluster.isEmpty() ? network.podRanges() : cluster,
                network.addresses());
    }
}

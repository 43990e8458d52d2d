package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.IpAddress;
import io.trireme.api.pod.NodeAddresses;

import java.util.List;
import java.util.Map;

/** The nodes to which a load balancer may send traffic. */
final class BalancedNodes {
    private static final String EXCLUDE_LABEL =
            "node.kubernetes.io/exclude-from-external-load-balancers";

    private BalancedNodes() {}

    static boolean includes(Node node) {
        Map<String, String> labels = node.getMetadata().getLabels();
        return labels == null || !labels.containsKey(EXCLUDE_LABEL);
    }

    /** None for an excluded node. */
    static List<IpAddress> addresses(Node node) {
        return includes(node) ? NodeAddresses.of(node).preferred() : List.of();
    }
}

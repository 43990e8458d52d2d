package io.trireme.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.trireme.api.names.IpAddress;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The nodes to which a load balancer may send traffic. */
final class BalancedNodes {
    private static final String EXCLUDE_LABEL =
            "node.kubernetes.io/exclude-from-external-load-balancers";

    private BalancedNodes() {}

    static boolean includes(Node node) {
        Map<String, String> labels = node.getMetadata().getLabels();
        return labels == null || !labels.containsKey(EXCLUDE_LABEL);
    }

    /** The InternalIPs; none for an excluded node. */
    static List<IpAddress> addresses(Node node) {
        return Optional.ofNullable(node.getStatus())
                .filter(_ -> includes(node))
                .map(NodeStatus::getAddresses)
                .orElse(List.of())
                .stream()
                .filter(one -> "InternalIP".equals(one.getType()) && one.getAddress() != null)
                .flatMap(one -> IpAddress.find(one.getAddress()).stream())
                .toList();
    }
}

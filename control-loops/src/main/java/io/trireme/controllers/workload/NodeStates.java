package io.trireme.controllers.workload;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What controllers ask of a node. */
public final class NodeStates {
    /** The taint of a node that cannot start pod sandboxes. */
    public static final String SANDBOX_UNAVAILABLE = "trireme.io/sandbox-unavailable";

    private static final String ZONE = "topology.kubernetes.io/zone";

    private NodeStates() {}

    public static boolean ready(Node node) {
        return condition(node, "Ready").filter(one -> "True".equals(one.getStatus())).isPresent();
    }

    public static Optional<NodeCondition> condition(Node node, String type) {
        return conditions(node).stream().filter(one -> one.getType().equals(type)).findFirst();
    }

    public static List<NodeCondition> conditions(Node node) {
        return node.getStatus() == null || node.getStatus().getConditions() == null
                ? List.of()
                : node.getStatus().getConditions();
    }

    public static Map<String, String> labels(Node node) {
        Map<String, String> labels = node.getMetadata().getLabels();
        return labels == null ? Map.of() : labels;
    }

    /** The part of the cluster it shares its fate with, if it says so. */
    public static Optional<String> zone(Node node) {
        return Optional.ofNullable(labels(node).get(ZONE)).filter(zone -> !zone.isEmpty());
    }
}

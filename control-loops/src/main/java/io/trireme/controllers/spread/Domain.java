package io.trireme.controllers.spread;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.controllers.workload.NodeStates;

import java.util.List;
import java.util.Optional;

/**
 * A node or a zone, whose failure takes all pods in it.
 *
 * @param kind {@code node} or {@code zone}
 */
record Domain(String kind, String name) {
    private static final String NODE = "node";

    /** The smallest domain that holds all of these nodes. */
    static Optional<Domain> findCommon(List<Node> nodes) {
        var names = nodes.stream().map(node -> node.getMetadata().getName()).distinct().toList();
        if (names.size() == 1) {
            return Optional.of(new Domain(NODE, names.getFirst()));
        }
        var zones = nodes.stream().map(NodeStates::zone).distinct().toList();
        return zones.size() == 1
                ? zones.getFirst().map(zone -> new Domain("zone", zone))
                : Optional.empty();
    }

    /** A node without a zone is not known to be outside any. */
    boolean excludes(Node node) {
        return kind.equals(NODE)
                ? !node.getMetadata().getName().equals(name)
                : NodeStates.zone(node).filter(zone -> !zone.equals(name)).isPresent();
    }

    @Override
    public String toString() {
        return kind + " " + name;
    }
}

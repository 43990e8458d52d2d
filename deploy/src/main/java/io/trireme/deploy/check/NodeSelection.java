package io.trireme.deploy.check;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.deploy.config.ConfigException;

import java.util.List;
import java.util.Optional;

/**
 * The nodes of a run.
 *
 * @param peer the other end for the cross-node checks of a single node; it is not reported
 */
record NodeSelection(List<Node> checked, Optional<Node> peer) {
    /**
     * @param names empty for all nodes
     */
    static NodeSelection of(List<Node> nodes, List<String> names) {
        if (nodes.isEmpty()) {
            throw new ConfigException(
                    "the cluster has no node that runs containers; join one, or use `trireme up --runtime containerd`");
        }
        List<Node> checked =
                names.isEmpty()
                        ? nodes
                        : names.stream().distinct().map(name -> require(nodes, name)).toList();
        Optional<Node> peer =
                nodes.stream()
                        .filter(node -> checked.size() == 1 && !checked.contains(node))
                        .filter(node -> NodeConditions.findAbnormal(node).isEmpty())
                        .findFirst();
        return new NodeSelection(checked, peer);
    }

    private static Node require(List<Node> nodes, String name) {
        return nodes.stream()
                .filter(node -> node.getMetadata().getName().equals(name))
                .findAny()
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "the cluster has no node \""
                                                + name
                                                + "\" that runs containers"));
    }
}

package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.config.admin.RejectedException;
import io.trireme.controllers.workload.NodeStates;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The nodes of a run.
 *
 * @param peer the other end for the cross-node checks of a single node; it is not reported
 */
record NodeSelection(List<Node> checked, Optional<Node> peer) {
    /**
     * @param names empty for all nodes
     * @param peers the nodes that may be the peer, the preferred one first
     */
    static NodeSelection of(List<Node> nodes, List<String> names, List<String> peers) {
        if (nodes.isEmpty()) {
            throw new RejectedException(
                    "the cluster has no node that runs containers; join one, or use `trireme up --runtime containerd`");
        }
        List<Node> checked =
                names.isEmpty()
                        ? nodes
                        : names.stream().distinct().map(name -> require(nodes, name)).toList();
        Map<String, Node> candidates =
                nodes.stream()
                        .filter(node -> checked.size() == 1 && !checked.contains(node))
                        .filter(node -> NodeConditions.findAbnormal(node).isEmpty())
                        .collect(
                                Collectors.toMap(
                                        node -> node.getMetadata().getName(), node -> node));
        Optional<Node> peer =
                peers.stream().filter(candidates::containsKey).findFirst().map(candidates::get);
        return new NodeSelection(checked, peer);
    }

    /**
     * The names of the nodes, the one with the latest heartbeat first. A lost node is still Ready
     * for a while, and again after a restore. Revisions give the order without a clock.
     */
    static List<String> byLastHeartbeat(List<Lease> leases) {
        return leases.stream()
                .map(Lease::getMetadata)
                .sorted(Comparator.comparingLong(one -> -Long.parseLong(one.getResourceVersion())))
                .map(ObjectMeta::getName)
                .toList();
    }

    /** The named nodes through which a volume is to move, each once. */
    static List<String> route(List<Node> nodes, List<String> names) {
        for (String name : names) {
            if (!NodeStates.ready(require(nodes, name))) {
                throw new RejectedException("the node " + name + " is not Ready");
            }
        }
        if (nodes.stream().filter(NodeStates::ready).count() < 2) {
            throw new RejectedException(
                    "moving a volume needs two Ready nodes that run containers");
        }
        return names.stream().distinct().toList();
    }

    private static Node require(List<Node> nodes, String name) {
        return nodes.stream()
                .filter(node -> node.getMetadata().getName().equals(name))
                .findAny()
                .orElseThrow(() ->
                        new RejectedException(
                                "the cluster has no node \"" + name + "\" that runs containers"));
    }
}

package io.trireme.controllers.nodeipam;

import static io.trireme.api.names.PodNetworkMode.ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.CLUSTER_CIDR_ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.KEY_ANNOTATION;
import static io.trireme.api.names.PodNetworkMode.ROUTES;
import static io.trireme.api.names.PodNetworkMode.TUNNEL_ALWAYS;
import static io.trireme.api.names.PodNetworkMode.TUNNEL_LABEL;
import static io.trireme.api.names.PodNetworkMode.WIREGUARD;

import static java.util.stream.Collectors.joining;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.PodNetworkMode;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The rules by which Nodes learn the settings {@code pod-network} and {@code cluster-cidr}. A node
 * gets its pod range only afterwards, so its first pod already has the right network.
 */
record PodNetworkPlan(PodNetworkMode mode, ClusterCidrs cidrs) {
    /** A merge patch. It never takes WireGuard away, since one server's file may lack the key. */
    Optional<Map<String, Object>> findPatch(Node node) {
        if (isHollow(node) || conflictsWith(node)) {
            return Optional.empty();
        }
        var annotations = new TreeMap<String, String>();
        var labels = new TreeMap<String, String>();
        // Only WireGuard needs it before the node's range, with which it is otherwise written.
        if (mode == WIREGUARD || !PodCidrPlan.of(node).isEmpty()) {
            annotations.putAll(rangeAnnotations());
        }
        if (mode != ROUTES || modeOf(node) != ROUTES) {
            annotations.put(ANNOTATION, mode == ROUTES ? null : mode.text());
            if (mode != WIREGUARD) {
                labels.put(TUNNEL_LABEL, mode == ROUTES ? null : TUNNEL_ALWAYS);
            }
        }
        return has(node.getMetadata().getAnnotations(), annotations)
                        && has(node.getMetadata().getLabels(), labels)
                ? Optional.empty()
                : Optional.of(
                        Map.of("metadata", Map.of("annotations", annotations, "labels", labels)));
    }

    /** A service proxy beside another CNI plugin needs the cluster's ranges in every mode. */
    Map<String, String> rangeAnnotations() {
        return Map.of(
                CLUSTER_CIDR_ANNOTATION,
                cidrs.blocks().stream()
                        .map(block -> ClusterCidrs.text(block.range()))
                        .collect(joining(",")));
    }

    /** Whether a node lacks its range and may get it now. */
    boolean awaitsRange(Node node) {
        return PodCidrPlan.of(node).isEmpty() && findPatch(node).isEmpty() && !lacksKey(node);
    }

    /** An agent that is too old for WireGuard publishes no key, and so never runs pods. */
    boolean lacksKey(Node node) {
        return mode == WIREGUARD
                && !isHollow(node)
                && !node.getMetadata().getAnnotations().containsKey(KEY_ANNOTATION);
    }

    /** Whether a new node would send clear text into an encrypted cluster. */
    boolean conflictsWithAny(List<Node> nodes) {
        return nodes.stream().anyMatch(this::conflictsWith);
    }

    private boolean conflictsWith(Node node) {
        return mode != WIREGUARD && modeOf(node) == WIREGUARD;
    }

    private static PodNetworkMode modeOf(Node node) {
        return PodNetworkMode.of(node.getMetadata().getAnnotations());
    }

    private static boolean isHollow(Node node) {
        return node.getMetadata().getLabels().containsKey("trireme.io/hollow");
    }

    private static boolean has(Map<String, String> present, Map<String, String> wanted) {
        return wanted.keySet().stream()
                .allMatch(key -> Objects.equals(present.get(key), wanted.get(key)));
    }
}

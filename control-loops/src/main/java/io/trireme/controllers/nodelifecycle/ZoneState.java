package io.trireme.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.controllers.workload.NodeStates;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** How much of a zone is down, which decides how fast its nodes' pods may be evicted. */
enum ZoneState {
    /** Few nodes are down. */
    NORMAL,
    /** Most nodes are down; it may be the zone's network rather than its nodes. */
    PARTIAL,
    /** No node is ready. */
    FULL;

    private static final double PARTIAL_PART = 0.55;
    private static final int PARTIAL_NODES = 2;
    private static final int LARGE_ZONE = 50;
    private static final double LARGE_ZONE_PACE = 0.1;
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String REGION = "topology.kubernetes.io/region";

    /** Nodes with this label come and go as they like, which says nothing of their zone. */
    private static final String EXCLUDED = "node.kubernetes.io/exclude-disruption";

    static ZoneState of(int ready, int notReady) {
        if (notReady > 0 && ready == 0) {
            return FULL;
        }
        boolean most =
                notReady > PARTIAL_NODES && (double) notReady / (ready + notReady) >= PARTIAL_PART;
        return most ? PARTIAL : NORMAL;
    }

    static String zoneOf(Node node) {
        var labels = NodeStates.labels(node);
        return labels.getOrDefault(REGION, "") + "/" + labels.getOrDefault(ZONE, "");
    }

    /**
     * Nodes per second of one zone that may get the evicting taint, zero for none at all.
     *
     * @param nodes all nodes of the cluster
     * @param up whether a node does its work as far as is known
     */
    static double pace(Collection<Node> nodes, Predicate<Node> up, String zone, double normal) {
        if (allDown(nodes, up)) {
            return 0;
        }
        List<Node> inZone =
                nodes.stream()
                        .filter(ZoneState::counts)
                        .filter(node -> zoneOf(node).equals(zone))
                        .toList();
        int ready = (int) inZone.stream().filter(up).count();
        return switch (of(ready, inZone.size() - ready)) {
            case NORMAL, FULL -> normal;
            case PARTIAL -> inZone.size() > LARGE_ZONE ? normal * LARGE_ZONE_PACE : 0;
        };
    }

    /**
     * Whether nothing is up anywhere. Then it is the control plane that is cut off, or there is
     * nowhere to go: moving pods would only make it worse. Excluded nodes alone never show that.
     */
    static boolean allDown(Collection<Node> nodes, Predicate<Node> up) {
        return nodes.stream().anyMatch(ZoneState::counts)
                && nodes.stream().filter(ZoneState::counts).noneMatch(up);
    }

    private static boolean counts(Node node) {
        return !NodeStates.labels(node).containsKey(EXCLUDED);
    }
}

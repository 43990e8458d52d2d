package io.trireme.controllers.endpointslice;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.controllers.workload.NodeStates;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of the cluster's processors that each zone has, which stands for the part of the traffic
 * that comes from there (KEP-2433). Nodes of the control plane and those not ready don't count.
 *
 * @param byZone sums up to one; empty when a node's zone or processors are unknown, or when there
 *     is one zone only
 */
record ZoneShares(SortedMap<String, Double> byZone) {
    private static final ZoneShares UNKNOWN = new ZoneShares(new TreeMap<>());
    private static final int ZONES_MIN = 2;
    private static final List<String> CONTROL_PLANE =
            List.of("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master");

    static ZoneShares of(List<Node> nodes) {
        SortedMap<String, BigDecimal> cpus = new TreeMap<>();
        for (Node node : nodes) {
            if (!counts(node)) {
                continue;
            }
            Optional<String> zone = NodeStates.zone(node);
            BigDecimal cpu = cpu(node);
            if (zone.isEmpty() || cpu.signum() == 0) {
                return UNKNOWN;
            }
            cpus.merge(zone.get(), cpu, BigDecimal::add);
        }
        if (cpus.size() < ZONES_MIN) {
            return UNKNOWN;
        }
        BigDecimal total = cpus.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        SortedMap<String, Double> shares = new TreeMap<>();
        cpus.forEach((zone, cpu) ->
                shares.put(zone, cpu.divide(total, MathContext.DECIMAL64).doubleValue()));
        return new ZoneShares(shares);
    }

    /** All of a node that the shares depend on. */
    static List<Object> facts(Node node) {
        return Arrays.asList(counts(node), NodeStates.zone(node), cpu(node));
    }

    private static boolean counts(Node node) {
        return NodeStates.ready(node)
                && CONTROL_PLANE.stream().noneMatch(NodeStates.labels(node)::containsKey);
    }

    private static BigDecimal cpu(Node node) {
        Map<String, Quantity> allocatable =
                node.getStatus() == null ? null : node.getStatus().getAllocatable();
        Quantity cpu = allocatable == null ? null : allocatable.get("cpu");
        return cpu == null ? BigDecimal.ZERO : cpu.getNumericalAmount();
    }
}

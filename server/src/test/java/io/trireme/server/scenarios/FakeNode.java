package io.trireme.server.scenarios;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** What the recordings' kubelet says of its nodes. Pure. */
final class FakeNode {
    /** Nodes without it have no kubelet. */
    static final String LABEL = "hollow";

    static final String ADDRESS = "192.0.2.1";

    private static final Map<String, Quantity> ROOM =
            new TreeMap<>(
                    Map.of(
                            "cpu", new Quantity("4"),
                            "memory", new Quantity("8Gi"),
                            "ephemeral-storage", new Quantity("100Gi"),
                            "pods", new Quantity("30")));

    private FakeNode() {}

    static Node node(String name, Map<String, String> labels, List<Taint> taints) {
        var all = new TreeMap<>(labels);
        all.put("kubernetes.io/hostname", name);
        all.put("kubernetes.io/os", "linux");
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .withLabels(all)
                .endMetadata()
                .withNewSpec()
                .withTaints(taints)
                .endSpec()
                .build();
    }

    static boolean isAlive(Node node) {
        return "true".equals(node.getMetadata().getLabels().get(LABEL))
                && !"true".equals(annotation(node, "stop"));
    }

    /** Whether the node's conditions are what its kubelet would say now. */
    static boolean saysSo(Node node) {
        var said = node.getStatus().getConditions();
        return conditions(node, Instant.EPOCH).stream()
                .allMatch(one ->
                        said.stream()
                                .anyMatch(now ->
                                        now.getType().equals(one.getType())
                                                && now.getStatus().equals(one.getStatus())));
    }

    static NodeStatus status(Node node, Instant now) {
        return new NodeStatusBuilder()
                .withCapacity(ROOM)
                .withAllocatable(ROOM)
                .addNewAddress(ADDRESS, "InternalIP")
                .addNewAddress(node.getMetadata().getName(), "Hostname")
                .withConditions(conditions(node, now))
                .build();
    }

    private static List<NodeCondition> conditions(Node node, Instant now) {
        return List.of(
                pressure(node, now, "Memory", "HasSufficientMemory", "has sufficient memory"),
                pressure(node, now, "Disk", "HasNoDiskPressure", "has no disk pressure"),
                pressure(node, now, "PID", "HasSufficientPID", "has sufficient PID"),
                "true".equals(annotation(node, "not-ready"))
                        ? condition(
                                node,
                                now,
                                "Ready",
                                "False",
                                "KubeletNotReady",
                                "container runtime is down")
                        : condition(
                                node,
                                now,
                                "Ready",
                                "True",
                                "KubeletReady",
                                "kubelet is posting ready status"));
    }

    private static NodeCondition pressure(
            Node node, Instant now, String of, String reason, String message) {
        String type = of + "Pressure";
        String available = of.equals("Disk") ? "" : " available";
        return "True".equals(annotation(node, type))
                ? condition(node, now, type, "True", "KubeletHasPressure", "pressure")
                : condition(
                        node,
                        now,
                        type,
                        "False",
                        "Kubelet" + reason,
                        "kubelet " + message + available);
    }

    private static NodeCondition condition(
            Node node, Instant now, String type, String status, String reason, String message) {
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        String since =
                node.getStatus().getConditions().stream()
                        .filter(one -> type.equals(one.getType()) && status.equals(one.getStatus()))
                        .map(NodeCondition::getLastTransitionTime)
                        .findFirst()
                        .orElse(time);
        return new NodeConditionBuilder()
                .withType(type)
                .withStatus(status)
                .withReason(reason)
                .withMessage(message)
                .withLastHeartbeatTime(time)
                .withLastTransitionTime(since)
                .build();
    }

    private static String annotation(Node node, String name) {
        return Objects.requireNonNullElse(
                        node.getMetadata().getAnnotations(), Map.<String, String>of())
                .getOrDefault("test/" + name, "");
    }
}

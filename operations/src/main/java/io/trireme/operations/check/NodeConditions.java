package io.trireme.operations.check;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.trireme.controllers.workload.NodeStates;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** The abnormal conditions of a Node, including those that add-ons set. */
final class NodeConditions {
    /** By convention, a condition of any other type names a problem, as DiskPressure does. */
    private static final Pattern NORMALLY_TRUE =
            Pattern.compile(".*(?<!Not)(Ready|Healthy|Available)");

    private NodeConditions() {}

    static Optional<String> findAbnormal(Node node) {
        if (NodeStates.condition(node, "Ready").isEmpty()) {
            return Optional.of("Ready=Unknown: the node has never reported its status");
        }
        return NodeStates.conditions(node).stream()
                .filter(NodeConditions::isAbnormal)
                .map(NodeConditions::describe)
                .reduce((first, second) -> first + "; " + second);
    }

    private static boolean isAbnormal(NodeCondition condition) {
        return NORMALLY_TRUE.matcher(condition.getType()).matches()
                != "True".equals(condition.getStatus());
    }

    private static String describe(NodeCondition condition) {
        return "%s=%s: %s"
                .formatted(
                        condition.getType(),
                        condition.getStatus(),
                        Objects.toString(condition.getMessage(), "no message"));
    }
}

package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which nodes a pod asks for, as core/v1 defines node selectors and node affinity. */
public final class NodeSelectors {
    /** The only field of a node that terms may ask for. */
    public static final String NAME_FIELD = "metadata.name";

    private NodeSelectors() {}

    /** Whether a node meets the pod's node selector and its required node affinity. */
    public static boolean matches(PodSpec pod, Node node) {
        return LabelMatcher.matchesAll(pod.getNodeSelector(), node.getMetadata().getLabels())
                && affinity(pod)
                        .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                        .map(required ->
                                required.getNodeSelectorTerms().stream()
                                        .anyMatch(term -> matches(term, node)))
                        .orElse(true);
    }

    public static Optional<NodeAffinity> affinity(PodSpec pod) {
        return Optional.ofNullable(pod.getAffinity()).map(Affinity::getNodeAffinity);
    }

    /** A term without any requirement matches nothing. */
    public static boolean matches(NodeSelectorTerm term, Node node) {
        var expressions = orEmpty(term.getMatchExpressions());
        var fields = orEmpty(term.getMatchFields());
        if (expressions.isEmpty() && fields.isEmpty()) {
            return false;
        }
        Map<String, String> present = node.getMetadata().getLabels();
        Map<String, String> labels = present == null ? Map.of() : present;
        return expressions.stream()
                        .allMatch(
                                one -> matches(one, Optional.ofNullable(labels.get(one.getKey()))))
                && fields.stream()
                        .allMatch(one ->
                                NAME_FIELD.equals(one.getKey())
                                        && matches(one, Optional.of(node.getMetadata().getName())));
    }

    private static boolean matches(NodeSelectorRequirement requirement, Optional<String> value) {
        List<String> values = orEmpty(requirement.getValues());
        return switch (requirement.getOperator()) {
            case "In" -> value.filter(values::contains).isPresent();
            case "NotIn" -> value.filter(values::contains).isEmpty();
            case "Exists" -> value.isPresent();
            case "DoesNotExist" -> value.isEmpty();
            case "Gt" -> compare(value, values) > 0;
            case "Lt" -> compare(value, values) < 0;
            default -> false;
        };
    }

    /** Zero where either side is no integer: then neither Gt nor Lt matches. */
    private static int compare(Optional<String> value, List<String> values) {
        if (value.isEmpty() || values.size() != 1) {
            return 0;
        }
        try {
            return Long.compare(Long.parseLong(value.get()), Long.parseLong(values.getFirst()));
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}

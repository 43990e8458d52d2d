package io.trireme.api.kinds;

import io.trireme.api.names.Names;

import tools.jackson.databind.JsonNode;

import java.util.Map;
import java.util.Optional;

/** Warnings for selectors that use node labels which Kubernetes has replaced. */
public final class DeprecatedNodeLabels {
    private static final Map<String, String> MESSAGES =
            Map.of(
                    "beta.kubernetes.io/arch", replaced("1.14", "kubernetes.io/arch"),
                    "beta.kubernetes.io/os", replaced("1.14", "kubernetes.io/os"),
                    "failure-domain.beta.kubernetes.io/region",
                            replaced("1.17", "topology.kubernetes.io/region"),
                    "failure-domain.beta.kubernetes.io/zone",
                            replaced("1.17", "topology.kubernetes.io/zone"),
                    "beta.kubernetes.io/instance-type",
                            replaced("1.17", "node.kubernetes.io/instance-type"),
                    "app.kubernetes.io/created-by", "deprecated since v1.9",
                    "scheduler.alpha.kubernetes.io/preferAvoidPods",
                            "deprecated since v1.22; use Taints and Tolerations instead",
                    "node-role.kubernetes.io/master",
                            "use \"node-role.kubernetes.io/control-plane\" instead");

    private DeprecatedNodeLabels() {}

    private static String replaced(String version, String label) {
        return "deprecated since v" + version + "; use \"" + label + "\" instead";
    }

    public static Optional<String> findMessage(String label) {
        return Optional.ofNullable(MESSAGES.get(label));
    }

    /** Warns of a field whose value is such a label. */
    public static void key(JsonNode key, String field, Warnings warnings) {
        String label = key.stringValue("");
        findMessage(label).ifPresent(message -> warnings.add(field, label + " is " + message));
    }

    /** Warns of the expressions of a label selector or node selector term. */
    public static void expressions(JsonNode selector, String field, Warnings warnings) {
        Warnings.each(
                selector, field, "matchExpressions[].key", (key, at) -> key(key, at, warnings));
    }

    /** Also warns of invalid label values, which validation allows in a preference. */
    public static void preference(JsonNode term, String field, Warnings warnings) {
        expressions(term, field, warnings);
        Warnings.each(
                term,
                field,
                "matchExpressions[].values[]",
                (value, at) -> {
                    String text = value.stringValue("");
                    Names.labelValue(text)
                            .forEach(fault -> warnings.add(at, text + " is invalid, " + fault));
                });
    }
}

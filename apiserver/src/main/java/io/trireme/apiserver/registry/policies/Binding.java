package io.trireme.apiserver.registry.policies;

import io.trireme.api.kinds.Fields;
import io.trireme.api.selector.LabelSelector;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.MatchConstraints;
import io.trireme.apiserver.registry.policies.ParamKinds.ParamKind;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Optional;

/**
 * Says where a policy holds, with which parameters, and what becomes of who does not meet it.
 *
 * @param policy its name
 * @param actions {@code Deny}, {@code Warn} and {@code Audit}
 * @param paramRef missing if it gives no parameters
 */
record Binding(
        String name,
        String policy,
        MatchConstraints constraints,
        List<String> actions,
        JsonNode paramRef) {
    static Binding of(ObjectNode binding) {
        var spec = binding.path("spec");
        return new Binding(
                Fields.text(binding, "metadata", "name"),
                Fields.text(spec, "policyName"),
                MatchConstraints.ofBinding(spec.path("matchResources")),
                Fields.strings(spec, "validationActions"),
                spec.path("paramRef"));
    }

    /** The binding cannot be evaluated. The message follows "failed to configure binding". */
    static final class ConfigurationException extends Exception {
        private static final long serialVersionUID = 1;

        ConfigurationException(String message) {
            super(message);
        }
    }

    /** The objects with each of which the policy has to be met; none mean that it need not be. */
    List<ObjectNode> params(ParamKind kind, AdmissionRequest request)
            throws ConfigurationException {
        String namespace = namespace(kind, request);
        String name = Fields.text(paramRef, "name");
        var found = name.isEmpty() ? selected(kind, namespace) : named(kind, namespace, name);
        if (found.isEmpty() && Fields.text(paramRef, "parameterNotFoundAction").equals("Deny")) {
            throw new ConfigurationException(
                    "no params found for policy binding with `Deny` parameterNotFoundAction");
        }
        return found;
    }

    private static List<ObjectNode> named(ParamKind kind, String namespace, String name) {
        return kind.find(namespace, name).stream().toList();
    }

    private List<ObjectNode> selected(ParamKind kind, String namespace) {
        var selector = LabelSelector.of(paramRef.path("selector"));
        return kind.list(namespace).stream().filter(selector::selects).toList();
    }

    private String namespace(ParamKind kind, AdmissionRequest request)
            throws ConfigurationException {
        var named = Optional.of(Fields.text(paramRef, "namespace")).filter(one -> !one.isEmpty());
        if (!kind.namespaced()) {
            if (named.isPresent()) {
                throw new ConfigurationException(
                        "paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
            }
            return "";
        }
        String namespace = named.orElse(request.namespace());
        if (namespace.isEmpty()) {
            throw new ConfigurationException(
                    "cannot use namespaced paramRef in policy binding that matches cluster-scoped"
                            + " resources");
        }
        return namespace;
    }
}

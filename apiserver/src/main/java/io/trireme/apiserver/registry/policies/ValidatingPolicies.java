package io.trireme.apiserver.registry.policies;

import io.trireme.api.cel.AdmissionValues;
import io.trireme.api.cel.PolicyValidations;
import io.trireme.api.cel.PolicyValidations.Finding;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.AuditAnnotations;
import io.trireme.apiserver.registry.admission.AdmissionRequest;
import io.trireme.apiserver.registry.admission.Reviewer;
import io.trireme.apiserver.registry.admission.SeenWrite;
import io.trireme.apiserver.registry.admission.Surroundings;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The bound ValidatingAdmissionPolicies. All are evaluated, so that every warning and audit
 * annotation is reported; the first denial is the response.
 */
public final class ValidatingPolicies implements Reviewer, AutoCloseable {
    private static final String FAILURE_ANNOTATION =
            "validation.policy.admission.k8s.io/validation_failure";

    private final BoundPolicies<PolicyValidations> policies;

    public ValidatingPolicies(Surroundings around, ParamKinds kinds) {
        policies =
                new BoundPolicies<>(
                        around,
                        kinds,
                        "validatingadmissionpolicies",
                        "validatingadmissionpolicybindings",
                        PolicyValidations::of);
    }

    @Override
    public void judge(AdmissionRequest request) {
        var evaluation = new Evaluation(request);
        policies.apply(request, evaluation);
        evaluation.annotations.forEach(
                (key, values) -> AuditAnnotations.add(key, String.join(", ", values)));
        if (evaluation.denial.isPresent()) {
            throw evaluation.denial.get();
        }
    }

    private static final class Evaluation implements BoundPolicies.Use<PolicyValidations> {
        private final AdmissionRequest request;

        /** The distinct values that a policy's bindings and parameters yield for each key. */
        private final Map<String, Set<String>> annotations = new LinkedHashMap<>();

        private Optional<ApiStatusException> denial = Optional.empty();

        Evaluation(AdmissionRequest request) {
            this.request = request;
        }

        @Override
        public void apply(
                Invocation<PolicyValidations> invocation, SeenWrite write, AdmissionValues values) {
            var policy = invocation.policy();
            policy.program()
                    .findingsByIndex(values)
                    .forEach((index, finding) -> {
                        if (!(finding.failed() && policy.mayFail())) {
                            report(invocation, index, finding);
                        }
                    });
            for (var annotation : policy.program().auditAnnotations(values)) {
                if (!annotation.failed()) {
                    annotations
                            .computeIfAbsent(
                                    policy.name() + "/" + annotation.key(),
                                    _ -> new LinkedHashSet<>())
                            .add(annotation.value());
                } else if (!policy.mayFail()) {
                    deny(subject(invocation), annotation.value(), "");
                }
            }
        }

        @Override
        public void conditionsFailed(Invocation<PolicyValidations> invocation, String why) {
            report(invocation, 0, new Finding(why, "", true));
        }

        /**
         * As in Kubernetes, this denies the request whatever the binding's validationActions are.
         */
        @Override
        public void misconfigured(
                Policy<PolicyValidations> policy, Optional<Binding> binding, String why) {
            deny(subject(policy, binding), why, "");
        }

        private void report(Invocation<PolicyValidations> invocation, int index, Finding finding) {
            var actions = invocation.binding().actions();
            if (actions.contains("Warn")) {
                request.warnings()
                        .add(
                                "Validation failed for "
                                        + subject(invocation)
                                        + ": "
                                        + finding.message());
            }
            if (actions.contains("Audit")) {
                var failures = JsonNodeFactory.instance.arrayNode();
                var failure =
                        failures.addObject()
                                .put("message", finding.message())
                                .put("policy", invocation.policy().name())
                                .put("binding", invocation.binding().name())
                                .put("expressionIndex", index);
                actions.forEach(failure.putArray("validationActions")::add);
                AuditAnnotations.add(FAILURE_ANNOTATION, failures.toString());
            }
            if (actions.contains("Deny")) {
                deny(subject(invocation), finding.message(), finding.reason());
            }
        }

        private static String subject(Invocation<PolicyValidations> invocation) {
            return subject(invocation.policy(), Optional.of(invocation.binding()));
        }

        private static String subject(Policy<PolicyValidations> policy, Optional<Binding> binding) {
            return "ValidatingAdmissionPolicy '"
                    + policy.name()
                    + "'"
                    + binding.map(one -> " with binding '" + one.name() + "'").orElse("");
        }

        private void deny(String subject, String why, String reason) {
            if (denial.isPresent()) {
                return;
            }
            String message = subject + " denied request: " + why;
            var forbidden =
                    ApiStatus.forbidden(
                            request.resource(),
                            request.shownName(),
                            message,
                            List.of(new ApiStatus.Cause("", message, "")));
            int code =
                    switch (reason) {
                        case "Unauthorized" -> 401;
                        case "Forbidden" -> 403;
                        case "RequestEntityTooLarge" -> 413;
                        case String _ -> 422;
                    };
            denial =
                    Optional.of(
                            new ApiStatusException(
                                    new ApiStatus(
                                            code,
                                            reason.isEmpty() ? "Invalid" : reason,
                                            forbidden.message(),
                                            forbidden.details())));
        }
    }

    @Override
    public void close() {
        policies.close();
    }
}

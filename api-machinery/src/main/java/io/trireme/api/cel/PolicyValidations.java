package io.trireme.api.cel;

import io.trireme.api.cel.PolicyExpressions.Compiled;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a ValidatingAdmissionPolicy demands of writes (KEP-3488), compiled. Immutable. */
public final class PolicyValidations {
    private static final int ANNOTATION_CHARS_MAX = 10 << 10;

    private final Map<String, Compiled> variables;
    private final List<Validation> validations;
    private final Map<String, Compiled> annotations;

    private record Validation(
            Compiled expression,
            Optional<Compiled> messageExpression,
            String message,
            String reason) {
        static Validation of(JsonNode declared, PolicyExpressions expressions) {
            String messageExpression = text(declared, "messageExpression");
            return new Validation(
                    expressions.compile(text(declared, "expression")),
                    messageExpression.isBlank()
                            ? Optional.empty()
                            : Optional.of(expressions.compileMessage(messageExpression)),
                    text(declared, "message").strip(),
                    text(declared, "reason"));
        }
    }

    private PolicyValidations(
            Map<String, Compiled> variables,
            List<Validation> validations,
            Map<String, Compiled> annotations) {
        this.variables = variables;
        this.validations = validations;
        this.annotations = annotations;
    }

    /**
     * @param spec of a policy that has passed validation
     */
    public static PolicyValidations of(JsonNode spec) {
        var expressions =
                new PolicyExpressions(
                        spec.path("paramKind").isObject(), !spec.path("variables").isEmpty());
        var variables = expressions.compileVariables(spec);
        var validations = new ArrayList<Validation>();
        for (var validation : spec.path("validations")) {
            validations.add(Validation.of(validation, expressions));
        }
        var annotations = new LinkedHashMap<String, Compiled>();
        for (var annotation : spec.path("auditAnnotations")) {
            annotations.put(
                    text(annotation, "key"),
                    expressions.compile(text(annotation, "valueExpression")));
        }
        return new PolicyValidations(variables, List.copyOf(validations), annotations);
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).asString("");
    }

    /**
     * Something that a write does not meet.
     *
     * @param reason of the refusal, such as {@code Forbidden}; empty if the policy names none
     * @param failed whether it could not be evaluated, so that the policy's way with failures
     *     decides
     */
    public record Finding(String message, String reason, boolean failed) {}

    /** The findings by the index of their validation; empty if all are met. */
    public SortedMap<Integer, Finding> findingsByIndex(AdmissionValues values) {
        var run = new PolicyRun(values, variables, CelRules.OBJECT_COST_MAX);
        var findings = new TreeMap<Integer, Finding>();
        for (int index = 0; index < validations.size(); index++) {
            var validation = validations.get(index);
            Object value = run.evaluate(validation.expression());
            if (value instanceof Fault fault) {
                findings.put(index, new Finding(fault.message(), "", true));
            } else if (!Boolean.TRUE.equals(value)) {
                findings.put(
                        index, new Finding(message(run, validation), validation.reason(), false));
            }
        }
        return findings;
    }

    /**
     * An evaluated entry of {@code auditAnnotations}.
     *
     * @param value the error, if the evaluation failed
     */
    public record AuditAnnotation(String key, String value, boolean failed) {}

    /** Leaves out those whose value is null or blank. */
    public List<AuditAnnotation> auditAnnotations(AdmissionValues values) {
        if (annotations.isEmpty()) {
            return List.of();
        }
        var run = new PolicyRun(values, variables, CelRules.OBJECT_COST_MAX);
        var results = new ArrayList<AuditAnnotation>();
        annotations.forEach((key, expression) -> {
            Object value = run.evaluate(expression);
            if (value instanceof Fault fault) {
                results.add(new AuditAnnotation(key, fault.message(), true));
            } else if (value instanceof String text && !text.isBlank()) {
                String stripped = text.strip();
                results.add(
                        new AuditAnnotation(
                                key,
                                stripped.substring(
                                        0, Math.min(stripped.length(), ANNOTATION_CHARS_MAX)),
                                false));
            }
        });
        return results;
    }

    private static String message(PolicyRun run, Validation validation) {
        return validation
                .messageExpression()
                .flatMap(expression -> RuleWalk.message(run.evaluate(expression)))
                .orElseGet(() ->
                        validation.message().isEmpty()
                                ? "failed expression: " + validation.expression().text().strip()
                                : validation.message());
    }
}

package io.trireme.api.cel;

import static io.trireme.api.cel.AdmissionTypes.struct;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The match conditions of an authorization webhook, over a SubjectAccessReview's spec. Immutable.
 */
public final class AccessConditions {
    private final Map<String, Expression> conditions;

    /** Takes a while to build, so it waits for the first condition. */
    private static final class Base {
        private static final CelType TEXT = SimpleType.STRING;
        private static final CelType TEXTS = ListType.create(TEXT);
        private static final CelType REQUIREMENT =
                struct(
                        "kubernetes.SelectorRequirement",
                        Map.of("key", TEXT, "operator", TEXT, "values", TEXTS));
        private static final CelType SELECTOR =
                struct(
                        "kubernetes.SelectorAttributes",
                        Map.of("rawSelector", TEXT, "requirements", ListType.create(REQUIREMENT)));
        private static final CelType RESOURCE =
                struct(
                        "kubernetes.ResourceAttributes",
                        Map.of(
                                "namespace",
                                TEXT,
                                "verb",
                                TEXT,
                                "group",
                                TEXT,
                                "version",
                                TEXT,
                                "resource",
                                TEXT,
                                "subresource",
                                TEXT,
                                "name",
                                TEXT,
                                "fieldSelector",
                                SELECTOR,
                                "labelSelector",
                                SELECTOR));
        private static final CelType PATH =
                struct("kubernetes.NonResourceAttributes", Map.of("path", TEXT, "verb", TEXT));
        private static final CelType SPEC =
                struct(
                        "kubernetes.SubjectAccessReviewSpec",
                        Map.of(
                                "resourceAttributes",
                                RESOURCE,
                                "nonResourceAttributes",
                                PATH,
                                "user",
                                TEXT,
                                "groups",
                                TEXTS,
                                "extra",
                                MapType.create(TEXT, TEXTS),
                                "uid",
                                TEXT));

        static final Environment ENVIRONMENT =
                Environment.of(
                                List.of(REQUIREMENT, SELECTOR, RESOURCE, PATH, SPEC),
                                FunctionTable.declarations())
                        .with(Map.of("request", SPEC));
    }

    public static final AccessConditions NONE = new AccessConditions(Map.of());

    private AccessConditions(Map<String, Expression> conditions) {
        this.conditions = conditions;
    }

    /**
     * Returns these conditions and one more.
     *
     * @throws IllegalArgumentException the expression does not compile, or is not a bool
     */
    public AccessConditions and(String expression) {
        try {
            var compiled = Base.ENVIRONMENT.compile(expression);
            if (!compiled.isBool()) {
                throw new IllegalArgumentException("must evaluate to bool");
            }
            var all = new LinkedHashMap<>(conditions);
            all.put(expression, compiled);
            return new AccessConditions(all);
        } catch (ExpressionException e) {
            throw new IllegalArgumentException("compilation failed: " + e.getMessage(), e);
        }
    }

    /** A false condition outweighs the errors of the others. */
    public MatchConditions.Match match(ObjectNode spec) {
        var variables = Map.of("request", PlainValues.of(spec));
        var errors = new ArrayList<String>();
        for (var condition : conditions.entrySet()) {
            Object value =
                    condition.getValue().evaluate(variables, CelRules.EXPRESSION_COST_MAX).value();
            if (Boolean.FALSE.equals(value)) {
                return new MatchConditions.Match(false, List.of());
            }
            if (value instanceof Fault fault) {
                errors.add(
                        "cel evaluation error: expression '%s' resulted in error: %s"
                                .formatted(condition.getKey(), fault.message()));
            }
        }
        return new MatchConditions.Match(errors.isEmpty(), errors);
    }
}

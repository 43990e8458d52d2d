package io.trireme.controllers.admissionpolicystatus;

import io.trireme.api.GroupResource;
import io.trireme.api.GroupVersion;
import io.trireme.api.GroupVersionKind;
import io.trireme.api.cel.PolicyExpressions;
import io.trireme.api.kinds.Fields;
import io.trireme.api.schema.Schema;
import io.trireme.controllers.discovery.ApiCatalog;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What of a ValidatingAdmissionPolicy does not fit the types of what it guards. */
final class TypeCheckPlan {
    /** Kinds of one rule of a policy that are checked; a rule may name thousands. */
    static final int KINDS_MAX = 10;

    private static final Comparator<GroupVersionKind> ORDER =
            Comparator.comparing(GroupVersionKind::group)
                    .thenComparing(GroupVersionKind::version)
                    .thenComparing(GroupVersionKind::kind);

    /**
     * @param fieldRef path of the expression
     * @param warning one paragraph for each kind that it does not fit
     */
    record Warning(String fieldRef, String warning) {}

    private TypeCheckPlan() {}

    /**
     * The kinds that a policy guards, as far as it names them: a rule with a {@code *} is left out.
     */
    static SortedSet<GroupVersionKind> kinds(ObjectNode policy, ApiCatalog catalog) {
        var kinds = new TreeSet<>(ORDER);
        for (var rule : Fields.objects(policy, "spec", "matchConstraints", "resourceRules")) {
            List<String> groups = Fields.strings(rule, "apiGroups");
            List<String> versions = Fields.strings(rule, "apiVersions");
            if (groups.contains("*") || versions.contains("*")) {
                continue;
            }
            var named = new ArrayList<GroupVersionKind>();
            for (String group : new TreeSet<>(groups)) {
                for (String version : new TreeSet<>(versions)) {
                    for (String resource : new TreeSet<>(Fields.strings(rule, "resources"))) {
                        // Wildcards and subresources are no resources, so they are not found.
                        catalog.find(new GroupResource(group, resource))
                                .map(one -> new GroupVersionKind(group, version, one.kind()))
                                .ifPresent(named::add);
                    }
                }
            }
            kinds.addAll(named.subList(0, Math.min(named.size(), KINDS_MAX)));
        }
        return kinds;
    }

    /** The kind of a policy's parameters, if it has any. */
    static Optional<GroupVersionKind> paramKind(ObjectNode policy) {
        JsonNode kind = Fields.at(policy, "spec", "paramKind");
        return kind.isObject()
                ? Optional.of(
                        GroupVersion.parse(Fields.text(kind, "apiVersion"))
                                .kind(Fields.text(kind, "kind")))
                : Optional.empty();
    }

    /**
     * @param schemas of the kinds that a policy guards; those that are not known are left out
     * @param params schema of its parameters, if it has any
     */
    static List<Warning> warnings(
            ObjectNode policy,
            SortedMap<GroupVersionKind, Schema> schemas,
            Optional<Schema> params) {
        var checkers = new TreeMap<GroupVersionKind, PolicyExpressions>(ORDER);
        schemas.forEach((kind, schema) -> {
            var expressions = PolicyExpressions.typed(schema, params);
            for (var variable : Fields.objects(policy, "spec", "variables")) {
                // What is wrong with it has been refused, or is warned of where it is used.
                Optional<String> _ =
                        expressions.declare(
                                Fields.text(variable, "name"), Fields.text(variable, "expression"));
            }
            checkers.put(kind, expressions);
        });
        List<Warning> warnings = new ArrayList<>();
        List<ObjectNode> validations = Fields.objects(policy, "spec", "validations");
        for (int i = 0; i < validations.size(); i++) {
            for (String field : List.of("expression", "messageExpression")) {
                String expression = Fields.text(validations.get(i), field);
                String text = expression.isEmpty() ? "" : warning(checkers, expression);
                if (!text.isEmpty()) {
                    warnings.add(new Warning("spec.validations[" + i + "]." + field, text));
                }
            }
        }
        return warnings;
    }

    private static String warning(
            Map<GroupVersionKind, PolicyExpressions> checkers, String expression) {
        List<String> paragraphs = new ArrayList<>();
        checkers.forEach((kind, expressions) ->
                expressions
                        .typeProblem(expression)
                        .ifPresent(problem ->
                                paragraphs.add(
                                        "%s/%s, Kind=%s: %s\n"
                                                .formatted(
                                                        kind.group(),
                                                        kind.version(),
                                                        kind.kind(),
                                                        problem))));
        return String.join("\n", paragraphs);
    }

    /** A map in the order in which warnings name kinds. */
    static SortedMap<GroupVersionKind, Schema> schemas() {
        return new TreeMap<>(ORDER);
    }
}

package io.trireme.api.cel;

import io.trireme.api.status.FieldError;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Whether the rules of a schema may be declared: they compile, they compare with the past only
 * where past and present can be told to belong together, they cannot cost too much, and the
 * defaults obey them.
 */
public final class CelCheck {
    private static final List<String> REASONS =
            List.of(
                    "FieldValueDuplicate",
                    "FieldValueForbidden",
                    "FieldValueInvalid",
                    "FieldValueRequired");

    /**
     * What is known of a place from those above it.
     *
     * @param node empty where there are no rules, or the rules above see nothing
     * @param uncorrelatable the highest place within which old values are not known
     * @param cardinality how many values of this place an object can have; empty if unbounded
     * @param inMap whether it is within the values of a map, whose defaults Kubernetes does not
     *     check
     */
    private record Place(
            String path,
            Optional<RuleNode> node,
            Optional<String> uncorrelatable,
            OptionalLong cardinality,
            boolean inMap) {
        Place property(String name) {
            return new Place(
                    path + ".properties[" + name + "]",
                    node.map(rules -> rules.properties().get(name)),
                    uncorrelatable,
                    cardinality,
                    inMap);
        }

        Place items(JsonNode list) {
            boolean map = list.path("x-kubernetes-list-type").asString("").equals("map");
            return new Place(
                    path + ".items",
                    elementsOf(SchemaNode.Kind.LIST),
                    map ? uncorrelatable : uncorrelatable.or(() -> Optional.of(path)),
                    times(list.path("maxItems")),
                    inMap);
        }

        Place values(JsonNode map) {
            return new Place(
                    path + ".additionalProperties",
                    elementsOf(SchemaNode.Kind.MAP),
                    uncorrelatable,
                    times(map.path("maxProperties")),
                    true);
        }

        /** The same place, compiled without those above it. */
        Place detached(JsonNode declaration) {
            var schema = SchemaNode.inside(declaration, "object");
            var rules =
                    schema.type()
                            .flatMap(_ ->
                                    RuleNode.compile(declaration, schema, Environment.of(schema)));
            return new Place(path, rules, uncorrelatable, cardinality, inMap);
        }

        private Optional<RuleNode> elementsOf(SchemaNode.Kind kind) {
            return node.filter(rules -> rules.schema().kind() == kind).flatMap(RuleNode::elements);
        }

        private OptionalLong times(JsonNode max) {
            return max.isIntegralNumber() && cardinality.isPresent()
                    ? OptionalLong.of(
                            Range.product(cardinality.getAsLong(), Math.max(0, max.asLong())))
                    : OptionalLong.empty();
        }
    }

    /** Errors of the schema come before those of expressions, and keep those from being sought. */
    private record Found(List<FieldError> schema, List<FieldError> expressions) {
        private void add(Found inside) {
            schema.addAll(inside.schema);
            expressions.addAll(inside.expressions);
        }
    }

    private final CostTotal total = new CostTotal();
    private final RuleWalk defaults =
            new RuleWalk(CelRules.EXPRESSION_COST_MAX, CelRules.OBJECT_COST_MAX);

    private CelCheck() {}

    /**
     * @param openApi {@code openAPIV3Schema}, which is structural and otherwise right
     * @param path of it, e.g. {@code spec.validation.openAPIV3Schema}
     * @return what is wrong with its rules, as Kubernetes says it
     */
    public static List<FieldError> declared(JsonNode openApi, String path) {
        if (!RuleNode.anyIn(openApi)) {
            return List.of();
        }
        var schema = SchemaNode.ofObject(openApi);
        var rules = RuleNode.compile(openApi, schema, Environment.of(schema));
        var check = new CelCheck();
        var found =
                check.visit(
                        openApi,
                        new Place(path, rules, Optional.empty(), OptionalLong.of(1), false));
        var all = new ArrayList<>(found.schema);
        all.addAll(found.expressions);
        all.addAll(check.total.errors(path));
        return all.isEmpty() ? check.defaults.errors() : List.copyOf(all);
    }

    /**
     * Finds the rules that are never evaluated, here as in Kubernetes: those within a field without
     * a type, or within a list or map of such values.
     *
     * @return the path of each highest such field that has rules inside
     */
    public static List<String> unevaluated(JsonNode openApi, String path) {
        var paths = new ArrayList<String>();
        if (RuleNode.anyIn(openApi)) {
            collectUnevaluated(SchemaNode.ofObject(openApi), path, paths);
        }
        return paths;
    }

    private static void collectUnevaluated(SchemaNode schema, String path, List<String> paths) {
        if (schema.type().isEmpty()) {
            if (RuleNode.anyIn(schema.declaration())) {
                paths.add(path);
            }
            return;
        }
        schema.properties()
                .forEach((name, inside) ->
                        collectUnevaluated(inside, path + ".properties[" + name + "]", paths));
        String step = schema.kind() == SchemaNode.Kind.LIST ? ".items" : ".additionalProperties";
        schema.elements().ifPresent(inside -> collectUnevaluated(inside, path + step, paths));
    }

    private Found visit(JsonNode schema, Place known) {
        var found = new Found(new ArrayList<>(), new ArrayList<>());
        if (known.node.isEmpty() && !RuleNode.anyIn(schema)) {
            return found;
        }
        var place = known.node.isPresent() ? known : known.detached(schema);
        if (schema.path("additionalProperties") instanceof ObjectNode values) {
            found.add(visit(values, place.values(schema)));
        }
        var properties = new TreeMap<String, JsonNode>();
        schema.path("properties").forEachEntry(properties::put);
        properties.forEach((name, json) -> found.add(visit(json, place.property(name))));
        if (schema.path("items") instanceof ObjectNode items) {
            found.add(visit(items, place.items(schema)));
        }
        own(schema, place, found);
        if (schema.has("default") && !place.inMap) {
            place.node.ifPresent(rules ->
                    defaults.checkDefault(rules, place.path + ".default", schema.get("default")));
        }
        return found;
    }

    private void own(JsonNode schema, Place place, Found found) {
        var rules = DeclaredRule.of(schema);
        if (rules.isEmpty()) {
            return;
        }
        String base = place.path + ".x-kubernetes-validations";
        for (int i = 0; i < rules.size(); i++) {
            written(rules.get(i), base + "[" + i + "]", schema, found.schema);
        }
        if (!found.schema.isEmpty()) {
            return;
        }
        if (place.node.isEmpty()) {
            found.expressions.add(
                    new FieldError(
                            FieldError.Reason.INTERNAL,
                            "Internal error: internal error: failed to retrieve type information"
                                    + " for x-kubernetes-validations",
                            base));
            return;
        }

        for (int i = 0; i < rules.size(); i++) {
            compiled(
                    place.node.get().rules().get(i),
                    place,
                    base + "[" + i + "]",
                    found.expressions);
        }
    }

    /** What can be said of a rule's texts alone. */
    private static void written(
            DeclaredRule rule, String path, JsonNode schema, List<FieldError> errors) {
        String message = rule.message().strip();
        if (rule.rule().isBlank()) {
            errors.add(FieldError.required(path + ".rule", "rule is not specified"));
        } else if (!rule.message().isEmpty() && message.isEmpty()) {
            errors.add(
                    invalid(path + ".message", rule.message(), "must be non-empty if specified"));
        } else if (hasLineBreaks(message)) {
            errors.add(invalid(path + ".message", rule.message(), "must not contain line breaks"));
        } else if (hasLineBreaks(rule.rule().strip()) && message.isEmpty()) {
            errors.add(
                    FieldError.required(
                            path + ".message", "must be specified if rule contains line breaks"));
        }
        if (!rule.messageExpression().isEmpty() && rule.messageExpression().isBlank()) {
            errors.add(
                    FieldError.required(
                            path + ".messageExpression", "must be non-empty if specified"));
        }
        rule.reason()
                .filter(reason -> !REASONS.contains(reason))
                .ifPresent(reason ->
                        errors.add(
                                FieldError.notSupported(
                                        path + ".reason", GoText.quoted(reason), REASONS)));
        fieldPath(rule.fieldPath(), path + ".fieldPath", schema, errors);
    }

    private static void fieldPath(
            String fieldPath, String path, JsonNode schema, List<FieldError> errors) {
        if (fieldPath.isEmpty()) {
            return;
        }
        if (fieldPath.isBlank()) {
            errors.add(invalid(path, fieldPath, "must be non-empty if specified"));
        }
        if (hasLineBreaks(fieldPath)) {
            errors.add(invalid(path, fieldPath, "must not contain line breaks"));
        }
        if (FieldPath.resolve(fieldPath, schema).isEmpty()) {
            errors.add(invalid(path, fieldPath, "must be a valid path"));
        }
    }

    private static FieldError invalid(String path, String value, String detail) {
        return FieldError.invalid(path, GoText.quoted(value), detail);
    }

    private static boolean hasLineBreaks(String text) {
        return text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0;
    }

    private void compiled(CompiledRule rule, Place place, String path, List<FieldError> errors) {
        var node = place.node.orElseThrow().schema();
        long times = place.cardinality.orElse(SchemaSizes.cardinalityMax(node));
        rule.program()
                .ifPresent(program ->
                        cost(
                                Range.product(costMax(program, node), times),
                                "rule",
                                path + ".rule",
                                errors));
        rule.problem()
                .ifPresent(problem ->
                        errors.add(
                                FieldError.invalid(
                                        path + ".rule", rule.declared().json(), problem)));
        rule.messageProblem()
                .ifPresent(problem ->
                        errors.add(
                                FieldError.invalid(
                                        path + ".messageExpression",
                                        rule.declared().json(),
                                        problem)));
        // A message is made once for a refusal, so how many values there are does not matter.
        rule.message()
                .ifPresent(message ->
                        cost(
                                costMax(message, node),
                                "messageExpression",
                                path + ".messageExpression",
                                errors));
        past(rule, place, path, errors);
    }

    private void cost(long cost, String what, String path, List<FieldError> errors) {
        if (cost > CostTotal.EXPRESSION_MAX) {
            errors.add(
                    FieldError.forbidden(
                            path,
                            CostTotal.exceeded(
                                    "estimated " + what + " cost",
                                    cost,
                                    CostTotal.EXPRESSION_MAX)));
        }
        total.add(path, cost);
    }

    private static long costMax(Expression expression, SchemaNode self) {
        return expression.costMax(path -> sizeMax(self, path));
    }

    /** The largest size of the value at a path from self or oldSelf; -1 if it is not known. */
    private static long sizeMax(SchemaNode self, List<String> path) {
        var place = Optional.of(self);
        for (String step : path.subList(1, path.size())) {
            var above = place.get();
            if (step.equals("@keys") && above.kind() == SchemaNode.Kind.MAP) {
                return 0;
            }
            place =
                    step.equals("@items") || step.equals("@values")
                            ? above.elements()
                            : above.propertyOf(step).map(above.properties()::get);
            if (place.isEmpty()) {
                return -1;
            }
        }
        return SchemaSizes.max(place.get());
    }

    private static void past(CompiledRule rule, Place place, String path, List<FieldError> errors) {
        if (rule.transition()) {
            place.uncorrelatable.ifPresent(above ->
                    errors.add(
                            invalid(
                                    path + ".rule",
                                    rule.declared().rule(),
                                    "oldSelf cannot be used on the uncorrelatable portion"
                                            + " of the schema within "
                                            + above)));
        } else if (rule.problem().isEmpty() && rule.declared().optionalOldSelf().isPresent()) {
            errors.add(
                    FieldError.invalid(
                            path + ".optionalOldSelf",
                            String.valueOf(rule.declared().optionalOldSelf().get()),
                            "may not be set if oldSelf is not used in rule"));
        }
    }
}

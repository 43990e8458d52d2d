package io.trireme.api.custom;

import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.schema.Pruning;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.FieldError;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Whether the defaults in a schema are values that the schema itself takes, and keeps whole. */
final class DefaultCheck {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Set<String> META_FIELDS = Set.of("apiVersion", "kind", "metadata");

    private final List<FieldError> errors = new ArrayList<>();

    private DefaultCheck() {}

    static List<FieldError> check(StructuralSchema schema, String field) {
        var check = new DefaultCheck();
        check.place(schema, field, true);
        return check.errors;
    }

    /** Defaults of map values are forbidden elsewhere and not followed. */
    private void place(StructuralSchema schema, String field, boolean root) {
        schema.defaultValue().ifPresent(value -> value(schema, value, field + ".default"));
        if (schema.items().orElse(null) instanceof StructuralSchema items) {
            place(items, field + ".items", false);
        }
        schema.declaredProperties()
                .forEach((name, child) -> {
                    String at = field + ".properties[" + name + "]";
                    if ((root || schema.embeddedResource()) && META_FIELDS.contains(name)) {
                        metaPlace(
                                schema,
                                child,
                                at,
                                value ->
                                        NODES.objectNode()
                                                .put("apiVersion", "v1")
                                                .put("kind", "Kind")
                                                .set(name, value));
                    } else {
                        place(child, at, false);
                    }
                });
    }

    /**
     * Checks a place in the apiVersion, kind or metadata of a resource. Unknown fields are allowed
     * here.
     *
     * @param around builds the smallest resource that has a value at this place
     */
    private void metaPlace(
            StructuralSchema resource,
            StructuralSchema schema,
            String field,
            Function<JsonNode, ObjectNode> around) {
        schema.defaultValue()
                .ifPresent(value -> {
                    String at = field + ".default";
                    var problems = metaProblems(resource, around.apply(value));
                    if (problems.isEmpty()) {
                        errors.addAll(ValueCheck.check(schema.declaration(), value, at));
                    } else {
                        errors.add(
                                FieldError.invalid(
                                        at,
                                        GoText.shown(value),
                                        "must result in valid metadata: "
                                                + String.join(", ", problems)));
                    }
                });
        if (schema.items().orElse(null) instanceof StructuralSchema items) {
            metaPlace(
                    resource,
                    items,
                    field + ".items",
                    value -> around.apply(NODES.arrayNode().add(value)));
        }
        schema.declaredProperties()
                .forEach((name, child) ->
                        metaPlace(
                                resource,
                                child,
                                field + ".properties[" + name + "]",
                                value -> around.apply(NODES.objectNode().set(name, value))));
    }

    private static List<String> metaProblems(StructuralSchema resource, ObjectNode object) {
        try {
            var found = new ArrayList<FieldError>();
            EmbeddedCheck.checkWhole(
                    resource, ObjectDecoder.conform(object, resource).object(), "", found);
            return found.stream().map(FieldError::message).toList();
        } catch (ApiStatusException malformed) {
            return List.of(malformed.status().message());
        }
    }

    private void value(StructuralSchema schema, JsonNode value, String field) {
        if (!Pruning.removeUnknown(value.deepCopy(), schema).isEmpty()) {
            errors.add(
                    FieldError.invalid(field, GoText.shown(value), "must not have unknown fields"));
        }
        var embedded = new ArrayList<FieldError>();
        EmbeddedCheck.checkWhole(schema, value, field, embedded);
        errors.addAll(
                embedded.isEmpty()
                        ? ValueCheck.check(schema.declaration(), value, field)
                        : embedded);
    }
}

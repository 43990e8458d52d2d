package io.trireme.api.custom;

import io.trireme.api.codec.ObjectDecoder;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/** The defaults that the schema of a custom resource declares. */
public final class SchemaDefaults {
    private SchemaDefaults() {}

    /**
     * Changes {@code object}: a field that is absent gets its schema's default, and what stands
     * inside of that its own. A null is replaced if its schema has a default and does not allow
     * null; in lists and maps too.
     */
    public static void apply(ObjectNode object, StructuralSchema schema) {
        schema.declaredProperties()
                .forEach((name, field) -> {
                    JsonNode value = object.get(name);
                    if (value == null ? field.defaultValue().isPresent() : replaced(value, field)) {
                        value = field.defaultValue().orElseThrow().deepCopy();
                        object.set(name, value);
                    }
                    inside(value, field);
                });
        if (schema.additionalProperties().orElse(null) instanceof StructuralSchema values) {
            map(object, schema, values);
        }
        // A default may have added fields that metadata does not have.
        if (schema.embeddedResource() && object.get("metadata") instanceof ObjectNode metadata) {
            object.set(
                    "metadata",
                    ObjectDecoder.conformStored(metadata, schema.properties().get("metadata")));
        }
    }

    private static void map(ObjectNode object, StructuralSchema schema, StructuralSchema values) {
        for (String name : List.copyOf(object.propertyNames())) {
            if (schema.properties().containsKey(name)) {
                continue;
            }
            if (replaced(object.get(name), values)) {
                object.set(name, values.defaultValue().orElseThrow().deepCopy());
            }
            inside(object.get(name), values);
        }
    }

    private static boolean replaced(JsonNode value, StructuralSchema schema) {
        return value.isNull() && !schema.nullable() && schema.defaultValue().isPresent();
    }

    private static void inside(JsonNode value, StructuralSchema schema) {
        if (value instanceof ObjectNode object) {
            apply(object, schema);
        } else if (value instanceof ArrayNode array
                && schema.items().orElse(null) instanceof StructuralSchema items) {
            for (int i = 0; i < array.size(); i++) {
                if (replaced(array.get(i), items)) {
                    array.set(i, items.defaultValue().orElseThrow().deepCopy());
                }
                inside(array.get(i), items);
            }
        }
    }
}

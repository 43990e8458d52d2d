package io.trireme.api.openapi;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The loosening of custom schemas for OpenAPI v2. That version cannot express null or unknown
 * fields, so a client that validated against the full schema would reject valid objects.
 */
final class CustomSchemasV2 {
    private static final String PRESERVE = "x-kubernetes-preserve-unknown-fields";

    private CustomSchemasV2() {}

    /** Changes the v3 schemas of custom kinds in place, and returns them. */
    static ObjectNode loosen(ObjectNode schemas) {
        for (var schema : schemas) {
            if (schema instanceof ObjectNode root && isSet(root, PRESERVE)) {
                root.retain(
                                "type",
                                "x-kubernetes-group-version-kind",
                                "x-kubernetes-selectable-fields")
                        .put("type", "object");
            } else {
                loosenNode(schema);
            }
        }
        return schemas;
    }

    private static void loosenNode(JsonNode node) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        String type = schema.path("type").asString("");
        boolean nullable = isSet(schema, "nullable");
        if (nullable || isSet(schema, PRESERVE)) {
            schema.remove("items");
            schema.remove("properties");
            if (nullable || type.equals("array") || type.equals("object")) {
                schema.remove("type");
            }
        }
        if (schema.get("required") instanceof ArrayNode required) {
            required.removeIf(
                    field -> isSet(schema.path("properties").path(field.asString("")), "nullable"));
            if (required.isEmpty() || isSet(schema.path("additionalProperties"), "nullable")) {
                schema.remove("required");
            }
        }
        schema.path("properties").forEach(CustomSchemasV2::loosenNode);
        loosenNode(schema.path("items"));
        loosenNode(schema.path("additionalProperties"));
    }

    private static boolean isSet(JsonNode schema, String flag) {
        return schema.path(flag).booleanValue(false);
    }
}

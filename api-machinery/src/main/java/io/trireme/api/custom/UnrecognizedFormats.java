package io.trireme.api.custom;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/** The formats in a declared schema that nothing checks, because they do not fit their type. */
public final class UnrecognizedFormats {
    private UnrecognizedFormats() {}

    public static List<String> in(JsonNode schema) {
        var formats = new ArrayList<String>();
        collect(schema, formats);
        return formats;
    }

    private static void collect(JsonNode schema, List<String> formats) {
        if (!schema.isObject()) {
            return;
        }
        String format = SchemaKeys.text(schema, "format");
        boolean recognized =
                switch (SchemaKeys.text(schema, "type")) {
                    case "", "string" -> !Formats.of(schema).isEmpty();
                    case "integer" -> format.equals("int32") || format.equals("int64");
                    case "number" -> format.equals("float") || format.equals("double");
                    default -> false;
                };
        if (!format.isEmpty() && !recognized) {
            formats.add(format);
        }
        for (String single : List.of("items", "not", "additionalProperties")) {
            collect(schema.path(single), formats);
        }
        for (String several : List.of("allOf", "anyOf", "oneOf", "properties")) {
            schema.path(several).forEach(inner -> collect(inner, formats));
        }
    }
}

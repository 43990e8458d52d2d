package io.trireme.api.cel;

import com.google.common.collect.ImmutableMap;

import dev.cel.common.types.CelType;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.common.types.StructTypeReference;

import io.trireme.api.schema.Schema;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The types of whole kinds, for the warnings of the type checker. What a schema leaves open may be
 * anything, so that no right expression is warned of.
 */
final class KindTypes {
    private final Set<String> names = new HashSet<>();
    private final List<CelType> structs = new ArrayList<>();

    /**
     * @param name of the type, if the schema has none
     */
    CelType of(Schema schema, String name) {
        return switch (schema.type()) {
            case OBJECT -> ofObject(schema, name);
            case ARRAY ->
                    ListType.create(
                            schema.items()
                                    .map(item -> of(item, name + ".@idx"))
                                    .orElse(SimpleType.DYN));
            case STRING -> ofString(schema.format().orElse(""));
            case INTEGER -> SimpleType.INT;
            case NUMBER -> SimpleType.DOUBLE;
            case BOOLEAN -> SimpleType.BOOL;
            case INT_OR_STRING, ANY -> SimpleType.DYN;
        };
    }

    private static CelType ofString(String format) {
        return switch (format) {
            case "byte" -> SimpleType.BYTES;
            case "duration" -> SimpleType.DURATION;
            case "date", "date-time" -> SimpleType.TIMESTAMP;
            case String _ -> SimpleType.STRING;
        };
    }

    private CelType ofObject(Schema schema, String path) {
        if (schema.additionalProperties().isPresent()) {
            return MapType.create(
                    SimpleType.STRING, of(schema.additionalProperties().get(), path + ".@elem"));
        }
        if (schema.properties().isEmpty() || schema.preservesUnknownFields()) {
            return SimpleType.DYN;
        }
        // The checker would read the expression object.spec as a type if one had that name.
        String name = schema.definitionName().orElse("@" + path);
        // Before its fields are looked at: a definition may contain itself.
        if (names.add(name)) {
            structs.add(struct(schema, name, path));
        }
        return StructTypeReference.create(name);
    }

    private StructType struct(Schema schema, String name, String path) {
        var fields = new TreeMap<String, CelType>();
        schema.properties()
                .forEach((field, inside) -> {
                    CelType type = of(inside, path + "." + field);
                    // A reserved word may follow a dot as it is, and escaped as in rules of
                    // custom resources.
                    fields.put(field, type);
                    Escapes.escape(field).ifPresent(escaped -> fields.put(escaped, type));
                });
        var types = ImmutableMap.copyOf(fields);
        return StructType.create(
                name, types.keySet(), field -> Optional.ofNullable(types.get(field)));
    }

    /** The types of all objects so far. */
    List<CelType> structs() {
        return List.copyOf(structs);
    }
}

package io.trireme.api.codec.protobuf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.api.Checksums;
import io.trireme.api.codec.BodyFormat;
import io.trireme.api.codec.Json;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.kinds.catalog.BuiltInKinds;
import io.trireme.api.schema.Schema;
import io.trireme.api.schema.SchemaCatalog;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/** Fills every field in the schema of every served kind. The message table must know them all. */
class FilledObjectsTest {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> TYPE_META = List.of("apiVersion", "kind");

    static List<String> definitions() {
        return BuiltInKinds.definitions().stream()
                .map(resource -> SchemaCatalog.builtIn().findKind(resource.kind()).orElseThrow())
                .map(schema -> schema.definitionName().orElseThrow())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("definitions")
    void jsonLosesNoField(String definition) {
        ObjectNode object = filled(definition);

        var decoded =
                ObjectDecoder.decode(
                        Json.write(object),
                        BodyFormat.JSON,
                        SchemaCatalog.builtIn().require(definition));

        assertEquals(List.of(), decoded.warnings());
        assertEquals(object, decoded.object().remove(TYPE_META));
    }

    @ParameterizedTest
    @MethodSource("definitions")
    void protobufLosesNoField(String definition) {
        ObjectNode object = filled(definition);
        var message = ObjectMessage.require(definition);

        assertEquals(object, message.read(message.content(object)));
    }

    @Test
    void fieldNumbersAndJsonOrderAreUnchanged() throws IOException {
        var checksums = new Checksums();
        for (String definition : definitions()) {
            ObjectNode object = filled(definition);
            var message = ObjectMessage.require(definition);
            checksums.add(
                    definition,
                    HexFormat.of().formatHex(message.content(object)) + message.arranged(object));
        }
        checksums.assertMatch("encodings.txt");
    }

    static ObjectNode filled(String definition) {
        return (ObjectNode) value(SchemaCatalog.builtIn().require(definition), "");
    }

    private static JsonNode value(Schema schema, String field) {
        return switch (schema.definitionName().orElse("").replaceFirst(".*\\.", "")) {
            case "Time" -> NODES.stringNode("2026-03-04T05:06:07Z");
            case "MicroTime" -> NODES.stringNode("2026-03-04T05:06:07.000008Z");
            case "Quantity" -> NODES.stringNode(field.length() + "Mi");
            // JSONSchemaProps contains itself; ProtobufGoldenTest has its fields.
            case "JSONSchemaProps", "RawExtension", "FieldsV1" ->
                    NODES.objectNode().put("title", field);
            default -> valueOfType(schema, field);
        };
    }

    private static JsonNode valueOfType(Schema schema, String field) {
        return switch (schema.type()) {
            case OBJECT -> object(schema, field);
            case ARRAY -> NODES.arrayNode().add(value(schema.items().orElseThrow(), field));
            case BOOLEAN -> NODES.booleanNode(true);
            case INTEGER, NUMBER -> NODES.numberNode(field.length());
            case STRING, INT_OR_STRING, ANY ->
                    NODES.stringNode(schema.format().orElse("").equals("byte") ? "aGF5" : field);
        };
    }

    private static ObjectNode object(Schema schema, String field) {
        var object = NODES.objectNode();
        schema.properties().forEach((name, child) -> object.set(name, value(child, name)));
        schema.additionalProperties().ifPresent(child -> object.set("key", value(child, field)));
        // In protobuf, only the envelope has an object's kind.
        return object.has("metadata") ? object.remove(TYPE_META) : object;
    }
}

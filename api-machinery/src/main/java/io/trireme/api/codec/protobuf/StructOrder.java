package io.trireme.api.codec.protobuf;

import io.trireme.api.codec.protobuf.MessageField.Nested;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The order in which Go's JSON writes the fields of a struct, whoever has set them in which order.
 * Values are shared with what was given, objects and lists are new.
 *
 * @param fields in the order of the struct
 */
record StructOrder(List<MessageField> fields, Function<String, MessageType> types) {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Where they are no fields of the struct, it is an object of its own, and they name it. */
    private static final List<String> TYPE = List.of("kind", "apiVersion");

    JsonNode arranged(JsonNode value) {
        if (!(value instanceof ObjectNode object)) {
            return value;
        }
        var known = NODES.objectNode();
        fill(object, known);
        if (known.size() == object.size()) {
            return known;
        }
        var all = NODES.objectNode();
        for (String name : TYPE) {
            if (object.has(name) && !known.has(name)) {
                all.set(name, object.get(name));
            }
        }
        all.setAll(known);
        // What no struct has keeps its place among its like, behind the others.
        for (var field : object.properties()) {
            if (!all.has(field.getKey())) {
                all.set(field.getKey(), field.getValue());
            }
        }
        return all;
    }

    /** Sets the fields of the struct, those of structs in line at their place. */
    void fill(ObjectNode from, ObjectNode to) {
        for (var field : fields) {
            if (field.inline()) {
                if (field.type() instanceof Nested(var definition)) {
                    types.apply(definition).arrange(from, to);
                }
                continue;
            }
            var value = from.get(field.name());
            if (value != null) {
                to.set(field.name(), inside(field, value));
            }
        }
    }

    private JsonNode inside(MessageField field, JsonNode value) {
        var type = field.type() instanceof Nested(var definition) ? types.apply(definition) : null;
        return switch (field.shape()) {
            case SINGLE -> type == null ? value : type.arranged(value);
            case LIST -> type == null ? value : list(type, value);
            case MAP -> map(type, value);
        };
    }

    private static JsonNode list(MessageType type, JsonNode value) {
        if (!(value instanceof ArrayNode list)) {
            return value;
        }
        var arranged = NODES.arrayNode(list.size());
        list.forEach(one -> arranged.add(type.arranged(one)));
        return arranged;
    }

    /** By the keys. */
    private static JsonNode map(MessageType type, JsonNode value) {
        if (!(value instanceof ObjectNode map)) {
            return value;
        }
        if (type == null && map.size() <= 1) {
            return NODES.objectNode().setAll(map);
        }
        var sorted = new TreeMap<String, JsonNode>();
        map.forEachEntry(sorted::put);
        var arranged = NODES.objectNode();
        sorted.forEach((key, one) -> arranged.set(key, type == null ? one : type.arranged(one)));
        return arranged;
    }
}

package io.trireme.api.cel;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.math.BigInteger;
import java.util.Base64;

/** Values of CEL as JSON, for what expressions make. */
final class JsonValues {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private JsonValues() {}

    /** What JSON has no form for becomes text. */
    static JsonNode of(Object value) {
        return switch (value) {
            case String text -> NODES.stringNode(text);
            case Boolean flag -> NODES.booleanNode(flag);
            case Long number when number == (int) (long) number ->
                    NODES.numberNode((int) (long) number);
            case Long number -> NODES.numberNode(number);
            case Uint number ->
                    NODES.numberNode(new BigInteger(Long.toUnsignedString(number.bits())));
            case Double number -> NODES.numberNode(number);
            case NullValue _ -> NODES.nullNode();
            case Bytes bytes ->
                    NODES.stringNode(Base64.getEncoder().encodeToString(bytes.toArray()));
            case ListValue list -> {
                var array = NODES.arrayNode();
                list.forEach(element -> array.add(of(element)));
                yield array;
            }
            case MapValue map -> {
                var object = NODES.objectNode();
                map.keys()
                        .forEach(
                                key -> object.set(key.toString(), of(map.find(key).orElseThrow())));
                yield object;
            }
            case Object other -> NODES.stringNode(other.toString());
        };
    }
}

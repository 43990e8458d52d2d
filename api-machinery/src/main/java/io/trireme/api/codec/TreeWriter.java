package io.trireme.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A serializer of a tree that copies long strings which need no escapes, such as a Secret's data,
 * in one piece. Jackson writes the same bytes, but one character at a time.
 */
record TreeWriter(JsonNode root) implements JacksonSerializable {
    private static final int LONG_STRING_CHARS = 512;

    @Override
    public void serialize(JsonGenerator out, SerializationContext context) {
        write(root, out, context);
    }

    @Override
    public void serializeWithType(
            JsonGenerator out, SerializationContext context, TypeSerializer type) {
        root.serializeWithType(out, context, type);
    }

    private static void write(JsonNode value, JsonGenerator out, SerializationContext context) {
        if (value instanceof ObjectNode object) {
            out.writeStartObject();
            for (var field : object.properties()) {
                out.writeName(field.getKey());
                write(field.getValue(), out, context);
            }
            out.writeEndObject();
        } else if (value instanceof StringNode string) {
            write(string.stringValue(), out);
        } else {
            value.serialize(out, context);
        }
    }

    private static void write(String text, JsonGenerator out) {
        if (text.length() >= LONG_STRING_CHARS && text.indexOf('\n') < 0) {
            byte[] bytes = text.getBytes(UTF_8);
            // The encoder turns half a surrogate pair into '?', which is not plain.
            if (JsonBytes.afterPlain(bytes, 0) == bytes.length) {
                out.writeRawUTF8String(bytes, 0, bytes.length);
                return;
            }
        }
        out.writeString(text);
    }
}

package io.trireme.client.json;

import io.trireme.client.ObjectList;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

import java.util.ArrayList;
import java.util.List;

/** Decodes a list item by item, without building a tree of the whole list. */
public final class ListReader {
    private ListReader() {}

    /**
     * @throws MalformedObjectException if the bytes are not a list of this type
     */
    public static <T> ObjectList<T> read(byte[] json, Class<T> type) {
        try (var parser = ObjectCodec.MAPPER.createParser(json)) {
            return read(parser, type);
        } catch (JacksonException e) {
            throw new MalformedObjectException(type, e);
        }
    }

    private static <T> ObjectList<T> read(JsonParser parser, Class<T> type) {
        String resourceVersion = "";
        String continueToken = "";
        var items = new ArrayList<T>();
        parser.nextToken();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            switch (name) {
                case "metadata" -> {
                    var metadata = ObjectCodec.MAPPER.readTree(parser);
                    resourceVersion = metadata.path("resourceVersion").asString("");
                    continueToken = metadata.path("continue").asString("");
                }
                case "items" -> readItems(parser, type, items);
                default -> parser.skipChildren();
            }
        }
        return new ObjectList<>(resourceVersion, continueToken, items);
    }

    private static <T> void readItems(JsonParser parser, Class<T> type, List<T> items) {
        if (parser.currentToken() != JsonToken.START_ARRAY) {
            return; // null: a list with no items.
        }
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            // Asked for only now: a list without items needs no deserializers of the kind.
            items.add(ObjectCodec.reader(type).readValue(parser));
        }
    }
}

package io.trireme.api.codec;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Some fields of objects: reads them out of JSON and passes over all else, of which no tree is
 * made. Immutable.
 */
public final class SelectedFields {
    /** What is wanted of the fields here; if there are none, the whole value. */
    private final Map<String, SelectedFields> inside;

    private SelectedFields(Map<String, SelectedFields> inside) {
        this.inside = inside;
    }

    /**
     * @param paths names from the object down; where one leads through another, the longer counts.
     *     A path that meets an array continues in each of its elements
     */
    public static SelectedFields of(Collection<List<String>> paths) {
        var below =
                paths.stream()
                        .filter(path -> !path.isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        List::getFirst,
                                        Collectors.mapping(
                                                path -> path.subList(1, path.size()),
                                                Collectors.toList())));
        var inside = new HashMap<String, SelectedFields>();
        below.forEach((name, rest) -> inside.put(name, of(rest)));
        return new SelectedFields(inside);
    }

    /**
     * The object with these fields alone.
     *
     * @throws io.trireme.api.status.ApiStatusException 400 as {@link Json#parse}
     */
    public JsonNode read(byte[] json) {
        return Json.read(
                json,
                parser -> {
                    parser.nextToken();
                    return read(parser);
                });
    }

    private JsonNode read(JsonParser parser) {
        if (!inside.isEmpty() && parser.currentToken() == JsonToken.START_ARRAY) {
            var array = JsonNodeFactory.instance.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(read(parser));
            }
            return array;
        }
        if (inside.isEmpty() || parser.currentToken() != JsonToken.START_OBJECT) {
            return new TreeReader(parser, new Position(), new StrictErrors()).read();
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            var field = inside.get(name);
            parser.nextToken();
            if (field == null) {
                parser.skipChildren();
            } else {
                object.set(name, field.read(parser));
            }
        }
        return object;
    }
}

package io.trireme.api.codec;

import static io.trireme.api.codec.JsonBytes.at;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Arrays;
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
    /** The result of a scan that met whitespace, an unusual name or malformed JSON. */
    private static final int NEEDS_PARSER = -1;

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

    /**
     * As {@link #read(byte[])}, for JSON that a server has stored. It skips the other fields
     * without validating them, which is several times faster.
     */
    public JsonNode readStored(byte[] json) {
        var object = JsonNodeFactory.instance.objectNode();
        return !inside.isEmpty() && scanObject(json, 0, object) == json.length
                ? object
                : read(json);
    }

    /** Adds the selected fields of an object, and returns its end or {@link #NEEDS_PARSER}. */
    private int scanObject(byte[] json, int open, ObjectNode into) {
        if (at(json, open) != '{') {
            return NEEDS_PARSER;
        }
        if (at(json, open + 1) == '}') {
            return open + 2;
        }
        int end = open;
        do {
            int nameEnd = JsonBytes.afterPlain(json, end + 2);
            if (at(json, end + 1) != '"'
                    || at(json, nameEnd) != '"'
                    || at(json, nameEnd + 1) != ':') {
                return NEEDS_PARSER;
            }
            String name = ascii(json, end + 2, nameEnd);
            var field = inside.isEmpty() ? this : inside.get(name);
            int value = nameEnd + 2;
            if (field == null) {
                end = JsonBytes.afterValue(json, value);
            } else if (!inside.isEmpty() && at(json, value) == '{') {
                end = field.scanObject(json, value, into.putObject(name));
            } else {
                end = field.scanValue(json, value, name, into);
            }
            if (end <= value) {
                return NEEDS_PARSER;
            }
        } while (at(json, end) == ',');
        return at(json, end) == '}' ? end + 1 : NEEDS_PARSER;
    }

    private int scanValue(byte[] json, int start, String name, ObjectNode into) {
        int end = JsonBytes.afterValue(json, start);
        if (end == start || end > json.length) {
            return NEEDS_PARSER;
        }
        if (json[start] == '"' && JsonBytes.afterPlain(json, start + 1) == end - 1) {
            into.put(name, ascii(json, start + 1, end - 1));
        } else {
            into.set(name, read(Arrays.copyOfRange(json, start, end)));
        }
        return end;
    }

    private static String ascii(byte[] json, int from, int to) {
        return new String(json, from, to - from, ISO_8859_1);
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

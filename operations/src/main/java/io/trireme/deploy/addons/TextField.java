package io.trireme.deploy.addons;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A string in an object, which can be replaced.
 *
 * @param text without Base64, one character for each byte, so that a value looks the same in a
 *     Secret, a caBundle and a plain field
 */
record TextField(String text, Consumer<String> setter) {
    /** By path. An item of a list is known by its name, and {@code stringData} as {@code data}. */
    static Map<String, TextField> allOf(JsonNode object) {
        var fields = new LinkedHashMap<String, TextField>();
        boolean secret = object.path("kind").asString("").equals("Secret");
        for (var part : object.properties()) {
            String name = part.getKey();
            collect(
                    name.equals("stringData") ? "data" : name,
                    part.getValue(),
                    name.equals(secret ? "data" : "binaryData"),
                    fields);
        }
        return fields;
    }

    private static void collect(
            String path, JsonNode parent, boolean encoded, Map<String, TextField> fields) {
        if (parent instanceof ObjectNode object) {
            object.forEachEntry(
                    (name, value) ->
                            add(
                                    path + "." + name,
                                    value,
                                    encoded || name.equals("caBundle"),
                                    text -> object.put(name, text),
                                    fields));
        } else if (parent instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                int index = i;
                String name =
                        array.get(i).has("name") ? array.get(i).get("name").asString("") : "" + i;
                add(
                        path + "[" + name + "]",
                        array.get(i),
                        encoded,
                        text -> array.set(index, text),
                        fields);
            }
        }
    }

    private static void add(
            String path,
            JsonNode value,
            boolean encoded,
            Consumer<String> setter,
            Map<String, TextField> fields) {
        if (!value.isString()) {
            collect(path, value, encoded, fields);
            return;
        }
        Optional<byte[]> decoded = encoded ? decode(value.asString()) : Optional.empty();
        byte[] bytes = decoded.orElseGet(() -> value.asString().getBytes(UTF_8));
        fields.put(
                path,
                new TextField(
                        new String(bytes, ISO_8859_1),
                        text ->
                                setter.accept(
                                        decoded.isPresent()
                                                ? Base64.getEncoder()
                                                        .encodeToString(text.getBytes(ISO_8859_1))
                                                : new String(text.getBytes(ISO_8859_1), UTF_8))));
    }

    /** Empty for other text, which the API server will reject. */
    private static Optional<byte[]> decode(String base64) {
        try {
            return Optional.of(Base64.getDecoder().decode(base64.replaceAll("[\\r\\n]", "")));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}

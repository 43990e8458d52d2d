package io.trireme.api.openapi;

import io.trireme.api.GroupVersion;
import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The OpenAPI v2 document of this server together with those of aggregated ones, merged as
 * kube-aggregator does: of another server count the paths of its own API and the definitions that
 * those need; a definition whose name means something else here gets a new one.
 */
public final class MergedOpenApi {
    private static final String DEFINITIONS = "#/definitions/";
    private static final String PARAMETERS = "#/parameters/";

    private MergedOpenApi() {}

    /**
     * What another server's document says of one version of its API.
     *
     * @throws IllegalArgumentException if it says what OpenAPI v2 has no form for
     */
    public static ObjectNode part(JsonNode document, GroupVersion version) {
        var part = JsonNodeFactory.instance.objectNode();
        var paths = part.putObject("paths");
        String root = "/apis/" + version;
        document.path("paths")
                .propertyStream()
                .filter(one -> (one.getKey() + "/").startsWith(root + "/"))
                .forEach(one ->
                        paths.set(
                                one.getKey(),
                                withParameters(one.getValue(), document.path("parameters"))));
        var definitions = part.putObject("definitions");
        var open = new ArrayDeque<JsonNode>(List.of(paths));
        while (!open.isEmpty()) {
            references(
                    open.remove(),
                    reference -> {
                        String name = nameOf(reference);
                        var definition = document.path("definitions").path(name);
                        if (definition.isObject() && !definitions.has(name)) {
                            definitions.set(name, definition);
                            open.add(definition);
                        }
                        return reference;
                    });
        }
        // Whatever cannot be written must not spoil the whole document.
        OpenApiProtobuf.document(part);
        return part;
    }

    private static String nameOf(String reference) {
        return reference.startsWith(DEFINITIONS) ? reference.substring(DEFINITIONS.length()) : "";
    }

    /** A copy in which shared parameters stand where they are used, as in this server's paths. */
    private static JsonNode withParameters(JsonNode value, JsonNode parameters) {
        String reference = value.path("$ref").asString("");
        if (reference.startsWith(PARAMETERS)) {
            return parameters.path(reference.substring(PARAMETERS.length())).deepCopy();
        }
        if (value.isObject()) {
            var copy = JsonNodeFactory.instance.objectNode();
            value.forEachEntry((name, inner) -> copy.set(name, withParameters(inner, parameters)));
            return copy;
        }
        if (value.isArray()) {
            var copy = JsonNodeFactory.instance.arrayNode();
            value.forEach(inner -> copy.add(withParameters(inner, parameters)));
            return copy;
        }
        return value;
    }

    /** Puts what {@code change} says in the place of each reference. */
    private static void references(JsonNode value, Function<String, String> change) {
        if (value instanceof ObjectNode object && object.path("$ref").isString()) {
            object.put("$ref", change.apply(object.path("$ref").stringValue()));
        }
        value.forEach(inner -> references(inner, change));
    }

    /**
     * @param own this server's document
     * @param parts of other servers, as {@link #part} makes them
     */
    public static byte[] v2(byte[] own, List<ObjectNode> parts) {
        var merged = (ObjectNode) Json.parse(own);
        var paths = merged.withObjectProperty("paths");
        var definitions = merged.withObjectProperty("definitions");
        for (var part : parts) {
            var names = newNames(part.path("definitions"), definitions);
            var renamed = part.deepCopy();
            references(
                    renamed,
                    reference -> {
                        String name = names.get(nameOf(reference));
                        return name == null ? reference : DEFINITIONS + name;
                    });
            renamed.path("definitions")
                    .forEachEntry((name, value) ->
                            definitions.set(names.getOrDefault(name, name), value));
            renamed.path("paths")
                    .forEachEntry((path, value) -> {
                        if (!paths.has(path)) {
                            paths.set(path, value);
                        }
                    });
        }
        return Json.write(merged);
    }

    /** Of those that are there already and say something else. */
    private static Map<String, String> newNames(JsonNode added, ObjectNode present) {
        var names = new TreeMap<String, String>();
        for (var definition : added.properties()) {
            String name = definition.getKey();
            if (present.has(name) && !present.get(name).equals(definition.getValue())) {
                int number = 2;
                while (present.has(name + "_v" + number) || added.has(name + "_v" + number)) {
                    number++;
                }
                names.put(name, name + "_v" + number);
            }
        }
        return names;
    }
}

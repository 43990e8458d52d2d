package io.trireme.deploy.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The writer of a version, as far as its {@code managedFields} tell. */
final class FieldManagers {
    private FieldManagers() {}

    /**
     * A write takes over the fields that it changes. One that only removes fields shows by its
     * time.
     *
     * @param before missing for a creation
     * @return empty if no entry shows the write, as for a deletion's mark or a pod's binding
     */
    static String writer(JsonNode before, JsonNode after) {
        List<JsonNode> old = entries(before).toList();
        String newest =
                old.stream().map(FieldManagers::time).max(Comparator.naturalOrder()).orElse("");
        Comparator<JsonNode> likelihood =
                Comparator.comparing((JsonNode entry) -> !old.contains(entry))
                        .thenComparing(FieldManagers::time);
        return entries(after)
                .filter(
                        entry ->
                                ownsChange(entry.path("fieldsV1"), before, after)
                                        || (!old.contains(entry)
                                                && time(entry).compareTo(newest) > 0))
                .max(likelihood)
                .map(entry -> entry.path("manager").asString(""))
                .orElse("");
    }

    private static Stream<JsonNode> entries(JsonNode object) {
        return object.at("/metadata/managedFields").valueStream();
    }

    private static String time(JsonNode entry) {
        return entry.path("time").asString("");
    }

    private static boolean ownsChange(JsonNode fields, JsonNode before, JsonNode after) {
        if (before.equals(after)) {
            return false;
        }
        return fields.isEmpty()
                || fields.propertyStream()
                        .anyMatch(
                                field -> {
                                    String element = field.getKey();
                                    return !element.equals(".")
                                            && ownsChange(
                                                    field.getValue(),
                                                    child(before, element),
                                                    child(after, element));
                                });
    }

    /** Follows one element of a field set: a field, a list's item by its keys, or a set's value. */
    private static JsonNode child(JsonNode parent, String element) {
        String name = element.substring(2);
        if (element.startsWith("f:")) {
            return parent.path(name);
        }
        JsonNode key = Json.parse(name.getBytes(UTF_8));
        return parent.valueStream()
                .filter(
                        item ->
                                element.startsWith("k:")
                                        ? key.propertyStream()
                                                .allMatch(
                                                        part ->
                                                                item.path(part.getKey())
                                                                        .equals(part.getValue()))
                                        : item.equals(key))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}

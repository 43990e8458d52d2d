package io.trireme.protection.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.codec.Json;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
        Set<JsonNode> old = entries(before).collect(Collectors.toSet());
        var change = new Change(before, after);
        String newest =
                old.stream().map(FieldManagers::time).max(Comparator.naturalOrder()).orElse("");
        Comparator<JsonNode> likelihood =
                Comparator.comparing((JsonNode entry) -> !old.contains(entry))
                        .thenComparing(FieldManagers::time);
        return entries(after)
                .filter(entry ->
                        change.touches(entry.path("fieldsV1"))
                                || (!old.contains(entry) && time(entry).compareTo(newest) > 0))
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

    /** One place in both versions. Each is looked up and compared once, whoever manages it. */
    private static final class Change {
        private final Value before;
        private final Value after;
        private final Map<String, Change> children = new HashMap<>();
        private Optional<Boolean> differs = Optional.empty();

        private Change(JsonNode before, JsonNode after) {
            this.before = new Value(before);
            this.after = new Value(after);
        }

        private boolean touches(JsonNode fields) {
            if (fields.isEmpty()) {
                if (differs.isEmpty()) {
                    differs = Optional.of(!before.node.equals(after.node));
                }
                return differs.get();
            }
            for (var field : fields.properties()) {
                if (!field.getKey().equals(".")
                        && children.computeIfAbsent(
                                        field.getKey(),
                                        key -> new Change(before.child(key), after.child(key)))
                                .touches(field.getValue())) {
                    return true;
                }
            }
            return false;
        }
    }

    /** A value in one version, with an index of its items if it is a list. */
    private static final class Value {
        private final JsonNode node;

        /** Each item by its own value, or by each of its scalar fields. Built when first needed. */
        private final Map<Map.Entry<String, JsonNode>, List<JsonNode>> index = new HashMap<>();

        private Value(JsonNode node) {
            this.node = node;
        }

        /** Follows one element of a field set: a field, an item by its keys, or a set's value. */
        private JsonNode child(String element) {
            String name = element.substring(2);
            if (element.startsWith("f:")) {
                return node.path(name);
            }
            if (index.isEmpty()) {
                for (JsonNode item : node) {
                    for (var term : terms(item)) {
                        index.computeIfAbsent(term, _ -> new ArrayList<>(1)).add(item);
                    }
                }
            }
            JsonNode key = Json.parse(name.getBytes(UTF_8));
            return terms(key).stream()
                    .map(term -> index.getOrDefault(term, List.of()))
                    .min(Comparator.comparingInt(List::size))
                    .orElseThrow()
                    .stream()
                    .filter(item -> element.startsWith("k:") ? has(item, key) : item.equals(key))
                    .findFirst()
                    .orElse(MissingNode.getInstance());
        }

        private static List<Map.Entry<String, JsonNode>> terms(JsonNode item) {
            var scalars =
                    item.propertyStream().filter(one -> one.getValue().isValueNode()).toList();
            return scalars.isEmpty() ? List.of(Map.entry("", item)) : scalars;
        }

        private static boolean has(JsonNode item, JsonNode key) {
            return key.propertyStream()
                    .allMatch(part -> item.path(part.getKey()).equals(part.getValue()));
        }
    }
}

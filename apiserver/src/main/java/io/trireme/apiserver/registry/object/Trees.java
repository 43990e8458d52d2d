package io.trireme.apiserver.registry.object;

import io.trireme.api.codec.Json;
import io.trireme.api.codec.protobuf.ObjectMessage;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.stream.Stream;

/** Comparison and the stored form of trees. */
public final class Trees {
    private static final List<String> META_ORDER =
            List.of(
                    "name",
                    "generateName",
                    "namespace",
                    "selfLink",
                    "uid",
                    "generation",
                    "creationTimestamp",
                    "deletionTimestamp",
                    "deletionGracePeriodSeconds",
                    "labels",
                    "annotations",
                    "ownerReferences",
                    "finalizers",
                    "managedFields");

    private Trees() {}

    /** Equal whatever the order of fields and the width of numbers. */
    public static boolean same(JsonNode a, JsonNode b) {
        if (a.isObject() && b.isObject()) {
            if (a.size() != b.size()) {
                return false;
            }
            for (var field : a.properties()) {
                var other = b.get(field.getKey());
                if (other == null || !same(field.getValue(), other)) {
                    return false;
                }
            }
            return true;
        }
        if (a.isArray() && b.isArray()) {
            if (a.size() != b.size()) {
                return false;
            }
            for (int i = 0; i < a.size(); i++) {
                if (!same(a.get(i), b.get(i))) {
                    return false;
                }
            }
            return true;
        }
        if (a.isNumber() && b.isNumber()) {
            return a.decimalValue().compareTo(b.decimalValue()) == 0;
        }
        return a.equals(b);
    }

    /** Equal but for the resourceVersion, which stored objects lack. */
    public static boolean sameStored(ObjectNode a, ObjectNode b) {
        return same(ordered(a), ordered(b));
    }

    /** As {@link #sameStored}, whenever the managers wrote what they own. */
    public static boolean sameButTimes(ObjectNode a, ObjectNode b) {
        return same(withoutTimes(a), withoutTimes(b));
    }

    private static ObjectNode withoutTimes(ObjectNode object) {
        var copy = ordered(object);
        copy.set("metadata", copy.get("metadata").deepCopy());
        // Entries are ordered by time, so their order must not count either.
        var entries = JsonNodeFactory.instance.objectNode();
        for (var entry : copy.path("metadata").path("managedFields")) {
            if (entry instanceof ObjectNode one) {
                one.remove("time");
                var id =
                        Stream.of("manager", "operation", "apiVersion", "subresource")
                                .map(field -> one.path(field).asString(""));
                entries.withArrayProperty(id.toList().toString()).add(one);
            }
        }
        ObjectMeta.of(copy).set("managedFields", entries);
        return copy;
    }

    /**
     * Canonical JSON without the resourceVersion: kind, apiVersion and metadata come first, and the
     * fields of built-in kinds stand as Go writes them.
     */
    public static byte[] stored(ObjectNode object) {
        return Json.write(storedTree(object));
    }

    /** The tree that {@link #stored} writes. It shares values with the object. */
    public static ObjectNode storedTree(ObjectNode object) {
        Json.requireReadable(object);
        return arranged(ordered(object));
    }

    /** With the fields of a built-in kind as Go writes them; a custom resource as it is. */
    public static ObjectNode arranged(ObjectNode object) {
        return ObjectMessage.of(object).map(message -> message.arranged(object)).orElse(object);
    }

    private static ObjectNode ordered(ObjectNode object) {
        var ordered = JsonNodeFactory.instance.objectNode();
        ordered.set("kind", object.get("kind"));
        ordered.set("apiVersion", object.get("apiVersion"));
        var meta = ordered.putObject("metadata");
        var from = ObjectMeta.of(object);
        for (String field : META_ORDER) {
            var value = from.get(field);
            if (value != null && !value.isNull() && !(value.isContainer() && value.isEmpty())) {
                meta.set(field, value);
            }
        }
        for (var field : object.properties()) {
            if (!ordered.has(field.getKey())) {
                ordered.set(field.getKey(), field.getValue());
            }
        }
        return ordered;
    }
}

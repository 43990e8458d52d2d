package io.trireme.api.apply;

import io.trireme.api.schema.Schema;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What differs between two states of an object. Kubernetes compares Go structs, in which a struct
 * that is not a pointer is always there, if empty: the schema marks those with the default {@code
 * {}}. So they are neither added nor removed here either. Custom resources are no Go structs.
 */
record Comparison(FieldSet added, FieldSet modified, FieldSet removed) {
    static Comparison of(ObjectNode before, ObjectNode after, Schema schema) {
        var walk =
                new Walk(
                        new Comparison(new FieldSet(), new FieldSet(), new FieldSet()),
                        new ArrayDeque<>(),
                        before.isEmpty());
        walk.compare(before, after, Optional.of(schema));
        return walk.result();
    }

    Comparison without(List<String> paths) {
        return new Comparison(
                added.without(paths), modified.without(paths), removed.without(paths));
    }

    boolean isSame() {
        return added.isEmpty() && modified.isEmpty() && removed.isEmpty();
    }

    FieldSet addedOrModified() {
        return added.union(modified);
    }

    private record Walk(Comparison result, Deque<PathElement> path, boolean isCreate) {
        /** Either side may be missing (null), not both. */
        void compare(JsonNode before, JsonNode after, Optional<Schema> schema) {
            // Most updates leave spec or status alone. Only near the root, to keep the walk linear.
            if (path.size() <= 2 && before != null && before.equals(after)) {
                return;
            }
            var shape = Shape.of(schema, before, after);
            if (shape == Shape.WHOLE || (isEmpty(before) && isEmpty(after))) {
                leaf(before, after);
                compareChangedType(before, after, schema);
                return;
            }
            if (shape == Shape.FIELDS) {
                compareFields(before, after, schema);
            } else {
                compareItems(shape, before, after, schema);
            }
            if (before == null || after == null) {
                leaf(before, after);
            }
        }

        /** An object that replaces another type of value brings its fields, and vice versa. */
        private void compareChangedType(JsonNode before, JsonNode after, Optional<Schema> schema) {
            if (before == null || after == null || before.isObject() == after.isObject()) {
                return;
            }
            JsonNode left = before.isObject() ? before : null;
            JsonNode right = after.isObject() ? after : null;
            if (Shape.of(schema, left, right) == Shape.FIELDS) {
                compareFields(left, right, schema);
            }
        }

        private void compareFields(JsonNode before, JsonNode after, Optional<Schema> schema) {
            var left = fields(before, schema);
            var right = fields(after, schema);
            boolean isStruct = schema.flatMap(Schema::definitionName).isPresent();
            for (String name : all(left.keySet(), right.keySet())) {
                // Go writes an unset time as null, which a stored object may leave out. A create
                // starts from an empty struct, which already has the nulls of the new object.
                boolean unset =
                        isStruct
                                && before != null
                                && after != null
                                && isUnset(left.get(name))
                                && isUnset(right.get(name))
                                && (isCreate || isTime(Shape.field(schema, name)));
                if (unset) {
                    continue;
                }
                path.addLast(new PathElement.Field(name));
                compare(left.get(name), right.get(name), Shape.field(schema, name));
                path.removeLast();
            }
        }

        /** The names on either side; one of them often has none. */
        private static Set<String> all(Set<String> left, Set<String> right) {
            if (left.isEmpty() || right.isEmpty()) {
                return left.isEmpty() ? right : left;
            }
            var all = new LinkedHashSet<>(left);
            all.addAll(right);
            return all;
        }

        private void compareItems(
                Shape shape, JsonNode before, JsonNode after, Optional<Schema> schema) {
            var left = items(shape, before, schema);
            var right = items(shape, after, schema);
            var elements = new TreeSet<>(left.keySet());
            elements.addAll(right.keySet());
            for (var element : elements) {
                var old = left.getOrDefault(element, List.of());
                var now = right.getOrDefault(element, List.of());
                path.addLast(element);
                if (old.size() > 1 || now.size() > 1) {
                    // Repeated keys cannot be told apart: all of them are one value.
                    leaf(
                            old.isEmpty() ? null : JsonMapper.shared().valueToTree(old),
                            now.isEmpty() ? null : JsonMapper.shared().valueToTree(now));
                } else {
                    compare(
                            old.isEmpty() ? null : old.getFirst(),
                            now.isEmpty() ? null : now.getFirst(),
                            schema.flatMap(Schema::items));
                }
                path.removeLast();
            }
        }

        private void leaf(JsonNode before, JsonNode after) {
            if (path.isEmpty()) {
                return;
            }
            var here = new ArrayList<>(path);
            if (before == null) {
                result.added.insert(here);
            } else if (after == null) {
                result.removed.insert(here);
            } else if (!same(before, after)) {
                result.modified.insert(here);
            }
        }

        private static boolean isTime(Optional<Schema> schema) {
            return schema.flatMap(Schema::format).filter("date-time"::equals).isPresent();
        }

        private static boolean isUnset(JsonNode value) {
            return value == null || value.isNull();
        }

        private static boolean isEmpty(JsonNode value) {
            return value == null || value.isNull() || value.isEmpty();
        }

        private static boolean same(JsonNode left, JsonNode right) {
            return left.equals(right) || left.toString().equals(right.toString());
        }

        private static Map<String, JsonNode> fields(JsonNode value, Optional<Schema> schema) {
            if (value == null || value.isNull()) {
                return Map.of();
            }
            var fields = new LinkedHashMap<>(schema.map(UnsetFields::of).orElse(UnsetFields.NONE));
            for (var field : value.properties()) {
                fields.put(field.getKey(), field.getValue());
            }
            return fields;
        }

        private static Map<PathElement, List<JsonNode>> items(
                Shape shape, JsonNode list, Optional<Schema> schema) {
            var items = new LinkedHashMap<PathElement, List<JsonNode>>();
            if (list != null) {
                for (var item : list) {
                    items.computeIfAbsent(shape.element(schema, item), _ -> new ArrayList<>())
                            .add(item);
                }
            }
            return items;
        }
    }
}

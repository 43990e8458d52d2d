package io.trireme.apiserver.differential;

import io.trireme.api.schema.Schema;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** Dry runs of a sample with a few of its fields set, removed or repeated. */
final class ObjectEdits {
    /** Pod specs are large. Their fields are mostly left to the samples of these kinds. */
    private static final List<String> POD_KINDS = List.of("Pod", "PodTemplate");

    private final Sample sample;
    private final Random random;
    private final FieldValues values;
    private final List<Field> fields;

    ObjectEdits(Sample sample, Random random) {
        this.sample = sample;
        this.random = random;
        this.values = new FieldValues(random);
        this.fields = new ArrayList<>(Field.all(sample.schema()));
        if (!POD_KINDS.contains(sample.kind())) {
            fields.removeIf(field -> field.isInside("PodSpec") && random.nextInt(20) > 0);
        }
        if (!sample.kind().equals("ConfigMap")) {
            fields.removeIf(field -> field.isInside("OwnerReference"));
        }
    }

    /** The number of fields that are edited. */
    int size() {
        return fields.size();
    }

    Request create() {
        boolean status = random.nextInt(10) == 0;
        var object = edited(field -> status || !field.isStatus());
        return new Request("POST", sample.collection(), true, object.toString());
    }

    Request update() {
        int choice = random.nextInt(sample.subresources().size() + 1);
        String subresource = choice == 0 ? "" : sample.subresources().get(choice - 1);
        Predicate<Field> concerned =
                switch (subresource) {
                    case "status", "approval" -> Field::isStatus;
                    case "resize" ->
                            field ->
                                    field.isInside("ResourceRequirements")
                                            || field.isInside("ContainerResizePolicy");
                    case "ephemeralcontainers" -> field -> field.isInside("EphemeralContainer");
                    default -> field -> !field.isStatus();
                };
        var object = edited(random.nextInt(6) == 0 ? _ -> true : concerned);
        String path = sample.path() + (subresource.isEmpty() ? "" : "/" + subresource);
        return new Request("PATCH", path, true, mergePatch(sample.object(), object).toString());
    }

    private ObjectNode edited(Predicate<Field> allowed) {
        var object = sample.object().deepCopy();
        var candidates = fields.stream().filter(allowed).toList();
        Field first = candidates.get(random.nextInt(candidates.size()));
        edit(object, first);
        // Most rules relate fields that are close to each other.
        var near = candidates.stream().filter(field -> isNear(first, field)).toList();
        for (int i = random.nextInt(3); i > 0; i--) {
            edit(object, near.get(random.nextInt(near.size())));
        }
        return object;
    }

    private static boolean isNear(Field one, Field other) {
        // Sources of a volume exclude each other.
        if (other.isInside("Volume") && !source(one).equals(source(other))) {
            return false;
        }
        int shared = Math.max(0, one.parents().size() - 1);
        int depth = other.parents().size();
        return depth >= shared
                && depth <= shared + 1
                && (shared == 0
                        || other.parents().get(shared - 1).equals(one.parents().get(shared - 1)));
    }

    private static List<Field> source(Field field) {
        return field.path().stream().filter(step -> step.owner().equals("Volume")).toList();
    }

    private void edit(ObjectNode object, Field field) {
        ObjectNode parent = object;
        for (Field step : field.parents()) {
            if (!parent.path(step.name()).isContainer()) {
                parent.set(step.name(), values.next(step.key(), step.schema(), false));
            }
            if (!(enter(parent.get(step.name()), step.key(), step.schema())
                    instanceof ObjectNode inner)) {
                return;
            }
            parent = inner;
        }
        int choice = random.nextInt(20);
        if (choice < 4 && parent.has(field.name())) {
            parent.remove(field.name());
        } else if (choice < 8
                && parent.get(field.name()) instanceof ArrayNode list
                && !list.isEmpty()) {
            list.add(list.get(0).deepCopy());
        } else if (choice == 8 && sample.kind().equals("Widget")) {
            parent.set(field.name(), values.anything());
        } else {
            parent.set(
                    field.name(), values.next(field.key(), field.schema(), random.nextInt(5) < 3));
        }
    }

    /** Picks or adds an element of a list or map, down to a struct. */
    private JsonNode enter(JsonNode value, String key, Schema schema) {
        if (value instanceof ArrayNode list && schema.items().isPresent()) {
            if (key.equals("PodSpec.volumes")) {
                // A second source in one volume would hide the checks of the first.
                return list.size() > 1 ? list.get(1) : list.addObject().put("name", "b");
            }
            if (list.isEmpty() || random.nextInt(6) == 0) {
                list.add(values.next(key, schema.items().get(), false));
                return enter(list.get(list.size() - 1), key, schema.items().get());
            }
            return enter(list.get(random.nextInt(list.size())), key, schema.items().get());
        }
        if (value instanceof ObjectNode map && schema.additionalProperties().isPresent()) {
            String name = values.mapKey(key, false);
            if (!map.has(name)) {
                map.set(name, values.next(key, schema.additionalProperties().get(), false));
            }
            return enter(map.get(name), key, schema.additionalProperties().get());
        }
        return value;
    }

    private static ObjectNode mergePatch(ObjectNode from, ObjectNode to) {
        var patch = from.objectNode();
        from.propertyNames().stream().filter(name -> !to.has(name)).forEach(patch::putNull);
        to.forEachEntry((name, value) -> {
            if (value.equals(from.get(name))) {
                return;
            }
            patch.set(
                    name,
                    from.get(name) instanceof ObjectNode before && value instanceof ObjectNode after
                            ? mergePatch(before, after)
                            : value);
        });
        return patch;
    }
}

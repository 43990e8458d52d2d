package io.trireme.apiserver.differential;

import io.trireme.api.schema.Schema;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Random values for a schema, from values.yaml: usual ones, which are mostly valid, and edge cases.
 */
final class FieldValues {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final JsonNode POOLS = Resources.yaml("values.yaml");
    private static final JsonNode NAMES = JSON.arrayNode().add("a").add("b");
    private static final int USUAL = 2;
    private static final int DEPTH_MAX = 3;

    private final Map<String, JsonNode> poolsByKey = new HashMap<>();
    private final Random random;

    FieldValues(Random random) {
        this.random = random;
    }

    /**
     * @param key as {@link Field#key}
     * @param edge whether scalars and keys may be edge cases
     */
    JsonNode next(String key, Schema schema, boolean edge) {
        return next(key, schema, edge, 0);
    }

    private JsonNode next(String key, Schema schema, boolean edge, int depth) {
        return switch (Field.shortName(schema)) {
            case "Quantity" -> pick(POOLS.get("quantities"), edge);
            case "IntOrString" -> pick(POOLS.get("intOrStrings"), edge);
            case "Time" -> JSON.stringNode("20" + (19 + random.nextInt(3)) + "-01-01T00:00:00Z");
            case "MicroTime" ->
                    JSON.stringNode("20" + (19 + random.nextInt(3)) + "-01-01T00:00:00.000000Z");
            case "RawExtension" -> pick(POOLS.get("anything"), true);
            default -> ofType(key, schema, edge, depth);
        };
    }

    private JsonNode ofType(String key, Schema schema, boolean edge, int depth) {
        return switch (schema.type()) {
            case BOOLEAN -> JSON.booleanNode(random.nextBoolean());
            case INTEGER -> pick(POOLS.get("integers"), edge);
            case NUMBER -> pick(POOLS.get("numbers"), edge);
            case INT_OR_STRING -> pick(POOLS.get("intOrStrings"), edge);
            case ANY -> anything();
            case STRING -> string(key, schema, edge);
            case ARRAY -> list(key, schema.items().orElseThrow(), edge, depth);
            case OBJECT ->
                    schema.additionalProperties().isPresent()
                            ? map(key, schema.additionalProperties().get(), edge, depth)
                            : struct(schema, edge, depth);
        };
    }

    /** A value of any JSON type. */
    JsonNode anything() {
        return pick(POOLS.get("anything"), true);
    }

    String mapKey(String key, boolean edge) {
        return text(key + "{}", edge).asString();
    }

    private JsonNode string(String key, Schema schema, boolean edge) {
        if (schema.format().filter("byte"::equals).isPresent()) {
            return pick(POOLS.get("bytes"), edge);
        }
        List<String> choices = schema.enumValues();
        return choices.isEmpty() || (edge && random.nextInt(3) == 0)
                ? text(key, edge)
                : JSON.stringNode(choices.get(random.nextInt(choices.size())));
    }

    private JsonNode text(String key, boolean edge) {
        JsonNode pool = poolsByKey.computeIfAbsent(key, FieldValues::pool);
        boolean general = edge && (pool.equals(NAMES) || random.nextInt(3) == 0);
        return pick(general ? POOLS.get("strings") : pool, edge || random.nextInt(4) == 0);
    }

    private static JsonNode pool(String key) {
        return POOLS.get("fields")
                .propertyStream()
                .filter(entry -> key.matches(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(NAMES);
    }

    private JsonNode list(String key, Schema items, boolean edge, int depth) {
        var list = JSON.arrayNode();
        for (int i = count(edge); i > 0; i--) {
            list.add(next(key, items, edge, depth));
        }
        return list;
    }

    private JsonNode map(String key, Schema values, boolean edge, int depth) {
        var map = JSON.objectNode();
        for (int i = count(edge); i > 0; i--) {
            map.set(mapKey(key, edge), next(key, values, edge && random.nextBoolean(), depth));
        }
        return map;
    }

    private int count(boolean edge) {
        return edge ? random.nextInt(3) : 1;
    }

    /** Has the required fields, and about one optional one; all of them if there are few. */
    private JsonNode struct(Schema schema, boolean edge, int depth) {
        var struct = JSON.objectNode();
        String owner = Field.shortName(schema);
        int size = schema.properties().size();
        if (owner.equals("ObjectMeta")) {
            return struct;
        }
        schema.properties()
                .forEach((name, field) -> {
                    boolean required =
                            schema.required().contains(name)
                                    || name.equals("name")
                                    || (name.equals("image") && field.type() == Schema.Type.STRING);
                    boolean wanted =
                            required
                                    ? !edge || random.nextInt(5) > 0
                                    : depth < DEPTH_MAX
                                            && random.nextInt(size + depth) < (size > 12 ? 1 : 2);
                    if (wanted) {
                        struct.set(
                                name,
                                next(
                                        owner + "." + name,
                                        field,
                                        edge && random.nextInt(3) == 0,
                                        depth + 1));
                    }
                });
        return struct;
    }

    private JsonNode pick(JsonNode pool, boolean any) {
        return pool.get(random.nextInt(any ? pool.size() : USUAL)).deepCopy();
    }
}

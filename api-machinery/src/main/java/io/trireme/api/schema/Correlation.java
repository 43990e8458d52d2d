package io.trireme.api.schema;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A value of a custom resource with its predecessor, for ratcheting (KEP-4008). One thread owns it:
 * comparisons are remembered, so that a walk over an object takes linear time.
 */
public final class Correlation {
    private final JsonNode value;
    private final JsonNode before;
    private final JsonNode declaration;
    private final boolean wholeObject;
    private final Map<Object, Correlation> children = new HashMap<>();
    private Map<List<JsonNode>, JsonNode> beforeByKeys;
    private Boolean unchanged;

    private Correlation(
            JsonNode value, JsonNode before, JsonNode declaration, boolean wholeObject) {
        this.value = value;
        this.before = before;
        this.declaration = declaration;
        this.wholeObject = wholeObject;
    }

    /**
     * Of a whole object. It never counts as unchanged, and neither do its apiVersion and kind: the
     * predecessor was converted to the same version, which hides a change.
     */
    public static Correlation ofObject(JsonNode object, JsonNode before, JsonNode declaration) {
        return new Correlation(object, before, declaration, true);
    }

    /** Of a value within an object. */
    public static Correlation of(JsonNode value, JsonNode before, JsonNode declaration) {
        return new Correlation(value, before, declaration, false);
    }

    public JsonNode before() {
        return before;
    }

    /** Of a field or an entry of a map; empty if it is new. */
    public Optional<Correlation> key(String name) {
        if (!before.has(name) || (wholeObject && List.of("apiVersion", "kind").contains(name))) {
            return Optional.empty();
        }
        JsonNode inside =
                declaration
                        .path("properties")
                        .optional(name)
                        .orElse(declaration.path("additionalProperties"));
        return Optional.of(
                children.computeIfAbsent(
                        name, _ -> of(value.path(name), before.get(name), inside)));
    }

    /** Of an element of a list; empty unless the list is a map that had the same keys. */
    public Optional<Correlation> index(int index) {
        if (!isMapList()) {
            return Optional.empty();
        }
        if (beforeByKeys == null) {
            beforeByKeys = new HashMap<>();
            before.forEach(old -> beforeByKeys.putIfAbsent(keys(old), old));
        }
        JsonNode element = value.path(index);
        return Optional.ofNullable(beforeByKeys.get(keys(element)))
                .map(old ->
                        children.computeIfAbsent(
                                index, _ -> of(element, old, declaration.path("items"))));
    }

    private boolean isMapList() {
        return value.isArray()
                && before.isArray()
                && declaration.path("x-kubernetes-list-type").asString("").equals("map");
    }

    private List<JsonNode> keys(JsonNode element) {
        return declaration
                .path("x-kubernetes-list-map-keys")
                .valueStream()
                .map(key -> element.path(key.asString("")))
                .toList();
    }

    /** Whether the two are equal, apart from the order of lists that are maps. */
    public boolean unchanged() {
        if (unchanged == null) {
            unchanged = !wholeObject && value.size() == before.size() && same();
        }
        return unchanged;
    }

    private boolean same() {
        if (value.equals(Correlation::compareScalars, before)) {
            return true;
        }
        if (isMapList()) {
            return IntStream.range(0, value.size()).allMatch(i -> isUnchanged(index(i)));
        }
        return value.isObject()
                && before.isObject()
                && declaration.isObject()
                && value.propertyNames().stream().allMatch(name -> isUnchanged(key(name)));
    }

    /** Whether there is a predecessor, and the value is the same. */
    public static boolean isUnchanged(Optional<Correlation> correlation) {
        return correlation.isPresent() && correlation.get().unchanged();
    }

    /** Integers are equal however they are held in memory. */
    private static int compareScalars(JsonNode one, JsonNode other) {
        if (one.isIntegralNumber() && other.isIntegralNumber()) {
            return one.bigIntegerValue().compareTo(other.bigIntegerValue());
        }
        return one.equals(other) ? 0 : 1;
    }
}

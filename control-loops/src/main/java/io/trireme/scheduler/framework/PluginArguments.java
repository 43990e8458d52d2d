package io.trireme.scheduler.framework;

import static java.util.stream.Collectors.toCollection;

import io.trireme.api.codec.ConfigNode;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A reader of a plugin's arguments. A field that the factory does not read is unknown, and is
 * rejected afterwards. Errors are IllegalArgumentExceptions that name the field's path.
 */
public final class PluginArguments {
    /** Without annotations, API types do not collect unknown fields. */
    private static final JsonMapper STRICT =
            JsonMapper.builder()
                    .disable(MapperFeature.USE_ANNOTATIONS)
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    private final String path;
    private final JsonNode tree;
    private final Set<String> known = new HashSet<>();
    private final List<PluginArguments> children = new ArrayList<>();

    /**
     * @param tree an object, or a missing or null node for no arguments
     */
    public PluginArguments(String path, JsonNode tree) {
        if (!isAbsent(tree) && !tree.isObject()) {
            throw new IllegalArgumentException(path + ": must be an object");
        }
        this.path = path;
        this.tree = tree;
    }

    /** The raw value of a field; a missing node if it is absent. */
    public JsonNode field(String name) {
        known.add(name);
        return tree.path(name);
    }

    public boolean has(String name) {
        return !isAbsent(field(name));
    }

    public long integer(String name, long fallback, long min, long max) {
        JsonNode value = field(name);
        if (isAbsent(value)) {
            return fallback;
        }
        if (!value.isIntegralNumber()
                || !value.canConvertToLong()
                || value.longValue() < min
                || value.longValue() > max) {
            throw invalid(name, "must be an integer from " + min + " to " + max + ", not " + value);
        }
        return value.longValue();
    }

    public boolean bool(String name, boolean fallback) {
        return node(name).flag(fallback);
    }

    public String string(String name, String fallback) {
        return has(name) ? node(name).text() : fallback;
    }

    public List<String> strings(String name) {
        return node(name).items().stream().map(PluginArguments::requireString).toList();
    }

    private static String requireString(ConfigNode item) {
        if (!item.isSet()) {
            throw item.invalid("must be a string");
        }
        return item.text();
    }

    /** A nested object, which is empty if absent. */
    public PluginArguments object(String name) {
        return child(node(name));
    }

    public List<PluginArguments> objects(String name) {
        return node(name).items().stream().map(this::child).collect(toCollection(ArrayList::new));
    }

    /** A field that holds an API type, such as a NodeAffinity, or an array of one. */
    public <T> Optional<T> find(String name, Class<T> type) {
        try {
            return has(name)
                    ? Optional.of(STRICT.treeToValue(field(name), type))
                    : Optional.empty();
        } catch (tools.jackson.databind.exc.UnrecognizedPropertyException e) {
            throw invalid(name, "unknown field \"" + e.getPropertyName() + '"');
        } catch (JacksonException e) {
            throw invalid(name, e.getOriginalMessage());
        }
    }

    public IllegalArgumentException invalid(String name, String problem) {
        return new IllegalArgumentException(path + "." + name + ": " + problem);
    }

    /** Rejects any field that was not read, here or in a nested object. */
    public void rejectUnknownFields() {
        for (String name : tree.propertyNames()) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(path + ": unknown field \"" + name + '"');
            }
        }
        children.forEach(PluginArguments::rejectUnknownFields);
    }

    private PluginArguments child(ConfigNode node) {
        var child = new PluginArguments(node.path(), node.value());
        children.add(child);
        return child;
    }

    private ConfigNode node(String name) {
        return new ConfigNode(field(name), path + "." + name);
    }

    private static boolean isAbsent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }
}

package io.trireme.api.codec;

import io.trireme.api.status.ApiStatusException;
import io.trireme.api.text.GoText;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A value in a configuration file, read strictly. Every method throws {@link
 * IllegalArgumentException} with the field's path if the value has the wrong type. An absent or
 * null value reads as empty.
 *
 * @param confidential whether the file may hold secrets, which errors must not quote
 */
public record ConfigNode(JsonNode value, String path, boolean confidential) {
    /** A missing space after a colon makes a secret part of a field's name. */
    private static final Pattern HARMLESS_NAME = Pattern.compile("[a-zA-Z0-9_-]{1,20}");

    public ConfigNode(JsonNode value, String path) {
        this(value, path, false);
    }

    /** Parses YAML or JSON, and checks its kind and API version. */
    public static ConfigNode parse(byte[] file, String kind, String... apiVersions) {
        var root = new ConfigNode(tree(file), "");
        var _ = root.field("kind").oneOf(List.of(kind));
        var _ = root.field("apiVersion").oneOf(List.of(apiVersions));
        return root;
    }

    /** Parses YAML or JSON that has no field twice. */
    public static JsonNode tree(byte[] file) {

        try {
            var parsed = YamlTrees.parseFile(file);
            if (!parsed.duplicateFields().isEmpty()) {
                throw new IllegalArgumentException(String.join(", ", parsed.duplicateFields()));
            }
            return parsed.value();
        } catch (ApiStatusException e) {
            throw new IllegalArgumentException(e.status().message(), e);
        }
    }

    public ConfigNode field(String name) {
        return new ConfigNode(
                value.path(name), path.isEmpty() ? name : path + "." + name, confidential);
    }

    /** Checks that this is an object with no fields but these. */
    public void allowOnly(String... fields) {
        requireType(JsonNode::isObject, "an object");
        for (String name : value.propertyNames()) {
            if (!List.of(fields).contains(name)) {
                String shown =
                        !confidential || HARMLESS_NAME.matcher(name).matches() ? name : "...";
                throw new IllegalArgumentException(
                        "unknown field %s; the fields are %s"
                                .formatted(
                                        GoText.quoted(field(shown).path),
                                        String.join(", ", fields)));
            }
        }
    }

    public boolean isSet() {
        return !value.isMissingNode() && !value.isNull();
    }

    public String text() {
        requireType(JsonNode::isString, "a string");
        return isSet() ? value.stringValue() : "";
    }

    public String requireText() {
        if (text().isEmpty()) {
            throw error("Required value");
        }
        return text();
    }

    public String oneOf(List<String> supported) {
        if (!supported.contains(requireText())) {
            throw error(
                    "Unsupported value: %s: supported values: \"%s\""
                            .formatted(shown(), String.join("\", \"", supported)));
        }
        return text();
    }

    public boolean flag(boolean preset) {
        requireType(JsonNode::isBoolean, "true or false");
        return isSet() ? value.booleanValue() : preset;
    }

    public List<ConfigNode> items() {
        requireType(JsonNode::isArray, "a list");
        return IntStream.range(0, value.size())
                .mapToObj(i -> new ConfigNode(value.get(i), path + "[" + i + "]", confidential))
                .toList();
    }

    public List<ConfigNode> requireItems() {
        if (items().isEmpty()) {
            throw error("must be a list that is not empty");
        }
        return items();
    }

    public List<String> texts() {
        return items().stream().map(ConfigNode::text).toList();
    }

    /** An error that shows this value if it is a string. */
    public IllegalArgumentException invalid(String detail) {
        String shown =
                value.isString() && !confidential ? GoText.quoted(value.stringValue()) + ": " : "";
        return error("Invalid value: " + shown + detail);
    }

    public IllegalArgumentException duplicate() {
        return error("Duplicate value: " + shown());
    }

    public IllegalArgumentException error(String message) {
        return new IllegalArgumentException((path.isEmpty() ? "the file" : path) + ": " + message);
    }

    private String shown() {
        return GoText.quoted(confidential ? "..." : text());
    }

    private void requireType(Predicate<JsonNode> type, String name) {
        if (isSet() && !type.test(value)) {
            throw invalid("must be " + name);
        }
    }
}

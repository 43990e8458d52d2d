package io.trireme.api.apply;

import io.trireme.api.codec.protobuf.ShownFields;
import io.trireme.api.schema.Schema;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The fields that a Go struct shows before anyone has set them, and what they hold then. */
final class UnsetFields {
    static final SortedMap<String, JsonNode> NONE =
            Collections.unmodifiableSortedMap(new TreeMap<>());

    /**
     * Found once for each of the release's definitions: every write asks for those of all its
     * structs.
     */
    private static final Map<String, SortedMap<String, JsonNode>> KNOWN = new ConcurrentHashMap<>();

    private UnsetFields() {}

    /** None for what is no struct of Kubernetes, such as a custom resource. */
    static SortedMap<String, JsonNode> of(Schema schema) {
        var definition = schema.definitionName();
        return definition.isEmpty()
                ? NONE
                : KNOWN.computeIfAbsent(definition.get(), name -> find(name, schema));
    }

    private static SortedMap<String, JsonNode> find(String definition, Schema schema) {
        var fields = new TreeMap<String, JsonNode>();
        schema.properties()
                .forEach((name, field) -> {
                    // A list, or a map; a struct would be a pointer.
                    boolean container =
                            field.type() == Schema.Type.ARRAY
                                    || (field.type() == Schema.Type.OBJECT
                                            && field.properties().isEmpty());
                    var zero = field.defaultValue().filter(UnsetFields::isZero);
                    if (zero.isPresent()) {
                        fields.put(name, zero.get());
                    } else if (container
                            && schema.required().contains(name)
                            && ShownFields.shows(definition, name)) {
                        fields.put(name, NullNode.getInstance());
                    }
                });
        return Collections.unmodifiableSortedMap(fields);
    }

    /** What a Go field without omitempty holds before anyone sets it. */
    private static boolean isZero(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> value.isEmpty();
            case STRING -> value.asString().isEmpty();
            case NUMBER -> value.decimalValue().signum() == 0;
            case BOOLEAN -> !value.asBoolean();
            case ARRAY, BINARY, MISSING, NULL, POJO -> false;
        };
    }
}

package io.trireme.api.custom;

import io.trireme.api.Lazy;
import io.trireme.api.schema.Schema;
import io.trireme.api.schema.SchemaCatalog;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A schema of a CustomResourceDefinition, which must be structural (see Kubernetes' "Specifying a
 * structural schema"). It says of a value what Kubernetes' own schemas say, and what only custom
 * resources know: nulls and embedded objects. Its rules in CEL are {@code api.cel}'s.
 *
 * <p>Values below it are of no Go type: wrong types and nulls are kept by decoding and judged by
 * validation. The metadata of the whole object, and of embedded ones, is Kubernetes' own.
 */
public final class StructuralSchema implements Schema {
    private static final String OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

    private final Supplier<Parts> parts;

    /** A declaration and what is read from it. */
    private record Parts(
            JsonNode declaration,
            Type type,
            SortedMap<String, StructuralSchema> declaredProperties,
            SortedMap<String, Schema> properties,
            Optional<Schema> additionalProperties,
            Optional<Schema> items,
            Set<String> required) {}

    private StructuralSchema(Supplier<Parts> parts) {
        this.parts = parts;
    }

    private static Parts read(JsonNode declaration, boolean wholeObject) {
        boolean embedded = declaration.path("x-kubernetes-embedded-resource").asBoolean(false);
        var declared = declaredProperties(declaration);
        return new Parts(
                declaration,
                type(declaration),
                declared,
                wholeObject || embedded
                        ? withMetadata(declared)
                        : Collections.unmodifiableSortedMap(declared),
                additionalProperties(declaration),
                child(declaration.path("items")),
                declaration.has("required")
                        ? Collections.unmodifiableSet(
                                new TreeSet<>(texts(declaration.path("required"))))
                        : Set.of());
    }

    /**
     * The schema of a version's objects.
     *
     * @param openApi {@code openAPIV3Schema} as it was declared; it must have passed the checks of
     *     structural schemas, else some of it is not seen. Not copied.
     */
    public static StructuralSchema ofObject(JsonNode openApi) {
        return deferred(() -> openApi);
    }

    /** As {@link #ofObject}; the declaration is fetched when the schema is first used. */
    public static StructuralSchema deferred(Supplier<JsonNode> openApi) {
        return new StructuralSchema(new Lazy<>(() -> read(openApi.get(), true)));
    }

    private static StructuralSchema inside(JsonNode openApi) {
        var parts = read(openApi, false);
        return new StructuralSchema(() -> parts);
    }

    private static Type type(JsonNode json) {
        if (json.path("x-kubernetes-int-or-string").asBoolean(false)) {
            return Type.INT_OR_STRING;
        }
        return switch (json.path("type").asString("")) {
            case "object" -> Type.OBJECT;
            case "array" -> Type.ARRAY;
            case "string" -> Type.STRING;
            case "integer" -> Type.INTEGER;
            case "number" -> Type.NUMBER;
            case "boolean" -> Type.BOOLEAN;
            case String _ -> Type.ANY;
        };
    }

    private static SortedMap<String, StructuralSchema> declaredProperties(JsonNode json) {
        if (json.path("properties").isEmpty()) {
            return Collections.emptySortedMap();
        }
        var properties = new TreeMap<String, StructuralSchema>();
        json.path("properties").forEachEntry((name, value) -> properties.put(name, inside(value)));
        return properties;
    }

    private static SortedMap<String, Schema> withMetadata(
            SortedMap<String, StructuralSchema> declared) {
        var properties = new TreeMap<String, Schema>(declared);
        properties.computeIfAbsent("apiVersion", _ -> string());
        properties.computeIfAbsent("kind", _ -> string());
        properties.put("metadata", SchemaCatalog.builtIn().require(OBJECT_META));
        return Collections.unmodifiableSortedMap(properties);
    }

    private static Schema string() {
        return inside(JsonNodeFactory.instance.objectNode().put("type", "string"));
    }

    private static Optional<Schema> additionalProperties(JsonNode json) {
        JsonNode values = json.path("additionalProperties");
        // Where it is false, pruning keeps the fields, so that validation rejects them.
        if (values.isBoolean()) {
            return Optional.of(inside(JsonNodeFactory.instance.objectNode()));
        }
        return child(values);
    }

    private static Optional<Schema> child(JsonNode json) {
        return json instanceof ObjectNode object ? Optional.of(inside(object)) : Optional.empty();
    }

    private static List<String> texts(JsonNode list) {
        var texts = new ArrayList<String>();
        list.forEach(one -> texts.add(one.asString("")));
        return List.copyOf(texts);
    }

    private boolean flag(String extension) {
        return declaration().path(extension).asBoolean(false);
    }

    /** What was declared, with the validations of values that {@link Schema} knows nothing of. */
    public JsonNode declaration() {
        return parts.get().declaration();
    }

    /** Whether the value is a whole object of Kubernetes with kind, apiVersion and metadata. */
    public boolean embeddedResource() {
        return flag("x-kubernetes-embedded-resource");
    }

    @Override
    public boolean nullable() {
        return declaration().path("nullable").asBoolean(false);
    }

    @Override
    public Type type() {
        return parts.get().type();
    }

    /** None: it is of no type that Kubernetes knows by name. */
    @Override
    public Optional<String> definitionName() {
        return Optional.empty();
    }

    @Override
    public Optional<String> format() {
        return Optional.ofNullable(declaration().path("format").stringValue(null));
    }

    @Override
    public SortedMap<String, Schema> properties() {
        return parts.get().properties();
    }

    /** As declared: without apiVersion, kind and metadata unless the schema names them. */
    SortedMap<String, StructuralSchema> declaredProperties() {
        return parts.get().declaredProperties();
    }

    @Override
    public Optional<Schema> additionalProperties() {
        return parts.get().additionalProperties();
    }

    @Override
    public Optional<Schema> items() {
        return parts.get().items();
    }

    @Override
    public Set<String> required() {
        return parts.get().required();
    }

    @Override
    public Optional<JsonNode> defaultValue() {
        return Optional.ofNullable(declaration().get("default"));
    }

    @Override
    public List<String> enumValues() {
        return texts(declaration().path("enum"));
    }

    @Override
    public ListType listType() {
        return switch (declaration().path("x-kubernetes-list-type").asString("")) {
            case "set" -> ListType.SET;
            case "map" -> ListType.MAP;
            case String _ -> ListType.ATOMIC;
        };
    }

    @Override
    public List<String> listMapKeys() {
        return texts(declaration().path("x-kubernetes-list-map-keys"));
    }

    @Override
    public boolean atomicMap() {
        return declaration().path("x-kubernetes-map-type").asString("").equals("atomic");
    }

    /** None: strategic merge patches are refused for custom resources. */
    @Override
    public Set<PatchStrategy> patchStrategies() {
        return Set.of();
    }

    @Override
    public Optional<String> patchMergeKey() {
        return Optional.empty();
    }

    @Override
    public boolean preservesUnknownFields() {
        return flag("x-kubernetes-preserve-unknown-fields");
    }
}

package io.trireme.apiserver.registry.custom;

import io.trireme.api.Lazy;
import io.trireme.api.apply.FieldSet;
import io.trireme.api.apply.ObjectVersions;
import io.trireme.api.codec.ObjectDecoder;
import io.trireme.api.custom.SchemaDefaults;
import io.trireme.api.custom.StructuralSchema;
import io.trireme.api.definition.CustomDefinition;
import io.trireme.api.definition.CustomVersion;
import io.trireme.api.schema.Pruning;
import io.trireme.api.schema.Schema;
import io.trireme.api.selector.FieldSelector;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.object.ObjectView;
import io.trireme.apiserver.registry.object.StoredObject;
import io.trireme.apiserver.registry.read.FieldIndex;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A custom resource in one version, stored in another. As in Kubernetes, an object is pruned and
 * defaulted by the schema of the version that it is stored in when it is read, since the schema may
 * be younger than the object. After each conversion it is pruned by the schema of its new version.
 */
final class CustomView implements ObjectView, ObjectVersions {
    private final String servedVersion;
    private final CustomDefinition definition;
    private final VersionConverter converter;
    private final boolean remote;
    private final BooleanSupplier superseded;

    /** Those of the served version, with their paths, but for metadata. */
    private final SortedMap<String, List<String>> selectable;

    /** Selectable fields that an object may lack as it is stored and have as it is served. */
    private final Supplier<Set<String>> defaulted;

    /** Selectable fields that an object may have as it is stored and lack as it is served. */
    private final Supplier<Set<String>> prunable;

    CustomView(
            CustomVersion version,
            CustomDefinition definition,
            VersionConverter converter,
            BooleanSupplier superseded) {
        this.superseded = superseded;
        this.servedVersion = version.definition().kind().groupVersion().toString();
        this.definition = definition;
        this.converter = converter;
        this.remote = definition.conversionWebhook().isPresent();
        selectable = new TreeMap<>(version.definition().selectableFields());
        selectable.keySet().removeIf(field -> field.startsWith("metadata."));
        defaulted = new Lazy<>(() -> fieldsWhereSomeVersion(CustomView::hasDefault));
        prunable = new Lazy<>(() -> fieldsWhereSomeVersion(CustomView::isUndeclared));
    }

    private Set<String> fieldsWhereSomeVersion(BiPredicate<JsonNode, List<String>> test) {
        return selectable.entrySet().stream()
                .filter(field ->
                        definition.schemas().values().stream()
                                .anyMatch(schema ->
                                        test.test(schema.declaration(), field.getValue())))
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public ObjectNode served(ObjectNode stored) {
        return servedAll(List.of(stored)).getFirst();
    }

    @Override
    public List<ObjectNode> servedAll(List<ObjectNode> stored) {
        var objects = new ArrayList<ObjectNode>(stored.size());
        for (var object : stored) {
            var schema = storedSchema(object);
            var pruned = pruned(object, schema);
            SchemaDefaults.apply(pruned, schema);
            objects.add(pruned);
        }
        return to(objects, servedVersion);
    }

    @Override
    public ObjectNode stored(ObjectNode served) {
        var schema = definition.storageSchema();
        return pruned(
                converter
                        .convert(List.of(served.deepCopy()), definition.storageApiVersion())
                        .getFirst(),
                schema);
    }

    /** An update that changes nothing still stores the present version, defaults and pruning. */
    @Override
    public ObjectNode storedBefore(ObjectNode live, ObjectNode before) {
        return live;
    }

    /** An object may have been stored when another version was the stored one. */
    private StructuralSchema storedSchema(ObjectNode object) {
        return definition.schemas().getOrDefault(version(object), definition.storageSchema());
    }

    /** Converts objects that are pruned already. */
    private List<ObjectNode> to(List<ObjectNode> objects, String apiVersion) {
        if (objects.stream().allMatch(object -> version(object).equals(apiVersion))) {
            return objects;
        }
        var schema = definition.schemas().get(apiVersion);
        return converter.convert(objects, apiVersion).stream()
                .map(object -> pruned(object, schema))
                .toList();
    }

    @Override
    public ObjectVersions versions() {
        return this;
    }

    @Override
    public Optional<FieldSet> findCurrent(FieldSet fields, String apiVersion) {
        return Optional.ofNullable(definition.schemas().get(apiVersion)).map(fields::reconciled);
    }

    @Override
    public Optional<Versioned> find(ObjectNode object, Schema schema, String apiVersion) {
        var wanted = definition.schemas().get(apiVersion);
        if (wanted == null) {
            return Optional.empty();
        }
        if (version(object).equals(apiVersion)) {
            return Optional.of(new Versioned(object, wanted));
        }
        boolean bare = Set.of("apiVersion", "kind").containsAll(object.propertyNames());
        if (remote && !bare) {
            return Optional.of(new Versioned(partTo(object, apiVersion), wanted));
        }
        var converted = object.deepCopy().put("apiVersion", apiVersion);
        // Nulls and empty values stay, because managers own them too.
        var _ = Pruning.removeUnknown(converted, wanted);
        return Optional.of(new Versioned(converted, wanted));
    }

    /** An apply converts parts of objects. A part may lack the metadata that a review requires. */
    private ObjectNode partTo(ObjectNode part, String apiVersion) {
        var whole = part.deepCopy();
        whole.withObjectProperty("metadata");
        var converted = to(List.of(whole), apiVersion).getFirst();
        return part.has("metadata") ? converted : converted.without("metadata");
    }

    private static String version(ObjectNode object) {
        return object.path("apiVersion").asString("");
    }

    private static ObjectNode pruned(ObjectNode object, StructuralSchema schema) {
        return ObjectDecoder.conformStored(object, schema);
    }

    @Override
    public boolean remote() {
        return remote;
    }

    @Override
    public boolean superseded() {
        return superseded.getAsBoolean();
    }

    /** A webhook may have moved a field, and a schema may be younger than an object. */
    @Override
    public List<CachedObject> indexed(List<CachedObject> objects, FieldSelector selector) {
        var asked = new TreeMap<String, List<String>>();
        for (var requirement : selector.requirements()) {
            var path = selectable.get(requirement.field());
            if (path != null) {
                asked.put(requirement.field(), path);
            }
        }
        var places =
                IntStream.range(0, objects.size())
                        .filter(i -> asked.keySet().stream().anyMatch(untoldOf(objects.get(i))))
                        .toArray();
        var stored = Arrays.stream(places).mapToObj(i -> StoredObject.of(objects.get(i))).toList();
        var indexed = new ArrayList<>(objects);
        int next = 0;
        while (next < places.length) {
            var batch = stored.subList(next, StoredObject.batchEnd(stored, next));
            for (var tree : servedAll(batch.stream().map(StoredObject::tree).toList())) {
                int place = places[next++];
                var fields = new TreeMap<>(objects.get(place).fields());
                asked.forEach(
                        (field, path) -> fields.put(field, FieldIndex.value(tree, field, path)));
                indexed.set(place, objects.get(place).withFields(fields));
            }
        }
        return indexed;
    }

    /** Fields of which the index of stored objects does not tell the served value. */
    private Predicate<String> untoldOf(CachedObject object) {
        return field ->
                remote
                        || (object.field(field).isEmpty() ? defaulted : prunable)
                                .get()
                                .contains(field);
    }

    private static boolean isUndeclared(JsonNode schema, List<String> path) {
        var at = schema;
        for (String step : path) {
            at = at.path("properties").path(step);
        }
        return at.isMissingNode();
    }

    private static boolean hasDefault(JsonNode schema, List<String> path) {
        var at = schema;
        for (String step : path) {
            if (at.has("default")) {
                return true;
            }
            at = at.path("properties").path(step);
        }
        return at.has("default");
    }

    @Override
    public String storedField(String servedField) {
        return servedField;
    }
}

package io.trireme.apiserver.registry.read;

import io.trireme.api.codec.SelectedFields;
import io.trireme.api.definition.CustomVersion;
import io.trireme.api.resource.ResourceDefinition;
import io.trireme.apiserver.registry.cache.CachedObject;
import io.trireme.apiserver.registry.cache.ObjectIndexer;
import io.trireme.apiserver.registry.cache.StoredJson;
import io.trireme.store.KeyValue;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads labels and selectable fields of a stored object. */
public final class FieldIndex implements ObjectIndexer {
    /** What an absent value means where that is not the empty string. */
    private static final Map<String, String> ABSENT =
            Map.of(
                    "spec.unschedulable", "false",
                    "spec.hostNetwork", "false",
                    "status.successful", "0");

    /** Each node's kubelet looks for its own objects. */
    private static final String NODE = "spec.nodeName";

    private static final List<List<String>> METADATA =
            List.of(
                    List.of("metadata", "namespace"),
                    List.of("metadata", "name"),
                    List.of("metadata", "labels"),
                    List.of("metadata", "ownerReferences"),
                    List.of("metadata", "finalizers"));

    private static final String SOURCE = "source";

    /** Where newer Events have their source. */
    private static final String CONTROLLER = "reportingComponent";

    /** What is said of many objects is held once, such as a node's name or {@code Running}. */
    private static final RecentValues VALUES = new RecentValues();

    private final Map<String, List<String>> selectable;
    private final Optional<String> groupField;
    private final SelectedFields read;
    private final HeapCost cost;

    public FieldIndex(ResourceDefinition definition) {
        this(definition.selectableFields(), Optional.of(NODE), HeapCost.of(definition));
    }

    /**
     * @param groupField is one if it is selectable
     */
    private FieldIndex(
            Map<String, List<String>> selectable, Optional<String> groupField, HeapCost cost) {
        this.selectable = selectable;
        this.cost = cost;
        this.groupField = groupField.filter(selectable::containsKey);
        var paths = new ArrayList<>(selectable.values());
        paths.addAll(METADATA);
        if (selectable.containsKey(SOURCE)) {
            paths.add(List.of(CONTROLLER));
        }
        read = SelectedFields.of(paths);
    }

    /** Of objects that are served in several versions: the fields of all of them. */
    public static FieldIndex of(List<CustomVersion> versions) {
        var fields = new TreeMap<String, List<String>>();
        versions.forEach(version -> fields.putAll(version.definition().selectableFields()));
        return new FieldIndex(fields, Optional.empty(), HeapCost.METADATA);
    }

    /** Whether both read the same fields. */
    public boolean sameAs(FieldIndex other) {
        return selectable.equals(other.selectable);
    }

    @Override
    public Optional<String> groupField() {
        return groupField;
    }

    @Override
    public CachedObject index(String path, KeyValue entry) {
        byte[] bytes = entry.value().array();
        var tree = read.readStored(bytes);
        var meta = tree.path("metadata");
        var labels = new HashMap<String, String>();
        for (var label : meta.path("labels").properties()) {
            labels.put(label.getKey(), label.getValue().asString(""));
        }
        String namespace = VALUES.shared(meta.path("namespace").asString(""));
        String name = meta.path("name").asString("");
        var fields = new HashMap<String, String>();
        for (var field : selectable.entrySet()) {
            String key = field.getKey();
            // Without these two, the objects of one template have equal fields.
            if (!key.equals(CachedObject.NAME) && !key.equals(CachedObject.NAMESPACE)) {
                fields.put(key, value(tree, key, field.getValue()));
            }
        }
        return new CachedObject(
                path,
                StoredJson.of(bytes),
                entry.modified(),
                namespace,
                name,
                VALUES.shared(labels),
                VALUES.shared(fields),
                cost.bytes(bytes, meta, fields));
    }

    /** What a selector compares; the empty string if there is nothing. */
    public static String value(JsonNode tree, String field, List<String> path) {
        if (field.equals(SOURCE)) {
            // An Event's source is the old component or, without one, the new controller.
            String component = tree.path("source").path("component").asString("");
            return component.isEmpty() ? tree.path(CONTROLLER).asString("") : component;
        }
        var at = tree;
        for (String step : path) {
            at = at.path(step);
        }
        if (at.isMissingNode() || at.isNull()) {
            return ABSENT.getOrDefault(field, "");
        }
        return at.isContainer() ? "" : at.asString("");
    }
}

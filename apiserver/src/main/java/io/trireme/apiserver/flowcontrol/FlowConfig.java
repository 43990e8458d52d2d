package io.trireme.apiserver.flowcontrol;

import io.trireme.api.GroupResource;
import io.trireme.api.kinds.Fields;
import io.trireme.api.kinds.access.FlowControlBootstrap;

import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The flow schemas and priority levels in effect. A mandatory or suggested object that is not
 * stored counts with its default, so the configuration is complete before the caches have synced
 * and while the objects are being created.
 */
public final class FlowConfig {
    private static final String GROUP = "flowcontrol.apiserver.k8s.io";
    public static final GroupResource SCHEMAS = new GroupResource(GROUP, "flowschemas");
    public static final GroupResource LEVELS =
            new GroupResource(GROUP, "prioritylevelconfigurations");

    private final SortedMap<String, LevelConfig> levels = new TreeMap<>();
    private final List<FlowSchema> schemas;

    public FlowConfig(List<ObjectNode> storedSchemas, List<ObjectNode> storedLevels) {
        for (var level : withDefaults("PriorityLevelConfiguration", storedLevels)) {
            var parsed = LevelConfig.of(level);
            levels.put(parsed.name(), parsed);
        }
        schemas =
                withDefaults("FlowSchema", storedSchemas).stream()
                        .map(FlowSchema::of)
                        .filter(schema -> hasLevel(schema.level()))
                        .sorted(
                                Comparator.comparingLong(FlowSchema::precedence)
                                        .thenComparing(FlowSchema::name))
                        .toList();
    }

    private static Collection<ObjectNode> withDefaults(String kind, List<ObjectNode> stored) {
        var defaults =
                FlowControlBootstrap.objects().stream()
                        .filter(object -> Fields.text(object, "kind").equals(kind));
        var byName = new TreeMap<String, ObjectNode>();
        Stream.concat(defaults, stored.stream())
                .forEachOrdered(one -> byName.put(Fields.text(one, "metadata", "name"), one));
        return byName.values();
    }

    /** Whether a priority level exists. A schema that names a missing one is dangling. */
    public boolean hasLevel(String name) {
        return levels.containsKey(name);
    }

    List<LevelConfig> levels() {
        return List.copyOf(levels.values());
    }

    /** The schemas in matching order, without the dangling ones. */
    List<FlowSchema> schemas() {
        return schemas;
    }
}

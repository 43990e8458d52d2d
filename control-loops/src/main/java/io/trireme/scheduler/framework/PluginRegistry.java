package io.trireme.scheduler.framework;

import tools.jackson.databind.JsonNode;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The known plugins, in the order of the default profile, which enables them all. */
public record PluginRegistry(List<Entry> entries) {
    /** Creates a plugin; throws IllegalArgumentException for a bad argument. */
    @FunctionalInterface
    public interface Factory<P extends Plugin> {
        P create(PluginArguments arguments, Handle handle);
    }

    /**
     * @param weight the default weight of its score
     */
    public record Entry(String name, Class<? extends Plugin> type, int weight, Factory<?> factory) {
        public boolean implementsPoint(ExtensionPoint point) {
            return point.isImplementedBy(type);
        }

        /**
         * @throws IllegalArgumentException naming a bad field, or one that the factory did not read
         */
        public Plugin create(JsonNode arguments, Handle handle) {
            var reader = new PluginArguments(name + "Args", arguments);
            Plugin plugin = factory.create(reader, handle);
            reader.rejectUnknownFields();
            return plugin;
        }
    }

    public PluginRegistry {
        entries = List.copyOf(entries);
    }

    /** A plugin that is named after its class. */
    public static <P extends Plugin> Entry plugin(Class<P> type, Factory<P> factory) {
        return plugin(type, 1, factory);
    }

    public static <P extends Plugin> Entry plugin(Class<P> type, int weight, Factory<P> factory) {
        return new Entry(type.getSimpleName(), type, weight, factory);
    }

    public Optional<Entry> find(String name) {
        return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    /** Every plugin at every extension point that it implements. */
    public Profile defaultProfile(String schedulerName) {
        var plugins = new EnumMap<ExtensionPoint, List<String>>(ExtensionPoint.class);
        for (ExtensionPoint point : ExtensionPoint.values()) {
            plugins.put(
                    point,
                    entries.stream()
                            .filter(entry -> entry.implementsPoint(point))
                            .map(Entry::name)
                            .toList());
        }
        var weights =
                entries.stream()
                        .filter(entry -> entry.implementsPoint(ExtensionPoint.SCORE))
                        .collect(Collectors.toMap(Entry::name, Entry::weight));
        return new Profile(schedulerName, plugins, weights, Map.of(), 0);
    }
}

package io.trireme.scheduler.config;

import io.trireme.scheduler.framework.ExtensionPoint;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PluginRegistry;
import io.trireme.scheduler.framework.Profile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges one profile of the file with the default plugins, by kube-scheduler's rules. */
final class ProfileReader {
    private static final Logger log = LoggerFactory.getLogger(ProfileReader.class);
    private static final String ALL = "*";
    private static final String FIT = "NodeResourcesFit";

    /** Its {@code filterTimeout} is ignored: a budget of steps bounds the search for devices. */
    private static final String DYNAMIC_RESOURCES = "DynamicResources";

    private final PluginRegistry registry;
    private final int percentageOfNodesToScore;
    private final List<String> ignoredResources;

    /** The plugins that one extension point enables, with their weights, and disables. */
    private record PluginSet(Map<String, Integer> enabled, Set<String> disabled) {
        boolean disables(String plugin) {
            return disabled.contains(ALL) || disabled.contains(plugin);
        }
    }

    /**
     * @param ignoredResources the resources that extenders account for
     */
    ProfileReader(
            PluginRegistry registry, int percentageOfNodesToScore, List<String> ignoredResources) {
        this.registry = registry;
        this.percentageOfNodesToScore = percentageOfNodesToScore;
        this.ignoredResources = ignoredResources;
    }

    /**
     * @param defaultName empty if the profile must have a name
     */
    Profile read(PluginArguments profile, String defaultName) {
        String name = profile.string("schedulerName", defaultName);
        if (name.isEmpty()) {
            throw profile.invalid("schedulerName", "is required");
        }
        PluginArguments sets = profile.object("plugins");
        Map<String, Integer> multiPoint = withDefaults(pluginSet(sets.object("multiPoint")));
        var weights = new HashMap<>(multiPoint);
        var plugins = new EnumMap<ExtensionPoint, List<String>>(ExtensionPoint.class);
        for (ExtensionPoint point : ExtensionPoint.values()) {
            PluginSet set = pluginSet(sets.object(field(point)));
            for (String plugin : set.enabled().keySet()) {
                if (!mayBeEnabled(plugin, point)) {
                    throw sets.invalid(
                            field(point),
                            "plugin \"" + plugin + "\" does not extend " + point.label());
                }
            }
            plugins.put(point, expand(point, multiPoint.keySet(), set));
            if (point == ExtensionPoint.SCORE) {
                weights.putAll(set.enabled());
            }
        }
        for (String point : List.of("placementGenerate", "placementScore")) {
            if (!pluginSet(sets.object(point)).enabled().isEmpty()) {
                throw sets.invalid(point, "pod groups are not supported");
            }
        }
        addPreparation(plugins, ExtensionPoint.PRE_FILTER, ExtensionPoint.FILTER);
        addPreparation(plugins, ExtensionPoint.PRE_SCORE, ExtensionPoint.SCORE);
        if (plugins.get(ExtensionPoint.QUEUE_SORT).size() != 1) {
            throw sets.invalid("queueSort", "exactly one plugin must be enabled");
        }
        if (plugins.get(ExtensionPoint.BIND).isEmpty()) {
            throw sets.invalid("bind", "at least one plugin must be enabled");
        }
        weights.keySet().retainAll(plugins.get(ExtensionPoint.SCORE));
        return new Profile(
                name,
                plugins,
                weights,
                arguments(profile),
                (int)
                        profile.integer(
                                "percentageOfNodesToScore", percentageOfNodesToScore, 0, 100));
    }

    private static String field(ExtensionPoint point) {
        return Character.toLowerCase(point.label().charAt(0)) + point.label().substring(1);
    }

    private PluginSet pluginSet(PluginArguments set) {
        var enabled = new LinkedHashMap<String, Integer>();
        for (PluginArguments plugin : set.objects("enabled")) {
            String name = requireKnown(plugin);
            if (enabled.put(name, weight(plugin)) != null) {
                throw plugin.invalid("name", "plugin \"" + name + "\" is enabled twice");
            }
        }
        var disabled = new HashSet<String>();
        for (PluginArguments plugin : set.objects("disabled")) {
            // kube-scheduler writes a weight here too.
            var _ = weight(plugin);
            disabled.add(plugin.string("name", "").equals(ALL) ? ALL : requireKnown(plugin));
        }
        return new PluginSet(enabled, disabled);
    }

    /** An absent weight and 0 both mean 1. */
    private static int weight(PluginArguments plugin) {
        return Math.max(1, (int) plugin.integer("weight", 1, 0, Integer.MAX_VALUE));
    }

    private String requireKnown(PluginArguments plugin) {
        String name = plugin.string("name", "");
        if (registry.find(name).isPresent()) {
            return name;
        }
        throw plugin.invalid(
                "name",
                "unknown plugin \""
                        + name
                        + "\"; the plugins are "
                        + registry.entries().stream()
                                .map(PluginRegistry.Entry::name)
                                .collect(Collectors.joining(", ")));
    }

    /** A default plugin that is enabled again keeps its place, unless it was also disabled. */
    private Map<String, Integer> withDefaults(PluginSet multiPoint) {
        var merged = new LinkedHashMap<String, Integer>();
        for (PluginRegistry.Entry entry : registry.entries()) {
            if (!multiPoint.disables(entry.name())) {
                merged.put(entry.name(), entry.weight());
            }
        }
        merged.putAll(multiPoint.enabled());
        return merged;
    }

    /** First the overrides of multiPoint plugins, then the others of multiPoint, then the rest. */
    private List<String> expand(ExtensionPoint point, Set<String> multiPoint, PluginSet set) {
        var inherited = multiPoint.stream().filter(plugin -> !set.disables(plugin)).toList();
        var ordered = new LinkedHashSet<String>();
        set.enabled().keySet().stream().filter(inherited::contains).forEach(ordered::add);
        ordered.addAll(inherited);
        ordered.addAll(set.enabled().keySet());
        return ordered.stream().filter(plugin -> extendsPoint(plugin, point)).toList();
    }

    /** A plugin may need a preparation step in kube-scheduler and none here. */
    private boolean mayBeEnabled(String plugin, ExtensionPoint point) {
        return extendsPoint(plugin, point)
                || (point == ExtensionPoint.PRE_FILTER
                        && extendsPoint(plugin, ExtensionPoint.FILTER))
                || (point == ExtensionPoint.PRE_SCORE
                        && extendsPoint(plugin, ExtensionPoint.SCORE));
    }

    /** Filter and Score read the state that their own PreFilter and PreScore write. */
    private void addPreparation(
            Map<ExtensionPoint, List<String>> plugins,
            ExtensionPoint preparation,
            ExtensionPoint use) {
        var needed = plugins.get(use).stream().filter(plugin -> extendsPoint(plugin, preparation));
        plugins.put(
                preparation,
                Stream.concat(plugins.get(preparation).stream(), needed).distinct().toList());
    }

    private boolean extendsPoint(String plugin, ExtensionPoint point) {
        return registry.find(plugin).orElseThrow().implementsPoint(point);
    }

    private Map<String, JsonNode> arguments(PluginArguments profile) {
        var arguments = new HashMap<String, ObjectNode>();
        for (PluginArguments config : profile.objects("pluginConfig")) {
            String name = requireKnown(config);
            if (arguments.put(name, withoutType(config, name)) != null) {
                throw config.invalid("name", "plugin \"" + name + "\" is configured twice");
            }
        }
        if (arguments.containsKey(DYNAMIC_RESOURCES)
                && arguments.get(DYNAMIC_RESOURCES).remove("filterTimeout") != null) {
            log.atInfo().log("scheduler-config has a filterTimeout, which does not apply");
        }
        if (!ignoredResources.isEmpty()) {
            ObjectNode fit =
                    arguments.computeIfAbsent(FIT, _ -> JsonNodeFactory.instance.objectNode());
            var own = new PluginArguments(FIT + "Args", fit).strings("ignoredResources");
            var all = fit.putArray("ignoredResources");
            Stream.concat(own.stream(), ignoredResources.stream()).distinct().forEach(all::add);
        }
        return Map.copyOf(arguments);
    }

    private static ObjectNode withoutType(PluginArguments config, String plugin) {
        if (!config.has("args")) {
            return JsonNodeFactory.instance.objectNode();
        }
        if (!(config.field("args") instanceof ObjectNode object)) {
            throw config.invalid("args", "must be an object");
        }
        var typed = new PluginArguments(plugin + "Args", object);
        SchedulerConfigFile.requireValue(typed, "kind", plugin + "Args", plugin + "Args");
        SchedulerConfigFile.requireValue(
                typed,
                "apiVersion",
                SchedulerConfigFile.API_VERSION,
                SchedulerConfigFile.API_VERSION);
        return object.deepCopy().remove(List.of("kind", "apiVersion"));
    }
}

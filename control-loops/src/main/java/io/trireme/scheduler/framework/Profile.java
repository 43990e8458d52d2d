package io.trireme.scheduler.framework;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The plugins that schedule the pods with one {@code schedulerName}.
 *
 * @param plugins the names of the enabled plugins at each extension point, in order
 * @param weights of Score plugins; 1 if absent
 * @param arguments by plugin name
 * @param percentageOfNodesToScore 0 adapts it to the size of the cluster
 */
public record Profile(
        String schedulerName,
        Map<ExtensionPoint, List<String>> plugins,
        Map<String, Integer> weights,
        Map<String, JsonNode> arguments,
        int percentageOfNodesToScore) {
    public static final String DEFAULT_NAME = "default-scheduler";

    public Profile {
        Objects.requireNonNull(schedulerName, "schedulerName");
        plugins = Map.copyOf(plugins);
        weights = Map.copyOf(weights);
        arguments = Map.copyOf(arguments);
        if (percentageOfNodesToScore < 0 || percentageOfNodesToScore > 100) {
            throw new IllegalArgumentException(
                    "percentageOfNodesToScore "
                            + percentageOfNodesToScore
                            + " is not between 0 and 100");
        }
    }

    public List<String> pluginsAt(ExtensionPoint point) {
        return plugins.getOrDefault(point, List.of());
    }

    public int weight(String plugin) {
        return weights.getOrDefault(plugin, 1);
    }
}

package io.trireme.protection.importing;

import tools.jackson.databind.JsonNode;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The kubelet's settings that the agent also has. */
final class KubeletSettings {
    /** The flag for each field of a KubeletConfiguration. */
    private static final Map<String, String> FLAGS =
            Map.ofEntries(
                    Map.entry("maxPods", "max-pods"),
                    Map.entry("clusterDNS", "cluster-dns"),
                    Map.entry("clusterDomain", "cluster-domain"),
                    Map.entry("resolvConf", "resolv-conf"),
                    Map.entry("allowedUnsafeSysctls", "allowed-unsafe-sysctls"),
                    Map.entry("kubeReserved", "kube-reserved"),
                    Map.entry("systemReserved", "system-reserved"),
                    Map.entry("evictionHard", "eviction-hard"),
                    Map.entry("evictionSoft", "eviction-soft"),
                    Map.entry("evictionSoftGracePeriod", "eviction-soft-grace-period"),
                    Map.entry("evictionMaxPodGracePeriod", "eviction-max-pod-grace-period"),
                    Map.entry("evictionMinimumReclaim", "eviction-minimum-reclaim"),
                    Map.entry(
                            "evictionPressureTransitionPeriod",
                            "eviction-pressure-transition-period"),
                    Map.entry("imageGCHighThresholdPercent", "image-gc-high-threshold"),
                    Map.entry("imageGCLowThresholdPercent", "image-gc-low-threshold"),
                    Map.entry("imageMinimumGCAge", "minimum-image-ttl-duration"),
                    Map.entry("imageMaximumGCAge", "image-maximum-gc-age"),
                    Map.entry("shutdownGracePeriod", "shutdown-grace-period"),
                    Map.entry(
                            "shutdownGracePeriodCriticalPods",
                            "shutdown-grace-period-critical-pods"));

    private KubeletSettings() {}

    /** Whether the agent has a flag of this name. */
    static boolean isAgentFlag(String name) {
        return FLAGS.containsValue(name)
                || name.matches("cloud-provider|image-credential-provider-(config|bin-dir)");
    }

    /**
     * A value must be one word in agent.env. The agent reserves no PIDs, and has one name server.
     */
    static boolean isAgentValue(String name, String value) {
        return value.matches("[\\w@+=:,./<%*-]*")
                && !value.contains("pid=")
                && !(name.equals("cluster-dns") && value.contains(","));
    }

    /** The fields that are set, as flags where the agent has one, and otherwise by their paths. */
    static SortedMap<String, String> flatten(JsonNode configuration) {
        var flat = new TreeMap<String, String>();
        configuration.forEachEntry((field, value) -> flatten(field, value, flat));
        return flat;
    }

    private static void flatten(String path, JsonNode value, Map<String, String> flat) {
        if (value.isObject() && !FLAGS.containsKey(path)) {
            value.forEachEntry((field, inner) -> flatten(path + "." + field, inner, flat));
            return;
        }
        String text = text(value, path.matches("eviction(Hard|Soft)") ? "<" : "=");
        // kubeadm writes many fields that are not set as zero.
        if (!text.matches("|0|0s")) {
            flat.put(FLAGS.getOrDefault(path, path), text);
        }
    }

    private static String text(JsonNode value, String operator) {
        if (!value.isContainer()) {
            return value.asString("");
        }
        Stream<String> items =
                value.isArray()
                        ? value.valueStream().map(item -> text(item, operator))
                        : value.propertyStream()
                                .map(item ->
                                        item.getKey() + operator + text(item.getValue(), operator));
        return items.collect(Collectors.joining(","));
    }
}

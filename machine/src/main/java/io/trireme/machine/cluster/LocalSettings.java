package io.trireme.machine.cluster;

import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigText;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsCopy;
import io.trireme.config.admin.RejectedException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Changes the keys that a user owns in the configurations of a local cluster's servers. */
public final class LocalSettings {
    private static final Pattern KEY = Pattern.compile("[a-z][a-z0-9-]*");

    private LocalSettings() {}

    /**
     * Sets and removes keys in every server's file, or in none.
     *
     * @param set values as {@code --key=value} takes them, or YAML lists in brackets
     * @return whether a file has changed
     * @throws ConfigException if {@code up} owns a key, or a server would reject the result
     */
    public static boolean change(LocalCluster cluster, Map<String, String> set, List<String> unset)
            throws IOException {
        List<ConfigText> changed = plan(cluster, set, unset);
        for (ConfigText text : changed) {
            ServerFile.save(text);
        }
        return !changed.isEmpty();
    }

    /** The files that {@link #change} would write. The cluster need not exist yet. */
    public static List<ConfigText> plan(
            LocalCluster cluster, Map<String, String> set, List<String> unset) throws IOException {
        Stream.concat(set.keySet().stream(), unset.stream()).forEach(LocalSettings::requireUserKey);
        var changed = new ArrayList<ConfigText>();
        for (var server : cluster.layout().servers()) {
            Path file = cluster.configurationFile(server.name());
            ConfigText before =
                    Files.exists(file)
                            ? ConfigText.read(file)
                            : ServerFile.generate(cluster, server);
            ConfigText after = before;
            for (String key : unset) {
                if (!before.entries().containsKey(key)) {
                    // An entry without a value is rejected only if its key is unknown.
                    var _ = before.put(key, key + ":").load();
                }
                after = after.remove(key);
            }
            for (var setting : set.entrySet()) {
                String key = setting.getKey();
                after = after.put(key, key + ": " + ConfigText.value(setting.getValue()));
            }
            if (!after.equals(before)) {
                requireNoClusterSetting(after.load(), set.keySet());
                changed.add(after);
            }
        }
        return changed;
    }

    /** Rejects a change of {@code pod-network} that a cluster with data cannot make. */
    public static void requirePodNetworkCanChange(
            LocalCluster cluster, Map<String, String> set, List<String> unset) throws IOException {
        if (!set.containsKey("pod-network") && !unset.contains("pod-network")) {
            return;
        }
        for (ConfigText text : plan(cluster, set, unset)) {
            ServerConfig next = text.load();
            if (Files.exists(text.file()) && Files.exists(next.dataDir())) {
                var present = ConfigText.read(text.file()).load().network().podNetwork();
                var obstacle = present.findObstacleTo(next.network().podNetwork());
                if (obstacle.isPresent()) {
                    throw new ConfigException(obstacle.get());
                }
            }
        }
    }

    private static void requireNoClusterSetting(ServerConfig server, Set<String> keys) {
        var settings =
                SettingsCopy.find(server).map(SettingsCopy::settings).orElse(ClusterSettings.NONE);
        for (String key : keys) {
            if (settings.find(key).isPresent()) {
                throw new RejectedException(
                        key
                                + " is a cluster setting, which overrides the servers' files; change it with `trireme config set`");
            }
        }
    }

    private static void requireUserKey(String key) {
        if (!KEY.matcher(key).matches()) {
            throw new ConfigException("\"" + key + "\" is not a configuration key");
        }
        if (ServerFile.OWN_KEYS.contains(key)) {
            throw new ConfigException("`trireme up` sets " + key + " itself; it cannot be changed");
        }
    }
}

package io.trireme.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The origin of a server's configuration. Cluster settings override the file, and the command line
 * overrides both.
 *
 * @param overrides arguments of the form {@code --key=value}
 */
public record ConfigSource(Path file, List<String> overrides) {
    /**
     * A configuration, with the value and source of every key.
     *
     * @param cluster the cluster settings that it was read with
     */
    public record Loaded(
            ConfigSource source,
            ServerConfig config,
            ClusterSettings cluster,
            SortedMap<String, SettingValue> values) {}

    public ConfigSource {
        overrides = List.copyOf(overrides);
    }

    /**
     * Reads the configuration with the server's own copy of the cluster settings.
     *
     * @throws ConfigException naming the key and what is wrong with it
     */
    public Loaded load() {
        var settings = Settings.load(file, overrides);
        Optional<Path> pki = settings.findPath("pki-dir");
        Optional<String> name = settings.findText("name");
        Optional<String> id = settings.findText("cluster-id");
        if (pki.isEmpty() || name.isEmpty() || id.isEmpty()) {
            return load(settings, ClusterSettings.NONE, file);
        }
        return load(
                settings,
                SettingsCopy.find(SettingsCopy.file(pki.get(), name.get()), id.get())
                        .map(copy -> copy.forStart(file))
                        .orElse(ClusterSettings.NONE),
                SettingsCopy.directory(pki.get(), name.get()));
    }

    /**
     * For a process that only has to reach the server, and may have to undo the cluster settings
     * that are invalid. A server's name, addresses and directories are never among them.
     *
     * @throws ConfigException if the file is invalid by itself too
     */
    public ServerConfig loadForAccess() {
        try {
            return load().config();
        } catch (ConfigException _) {
            return load(ClusterSettings.NONE, file).config();
        }
    }

    /** Reads the configuration with other cluster settings, whose files are below a directory. */
    public Loaded load(ClusterSettings cluster, Path directory) {
        return load(Settings.load(file, overrides), cluster, directory);
    }

    private Loaded load(Settings settings, ClusterSettings cluster, Path directory) {
        settings.addClusterSettings(cluster.values(directory));
        ServerConfig config = ServerConfig.read(settings);
        SortedMap<String, SettingValue> values = settings.describe();
        values.replaceAll((key, value) ->
                value.source().equals(SettingValue.CLUSTER)
                        ? value.with(cluster.entries().get(key).value(), value.canonical())
                        : value);
        return new Loaded(this, config, cluster, values);
    }
}

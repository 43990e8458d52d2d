package io.trireme.config;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * A server's own copy of the cluster settings, {@code NAME-settings.json} in its pki-dir. With it
 * the server starts without a quorum. Later releases must read it.
 *
 * @param trial the settings of a change that is in progress
 */
public record SettingsCopy(String clusterId, ClusterSettings settings, Optional<Trial> trial) {
    private static final int BYTES_MAX = 8 << 20;

    /**
     * @param live whether the running server has applied them. Otherwise they count only while the
     *     {@link #trialLink} names the change
     */
    public record Trial(String change, ClusterSettings settings, boolean live) {
        public Trial {
            Objects.requireNonNull(change, "change");
            Objects.requireNonNull(settings, "settings");
        }
    }

    public SettingsCopy {
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(settings, "settings");
    }

    public static Path file(Path pkiDir, String server) {
        return pkiDir.resolve(server + "-settings.json");
    }

    /** The directory into which a server unseals the settings' files. */
    public static Path directory(Path pkiDir, String server) {
        return pkiDir.resolve(server + "-settings").toAbsolutePath();
    }

    /** Whether a configured file is that of a cluster setting. */
    public static boolean owns(ServerConfig config, Path file) {
        return file.startsWith(directory(config.pkiDir(), config.name()));
    }

    /**
     * A symbolic link beside the configuration, whose target is the id of a change. Root switches a
     * trial on and off with it, and so writes nothing in a directory of the server's user.
     */
    public static Path trialLink(Path configuration) {
        return configuration.resolveSibling(configuration.getFileName() + ".trial");
    }

    public static Optional<SettingsCopy> find(ServerConfig config) {
        return find(file(config.pkiDir(), config.name()), config.clusterId());
    }

    /** Ignores the copy of another cluster, which a restore on the same machine leaves behind. */
    static Optional<SettingsCopy> find(Path file, String clusterId) {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw damaged(file);
        }
        try (var in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            var copy = JsonMapper.shared().readValue(in.readNBytes(BYTES_MAX), SettingsCopy.class);
            if (copy == null) {
                throw damaged(file);
            }
            return Optional.of(copy).filter(found -> found.clusterId.equals(clusterId));
        } catch (IOException e) {
            throw new ConfigException("cannot read the cluster settings: " + e, e);
        } catch (JacksonException _) {
            throw damaged(file);
        }
    }

    private static ConfigException damaged(Path file) {
        return new ConfigException(
                file
                        + " is damaged; replace it with another server's, or delete it, and the server takes the cluster settings from its store");
    }

    /** The settings with which the server of a configuration file starts. */
    ClusterSettings forStart(Path configuration) {
        return trial.filter(one -> one.live() || isSwitchedOn(one, trialLink(configuration)))
                .map(Trial::settings)
                .orElse(settings);
    }

    private static boolean isSwitchedOn(Trial trial, Path link) {
        try {
            return Files.isSymbolicLink(link)
                    && Files.readSymbolicLink(link).toString().equals(trial.change());
        } catch (IOException e) {
            throw new ConfigException("cannot read " + link + ": " + e, e);
        }
    }

    public byte[] encode() {
        return JsonMapper.shared().writeValueAsBytes(this);
    }
}

package io.trireme.config.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ArchiveUrl;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.Values;
import io.trireme.config.pki.DurableFile;
import io.trireme.config.pki.PrivateFolder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys of a server.yaml that name files, with those files. A restore writes them below the
 * pki-dir, and servers that join the restored cluster receive them from there.
 *
 * @param unreadable the reason for each key whose files could not be read
 */
public record ConfiguredFiles(
        SortedMap<String, Setting> settings, SortedMap<String, String> unreadable) {
    public static final ConfiguredFiles NONE =
            new ConfiguredFiles(Collections.emptySortedMap(), Collections.emptySortedMap());

    /** A key's value on the old server, and the files that it named. */
    public record Setting(String value, SettingFiles files) {}

    public static ConfiguredFiles read(ServerConfig config) {
        var values = new TreeMap<>(config.backups().fileSettings());
        findArchiveUrl(config).ifPresent(url -> values.put(ClusterSettings.ARCHIVE_URL, url));
        var settings = new TreeMap<String, Setting>();
        var unreadable = new TreeMap<String, String>();
        values.forEach((key, value) -> {
            try {
                var files = SettingFiles.read(key, value);
                if (!files.texts().isEmpty()) {
                    settings.put(key, new Setting(value, files));
                }
            } catch (ConfigException e) {
                unreadable.put(key, e.getMessage());
            }
        });
        return new ConfiguredFiles(settings, unreadable);
    }

    /** The files that a restore wrote, as far as the server still uses them. */
    public static ConfiguredFiles readRestored(ServerConfig config) {
        var settings = new TreeMap<>(read(config).settings);
        settings.entrySet()
                .removeIf(one ->
                        paths(one.getKey(), one.getValue().value())
                                .noneMatch(file -> isRestored(config, file)));
        return new ConfiguredFiles(settings, new TreeMap<>());
    }

    public static boolean isRestored(ServerConfig config, Path file) {
        return file.startsWith(directory(config.pkiDir()));
    }

    /** The files that a configuration names directly. */
    public static List<Path> paths(ServerConfig config) {
        return Stream.concat(
                        config.backups().fileSettings().entrySet().stream()
                                .flatMap(one -> paths(one.getKey(), one.getValue())),
                        findArchiveUrl(config).stream()
                                .flatMap(url -> paths(ClusterSettings.ARCHIVE_URL, url)))
                .toList();
    }

    private static Stream<Path> paths(String key, String value) {
        if (ConfigKeys.namesFile(key)) {
            return Stream.of(Values.path(value.strip()));
        }
        return ArchiveUrl.ofSetting(value) instanceof ArchiveUrl.S3 bucket
                ? ClusterSettings.ARCHIVE_FILES.stream()
                        .flatMap(option -> bucket.findOption(option).stream())
                        .map(Values::path)
                : Stream.empty();
    }

    private static Optional<String> findArchiveUrl(ServerConfig config) {
        return Optional.ofNullable(
                config.backups().clusterSettings().get(ClusterSettings.ARCHIVE_URL));
    }

    public Optional<String> findText(String key) {
        return Optional.ofNullable(settings.get(key)).map(one -> one.files().texts().get(key));
    }

    public ConfiguredFiles without(Set<String> keys) {
        var kept = new TreeMap<>(settings);
        kept.keySet().removeAll(keys);
        return new ConfiguredFiles(kept, unreadable);
    }

    /**
     * The values for a server after {@link #write}. Bucket credentials that are in their old place
     * on this machine stay in use, because they may be newer than the backup.
     */
    public SortedMap<String, String> values(Path pkiDir) {
        var values = new TreeMap<String, String>();
        settings.forEach((key, one) -> {
            if (ConfigKeys.namesFile(key)) {
                values.put(key, directory(pkiDir).resolve(key).toString());
            } else if (key.equals(ClusterSettings.ARCHIVE_URL)) {
                values.put(
                        key,
                        paths(key, one.value()).allMatch(Files::isReadable)
                                ? one.value()
                                : ClusterSettings.archiveUrl(one.value(), directory(pkiDir)));
            }
        });
        return values;
    }

    public void write(Path pkiDir) throws IOException {
        Path directory = directory(pkiDir);
        for (var setting : settings.entrySet()) {
            SettingFiles files = setting.getValue().files();
            files.requireNamesOf(setting.getKey());
            PrivateFolder.make(directory);
            DurableFile.copyOwner(pkiDir, directory);
            for (String name : files.texts().keySet()) {
                DurableFile.write(
                        directory.resolve(name),
                        files.textIn(name, directory).getBytes(UTF_8),
                        true);
            }
        }
    }

    private static Path directory(Path pkiDir) {
        return pkiDir.toAbsolutePath().resolve("restored-files");
    }
}

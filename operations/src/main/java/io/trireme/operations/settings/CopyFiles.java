package io.trireme.operations.settings;

import io.trireme.common.io.Durable;
import io.trireme.config.ClusterSettings;
import io.trireme.config.ConfigKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.SettingsCopy;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.stored.FileSeal;
import io.trireme.config.stored.SettingFiles;
import io.trireme.config.stored.SettingsStore;
import io.trireme.store.Consistency;
import io.trireme.store.Store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Writes a server's {@link SettingsCopy}, and the unsealed files that its readers need. */
public record CopyFiles(ServerConfig config) {
    private static final FileAttribute<?> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** Gives a joining server its copy, before its user gets the pki-dir. */
    public static void seed(ServerConfig config, ClusterSettings settings) throws IOException {
        var copy = new SettingsCopy(config.clusterId(), settings, Optional.empty());
        if (SettingsCopy.find(config).isEmpty()) {
            Durable.write(
                    SettingsCopy.file(config.pkiDir(), config.name()), copy.encode(), PRIVATE);
        }
    }

    /** Gives a server that is not running the settings of its store, with their files. */
    public void takeFrom(Store store) throws IOException {
        Optional<SettingsStore.Version> found =
                new SettingsStore(store).find(Consistency.LINEARIZABLE);
        if (found.isPresent()) {
            write(
                    new SettingsCopy(
                            config.clusterId(), found.get().stored().settings(), Optional.empty()),
                    ClusterSettings.NONE);
        }
    }

    Path directory() {
        return SettingsCopy.directory(config.pkiDir(), config.name());
    }

    /** Writes the files that are missing. */
    public void unseal(ClusterSettings settings) throws IOException {
        unseal(settings, directory());
    }

    /** A change's files never change, so a running server is not disturbed. */
    void unseal(ClusterSettings settings, Path directory) throws IOException {
        for (var setting : settings.entries().entrySet()) {
            String key = setting.getKey();
            Path own = directory.resolve(setting.getValue().change());
            if (!ConfigKeys.isSettable(key)
                    || setting.getValue().files().isEmpty()
                    || Files.exists(own.resolve(key + ".complete"))) {
                continue;
            }
            SettingFiles files = new FileSeal(config.pkiDir()).unseal(key, setting.getValue());
            files.requireNamesOf(key);
            PrivateFolder.make(own);
            for (String name : files.texts().keySet()) {
                Durable.write(own.resolve(name), files.textIn(name, own), PRIVATE);
            }
            Durable.write(own.resolve(key + ".complete"), "", PRIVATE);
        }
    }

    /**
     * Replaces the copy, and deletes the files that are no longer needed.
     *
     * @param running the settings whose files the running server may still read
     */
    void write(SettingsCopy copy, ClusterSettings running) throws IOException {
        var needed = new TreeSet<Path>();
        addFiles(running, needed);
        unseal(copy.settings());
        addFiles(copy.settings(), needed);
        if (copy.trial().isPresent()) {
            unseal(copy.trial().get().settings());
            addFiles(copy.trial().get().settings(), needed);
        }
        Durable.write(SettingsCopy.file(config.pkiDir(), config.name()), copy.encode(), PRIVATE);
        if (Files.isDirectory(directory())) {
            deleteOthers(needed);
        }
    }

    private void addFiles(ClusterSettings settings, Set<Path> needed) {
        settings.entries()
                .forEach((key, entry) ->
                        needed.add(directory().resolve(entry.change()).resolve(key)));
    }

    private void deleteOthers(Set<Path> needed) throws IOException {
        try (var changes = Files.newDirectoryStream(directory(), Files::isDirectory)) {
            for (Path change : changes) {
                boolean empty = true;
                try (var files = Files.newDirectoryStream(change)) {
                    for (Path file : files) {
                        if (needed.contains(
                                change.resolve(file.getFileName().toString().split("\\.", 2)[0]))) {
                            empty = false;
                        } else {
                            Files.delete(file);
                        }
                    }
                }
                if (empty) {
                    Files.delete(change);
                }
            }
        }
    }
}

package io.trireme.deploy.command.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.stored.ConfiguredFiles;
import io.trireme.protection.backup.RestorePoint;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The options that give a restored cluster the keys that its backup needs. */
public final class RestoreKeyOptions {
    public static final String PROVIDER_CONFIG = "--" + EncryptionSettings.PROVIDER_CONFIG;
    static final String ALLOW_MISSING = "--" + EncryptionSettings.ALLOW_MISSING_KEYS;

    @Option(
            names = "--encryption-key",
            paramLabel = "FILE",
            description =
                    "the old cluster's encryption.key; not needed with a recovery key, or while that file is in its old place")
    private Optional<Path> keyFile = Optional.empty();

    @Option(
            names = PROVIDER_CONFIG,
            paramLabel = "FILE",
            description = "the old cluster's EncryptionConfiguration, for a new local cluster")
    private Optional<Path> providerConfig = Optional.empty();

    @Option(
            names = ALLOW_MISSING,
            description =
                    "create a local cluster although a key is lost; its objects can only be deleted")
    private boolean allowMissing;

    /**
     * Adds the encryption keys that a backup needs.
     *
     * @param server the server to restore; empty for a local cluster
     * @throws ConfigException naming a key that is missing
     */
    RestorePoint withKeys(RestorePoint point, Optional<ServerConfig> server) throws IOException {
        var given = new ArrayList<EncryptionKey>();
        if (keyFile.isPresent()) {
            if (Files.notExists(keyFile.get())) {
                throw new ConfigException("there is no file " + keyFile.get());
            }
            given.addAll(EncryptionKey.readAll(keyFile.get()));
        }

        if (server.isPresent()) {
            given.addAll(EncryptionKey.readAll(EncryptionKey.file(server.get().pkiDir())));
        }
        RestorePoint completed = point.withEncryptionKeys(given);
        completed.requireKeys(
                server.map(RestoreKeyOptions::encryption)
                        .orElse(new EncryptionSettings(providerConfig, allowMissing)));
        return completed;
    }

    /** The configuration may already name a file that the restore is going to write. */
    private static EncryptionSettings encryption(ServerConfig server) {
        return new EncryptionSettings(
                server.encryption()
                        .providerConfig()
                        .filter(file -> !ConfiguredFiles.isRestored(server, file)),
                server.encryption().allowMissingKeys());
    }

    /** The settings that these options give the servers of a local cluster. */
    Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        providerConfig.ifPresent(file ->
                settings.put(EncryptionSettings.PROVIDER_CONFIG, file.toAbsolutePath().toString()));
        if (allowMissing) {
            settings.put(EncryptionSettings.ALLOW_MISSING_KEYS, "true");
        }
        return settings;
    }
}

package io.trireme.deploy.encryption;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.EncryptionSettings;
import io.trireme.deploy.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.core.AuthRows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys that a backup needs, as the keyring inside it says.
 *
 * @param encryptionKeys the ids of keys in {@code encryption.key}
 * @param configuredKeys the ids of keys in an EncryptionConfiguration
 * @param keyFiles where the old cluster's servers kept their encryption keys
 */
public record BackupKeys(
        List<String> encryptionKeys, List<String> configuredKeys, List<Path> keyFiles) {
    public static BackupKeys of(Path backup) throws IOException {
        var scan = new Scan();
        var _ = BackupReader.read(backup, scan);
        return new BackupKeys(
                scan.keyring.wrappingKeys(),
                scan.keyring.configuredKeys(),
                scan.keyFiles.stream().distinct().toList());
    }

    /** The copy of a local cluster's keys beside its directory, which outlives that directory. */
    public static Path besideLocalCluster(Path pkiDir) {
        return Path.of(pkiDir.toAbsolutePath().getParent() + "." + EncryptionKey.FILE_NAME);
    }

    public List<String> all() {
        return Stream.concat(encryptionKeys.stream(), configuredKeys.stream()).toList();
    }

    /** The needed keys among those given, and in the old servers' files on this machine. */
    public List<EncryptionKey> select(List<EncryptionKey> given) {
        return Stream.concat(given.stream(), keyFiles.stream().flatMap(BackupKeys::readIfPossible))
                .filter(key -> encryptionKeys.contains(key.id()))
                .distinct()
                .toList();
    }

    /**
     * Requires that a server with these keys and settings could start on the backup.
     *
     * @throws ConfigException naming the first key that is missing
     */
    public void require(List<EncryptionKey> keys, EncryptionSettings settings) throws IOException {
        var present = new ArrayList<>(keys.stream().map(EncryptionKey::id).toList());
        ProviderConfig.read(settings.providerConfig())
                .providers()
                .forEach(provider -> present.add(provider.id()));
        for (String id : all()) {
            if (!present.contains(id) && !settings.allowMissingKeys()) {
                throw new ConfigException(
                        "the backup needs the encryption key %s; %s. If the key is lost, %s restores everything else"
                                .formatted(
                                        id,
                                        encryptionKeys.contains(id)
                                                ? "give --encryption-key an encryption.key that has it, or use the recovery key"
                                                : "set "
                                                        + EncryptionSettings.PROVIDER_CONFIG
                                                        + " to a file that has it",
                                        EncryptionSettings.ALLOW_MISSING_KEYS));
            }
        }
    }

    /** The path is only a hint; a key that is not found is reported as missing. */
    private static Stream<EncryptionKey> readIfPossible(Path file) {
        try {
            return Files.isRegularFile(file)
                    ? EncryptionKey.readAll(file).stream()
                    : Stream.empty();
        } catch (IOException | ConfigException _) {
            return Stream.empty();
        }
    }

    private static final class Scan implements BackupReader.Content {
        private static final Bytes MEMBERS = Bytes.utf8(MemberKeys.PREFIX);

        private final List<Path> keyFiles = new ArrayList<>();
        private Keyring keyring = Keyring.NONE;

        @Override
        public void lease(LeaseId id, long ttlSeconds) {}

        @Override
        public void auth(AuthRows.SavedRow saved) {}

        @Override
        public void key(KeyValue entry) {
            if (entry.key().equals(Keyring.KEY)) {
                keyring = Keyring.decode(entry.value());
            } else if (entry.key().startsWith(MEMBERS)) {
                MemberKeys.decode(entry.value())
                        .map(member -> Path.of(member.keyFile()))
                        .ifPresent(
                                file ->
                                        keyFiles.addAll(
                                                List.of(
                                                        file,
                                                        besideLocalCluster(file.getParent()))));
            }
        }
    }
}

package io.trireme.protection.backup;

import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.stored.SettingsInBackup;
import io.trireme.protection.encryption.KeyringInBackup;
import io.trireme.store.KeyValue;
import io.trireme.store.LeaseId;
import io.trireme.store.backup.BackupReader;
import io.trireme.store.backup.BackupSummary;
import io.trireme.store.core.AuthRows;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The data file of a restore point, verified, and the keys that it needs. */
record BackupData(
        Path file, BackupSummary summary, KeyringInBackup keyring, SettingsInBackup settings) {
    private interface Entries extends BackupReader.Content {
        @Override
        default void lease(LeaseId id, long ttlSeconds) {}

        @Override
        default void auth(AuthRows.SavedRow saved) {}
    }

    static BackupData read(Path file) throws IOException {
        var keyring = new KeyringInBackup();
        var settings = new AtomicReference<>(SettingsInBackup.NONE);
        try {
            BackupSummary summary =
                    BackupReader.read(
                            file,
                            (Entries)
                                    entry -> {
                                        keyring.add(entry);
                                        SettingsInBackup.find(entry).ifPresent(settings::set);
                                    });
            return new BackupData(file, summary, keyring, settings.get());
        } catch (ConfigException | JacksonException | InvalidPathException e) {
            // The checksum comes last, and damage is the likelier cause of an unreadable entry.
            var _ = BackupReader.verify(file);
            throw new ConfigException(file + " cannot be restored: " + e.getMessage(), e);
        }
    }

    List<String> neededKeys() {
        return Stream.of(keyring.encryptionKeys(), settings.keyIds(), keyring.configuredKeys())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** The needed keys among those given, and in the old servers' files on this machine. */
    List<EncryptionKey> select(List<EncryptionKey> given) {
        Stream<EncryptionKey> nearby =
                keyring.keyFiles().stream()
                        .flatMap(old ->
                                Stream.of(old, EncryptionKey.besideLocalCluster(old.getParent())))
                        .flatMap(BackupData::readIfPossible);
        List<String> needed = neededKeys();
        return Stream.concat(given.stream(), nearby)
                .filter(key -> needed.contains(key.id()))
                .distinct()
                .toList();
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

    /** The first needed key that a server would lack, given the text of its own provider file. */
    Optional<String> findMissing(List<EncryptionKey> keys, Optional<String> providerConfig) {
        List<String> ids = keys.stream().map(EncryptionKey::id).toList();
        return Stream.concat(
                        settings.keyIds().stream().filter(id -> !ids.contains(id)),
                        keyring.missing(keys, effective(keys, providerConfig)).stream())
                .findFirst();
    }

    /** Reads the file again, and returns the number of values that it decrypted. */
    long decryptAll(List<EncryptionKey> keys, Optional<String> providerConfig) throws IOException {
        List<String> unreadable = settings.unreadableWith(keys);
        if (!unreadable.isEmpty()) {
            throw new ConfigException(
                    "the backup's keys do not decrypt the file of "
                            + String.join(", ", unreadable));
        }
        Predicate<KeyValue> decrypts = keyring.decrypts(keys, effective(keys, providerConfig));
        var count = new AtomicLong();
        var _ =
                BackupReader.read(
                        file,
                        (Entries)
                                entry -> {
                                    if (KeyringInBackup.isEncrypted(entry)) {
                                        if (!decrypts.test(entry)) {
                                            throw new ConfigException(
                                                    "the backup's keys do not decrypt "
                                                            + entry.key().toUtf8());
                                        }
                                        count.incrementAndGet();
                                    }
                                });
        return count.get();
    }

    /** A cluster setting overrides server.yaml. */
    private Optional<String> effective(List<EncryptionKey> keys, Optional<String> providerConfig) {
        return settings.findText(EncryptionSettings.PROVIDER_CONFIG, keys).or(() -> providerConfig);
    }
}

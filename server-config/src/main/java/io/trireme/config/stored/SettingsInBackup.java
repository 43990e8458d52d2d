package io.trireme.config.stored;

import io.trireme.config.ClusterSettings;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The cluster settings inside a backup's data. */
public record SettingsInBackup(ClusterSettings settings) {
    public static final SettingsInBackup NONE = new SettingsInBackup(ClusterSettings.NONE);

    /** Empty for every other entry of the store. */
    public static Optional<SettingsInBackup> find(KeyValue entry) {
        return entry.key().equals(SettingsStore.CURRENT)
                ? Optional.of(new SettingsInBackup(SettingsStore.decode(entry).stored().settings()))
                : Optional.empty();
    }

    /** Removes settings from their entry, and returns every other entry as it is. */
    public static KeyValue without(Set<String> keys, KeyValue entry) {
        if (!entry.key().equals(SettingsStore.CURRENT)) {
            return entry;
        }
        SettingsStore.Stored stored = SettingsStore.decode(entry).stored();
        var kept = new TreeMap<>(stored.settings().entries());
        kept.keySet().removeAll(keys);
        Bytes value =
                SettingsStore.encode(
                        new SettingsStore.Stored(
                                stored.change(), stored.time(), new ClusterSettings(kept)));
        return new KeyValue(
                entry.key(),
                value,
                entry.created(),
                entry.modified(),
                entry.version(),
                entry.lease());
    }

    /** The ids of the encryption keys that sealed the settings' files. */
    public List<String> keyIds() {
        return settings.entries().values().stream()
                .flatMap(entry -> entry.files().stream())
                .map(ClusterSettings.SealedFiles::keyId)
                .distinct()
                .toList();
    }

    /** The settings whose files these keys do not open. */
    public List<String> unreadableWith(List<EncryptionKey> keys) {
        return settings.entries().entrySet().stream()
                .filter(one -> one.getValue().files().isPresent())
                .map(Map.Entry::getKey)
                .filter(key -> findFiles(key, keys).isEmpty())
                .toList();
    }

    /** The text of the file that a setting names. */
    public Optional<String> findText(String key, List<EncryptionKey> keys) {
        return findFiles(key, keys).map(files -> files.texts().get(key));
    }

    private Optional<SettingFiles> findFiles(String key, List<EncryptionKey> keys) {
        return settings.find(key)
                .flatMap(ClusterSettings.Entry::files)
                .flatMap(files -> FileSeal.find(key, files, keys));
    }
}

package io.trireme.deploy.settings.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.deploy.config.ClusterSettings;
import io.trireme.deploy.config.ClusterSettings.Entry;
import io.trireme.deploy.config.ClusterSettings.SealedFiles;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.pki.EncryptionKey;
import io.trireme.deploy.pki.RecoveryKey;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encrypts the files of settings with {@code encryption.key}, which every server and every restore
 * has. The store's encryption of Secrets would not do: its configuration is one of these files.
 */
public record FileSeal(Path pkiDir) {
    private static final String PURPOSE = "trireme-settings 1";

    /** Empty if there are no files. */
    public Optional<SealedFiles> seal(String key, SettingFiles files) throws IOException {
        if (files.texts().isEmpty()) {
            return Optional.empty();
        }
        List<EncryptionKey> keys = keys();
        if (keys.isEmpty()) {
            throw new ConfigException(
                    "the file of %s is stored encrypted, and the servers have no %s; run `trireme secrets rotate` first"
                            .formatted(key, EncryptionKey.FILE_NAME));
        }
        byte[] sealed =
                RecoveryKey.derive(keys.getLast(), PURPOSE)
                        .seal(key.getBytes(UTF_8), JsonMapper.shared().writeValueAsBytes(files));
        return Optional.of(
                new SealedFiles(keys.getLast().id(), Base64.getEncoder().encodeToString(sealed)));
    }

    /**
     * @throws ConfigException if this server lacks the encryption key
     */
    public SettingFiles unseal(String key, Entry entry) throws IOException {
        if (entry.files().isEmpty()) {
            return new SettingFiles(new TreeMap<>());
        }
        return find(key, entry.files().get())
                .orElseThrow(
                        () ->
                                new ConfigException(
                                        "the file of %s needs the encryption key %s, which %s lacks; put it back, or set or unset %s"
                                                .formatted(
                                                        key,
                                                        entry.files().get().keyId(),
                                                        EncryptionKey.file(pkiDir),
                                                        key)));
    }

    public Optional<SettingFiles> find(String key, SealedFiles sealed) throws IOException {
        return find(key, sealed, keys());
    }

    public static Optional<SettingFiles> find(
            String key, SealedFiles sealed, List<EncryptionKey> keys) {
        return keys.stream()
                .filter(one -> one.id().equals(sealed.keyId()))
                .findFirst()
                .flatMap(
                        one ->
                                RecoveryKey.derive(one, PURPOSE)
                                        .unseal(
                                                key.getBytes(UTF_8),
                                                Base64.getDecoder().decode(sealed.base64())))
                .map(json -> JsonMapper.shared().readValue(json, SettingFiles.class));
    }

    /** Seals with the newest key what an older one has sealed, so that one can be removed. */
    public ClusterSettings reseal(ClusterSettings settings) throws IOException {
        var entries = new TreeMap<>(settings.entries());
        for (var one : settings.entries().entrySet()) {
            Entry entry = one.getValue();
            if (entry.files().isPresent() && isOlderKey(entry.files().get().keyId())) {
                var files = seal(one.getKey(), unseal(one.getKey(), entry));
                entries.put(one.getKey(), new Entry(entry.change(), entry.value(), files));
            }
        }
        return new ClusterSettings(entries);
    }

    private boolean isOlderKey(String id) throws IOException {
        List<String> ids = keys().stream().map(EncryptionKey::id).toList();
        return ids.contains(id) && !ids.getLast().equals(id);
    }

    private List<EncryptionKey> keys() throws IOException {
        return EncryptionKey.readAll(EncryptionKey.file(pkiDir));
    }
}

package io.trireme.config.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ClusterSettings;
import io.trireme.config.ClusterSettings.Entry;
import io.trireme.config.ClusterSettings.SealedFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.pki.RecoveryKey;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Encrypts the files of settings with {@code encryption.key}, which every server and every restore
 * has. The store's encryption of Secrets would not do: its configuration is one of these files.
 */
public record FileSeal(Path pkiDir) {
    private static final String PURPOSE = "trireme-settings 1";

    /**
     * Empty if there are no files. If no key is known to be shared, this takes the newest: every
     * server checks a change before it is committed.
     *
     * @param isShared whether all servers have the key with an id
     */
    public Optional<SealedFiles> seal(String key, SettingFiles files, Predicate<String> isShared)
            throws IOException {
        if (files.texts().isEmpty()) {
            return Optional.empty();
        }
        List<EncryptionKey> keys = keys();
        if (keys.isEmpty()) {
            throw new ConfigException(
                    "the file of %s is stored encrypted, and the servers have no %s; run `trireme secrets rotate` first"
                            .formatted(key, EncryptionKey.FILE_NAME));
        }
        return Optional.of(seal(key, files, findNewest(keys, isShared).orElse(keys.getLast())));
    }

    private static SealedFiles seal(String key, SettingFiles files, EncryptionKey with) {
        byte[] sealed =
                RecoveryKey.derive(with, PURPOSE)
                        .seal(key.getBytes(UTF_8), JsonMapper.shared().writeValueAsBytes(files));
        return new SealedFiles(with.id(), Base64.getEncoder().encodeToString(sealed));
    }

    /**
     * @throws ConfigException if this server lacks the encryption key
     */
    public SettingFiles unseal(String key, Entry entry) throws IOException {
        if (entry.files().isEmpty()) {
            return new SettingFiles(new TreeMap<>());
        }
        return find(key, entry.files().get())
                .orElseThrow(() ->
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
                .flatMap(one ->
                        RecoveryKey.derive(one, PURPOSE)
                                .unseal(
                                        key.getBytes(UTF_8),
                                        Base64.getDecoder().decode(sealed.base64())))
                .map(json -> JsonMapper.shared().readValue(json, SettingFiles.class));
    }

    /**
     * Seals with the newest shared key what an older one has sealed, so that one can be removed. An
     * interrupted rotation leaves a key on some servers only, and their loss must not cost a file.
     *
     * @param isShared whether all servers have the key with an id
     */
    public ClusterSettings reseal(ClusterSettings settings, Predicate<String> isShared)
            throws IOException {
        var entries = new TreeMap<>(settings.entries());
        for (var one : settings.entries().entrySet()) {
            Entry entry = one.getValue();
            if (entry.files().isEmpty()) {
                continue;
            }
            Optional<EncryptionKey> next =
                    findNewest(keysAfter(entry.files().get().keyId()), isShared);
            if (next.isPresent()) {
                var files = seal(one.getKey(), unseal(one.getKey(), entry), next.get());
                entries.put(
                        one.getKey(), new Entry(entry.change(), entry.value(), Optional.of(files)));
            }
        }
        return new ClusterSettings(entries);
    }

    private List<EncryptionKey> keysAfter(String id) throws IOException {
        return keys().stream().dropWhile(one -> !one.id().equals(id)).skip(1).toList();
    }

    private static Optional<EncryptionKey> findNewest(
            List<EncryptionKey> keys, Predicate<String> isShared) {
        return keys.reversed().stream().filter(one -> isShared.test(one.id())).findFirst();
    }

    private List<EncryptionKey> keys() throws IOException {
        return EncryptionKey.readAll(EncryptionKey.file(pkiDir));
    }
}

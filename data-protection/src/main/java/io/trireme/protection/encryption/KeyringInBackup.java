package io.trireme.protection.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.EncryptionSettings;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The state of encryption inside a backup's data, collected while that is read. */
public final class KeyringInBackup {
    private static final Bytes MEMBERS = Bytes.utf8(MemberKeys.PREFIX);

    private final Set<Path> keyFiles = new LinkedHashSet<>();
    private Keyring keyring = Keyring.NONE;

    /** Takes each entry of the backup. */
    public void add(KeyValue entry) {
        if (entry.key().equals(Keyring.KEY)) {
            keyring = Keyring.decode(entry.value());
        } else if (entry.key().startsWith(MEMBERS)) {
            MemberKeys.decode(entry.value())
                    .ifPresent(member -> keyFiles.add(Path.of(member.keyFile())));
        }
    }

    /** The ids of the needed keys of {@code encryption.key}. */
    public List<String> encryptionKeys() {
        return keyring.wrappingKeys();
    }

    /** The ids of the needed keys of an EncryptionConfiguration. */
    public List<String> configuredKeys() {
        return keyring.configuredKeys();
    }

    /** The files in which the old cluster's servers kept their encryption keys. */
    public List<Path> keyFiles() {
        return List.copyOf(keyFiles);
    }

    public static boolean isEncrypted(KeyValue entry) {
        return Decryption.isEncrypted(entry);
    }

    /**
     * The ids of the needed keys that a server would lack.
     *
     * @param providerConfig the text of its EncryptionConfiguration
     */
    public List<String> missing(List<EncryptionKey> keys, Optional<String> providerConfig) {
        return codec(keys, providerConfig).missing();
    }

    /** A test of whether such a server can decrypt an entry. */
    public Predicate<KeyValue> decrypts(List<EncryptionKey> keys, Optional<String> providerConfig) {
        Codec codec = codec(keys, providerConfig);
        return entry -> codec.decrypt(entry.key(), entry.value()).isPresent();
    }

    private Codec codec(List<EncryptionKey> keys, Optional<String> providerConfig) {
        return new Codec(
                        providerConfig
                                .map(text ->
                                        ProviderConfig.parse(
                                                text.getBytes(UTF_8),
                                                EncryptionSettings.PROVIDER_CONFIG))
                                .orElse(ProviderConfig.NONE))
                .with(keyring, Revision.INITIAL, keys);
    }
}

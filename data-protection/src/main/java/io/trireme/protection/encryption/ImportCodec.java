package io.trireme.protection.encryption;

import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.Revision;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The two sides of an import: it decrypts kube-apiserver's values, and encrypts the new ones. */
public final class ImportCodec {
    private final List<Provider> old;
    private final Codec codec;

    /**
     * @param providerConfig kube-apiserver's EncryptionConfiguration
     * @param key the new cluster's
     */
    public ImportCodec(Optional<Path> providerConfig, EncryptionKey key) throws IOException {
        old = ProviderConfig.read(providerConfig).providers();
        Keyring keyring =
                Keyring.NONE
                        .next(0, Optional.of(Keyring.DataKey.generate(key)), List.of())
                        .in(Keyring.Phase.CLEAN, List.of());
        codec = new Codec(ProviderConfig.NONE).with(keyring, Revision.INITIAL, List.of(key));
    }

    public static boolean isEncrypted(Bytes value) {
        return Provider.isEncrypted(value);
    }

    /**
     * The plaintexts that the old keys give. AES-CBC cannot detect a wrong key, so the caller must
     * find the one that is an object.
     */
    public List<Bytes> decrypt(Bytes etcdKey, Bytes stored) {
        return old.stream().flatMap(key -> key.decrypt(etcdKey, stored).stream()).toList();
    }

    /** The value as the new cluster stores it, which encrypts Secrets only. */
    public Bytes encrypt(Bytes storageKey, Bytes plain) {
        return codec.encrypt(storageKey, plain);
    }

    /** The store's entry that lets the new cluster decrypt, as of the imported revision. */
    public KeyValue keyring(Revision revision) {
        Keyring used = codec.keyring();
        var keyring =
                Keyring.NONE
                        .next(revision.value(), used.dataKeys().stream().findFirst(), List.of())
                        .in(used.phase(), List.of());
        return new KeyValue(Keyring.KEY, keyring.encode(), revision, revision, 1);
    }
}

package io.trireme.protection.encryption;

import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;

import java.util.Optional;

/** The decryption of old values, with the present keyring and those it is shown. One thread. */
public final class PastKeys {
    /** The key of the keyring in the store. */
    public static final Bytes KEYRING = Keyring.KEY;

    /** The prefix of the keyring and of the records that change when a server gets a key. */
    public static final Bytes PREFIX = Bytes.utf8("/trireme/encryption/");

    private final ServerKeys keys;
    private final Placeholders placeholders;
    private Codec codec;

    PastKeys(ServerKeys keys, Placeholders placeholders) {
        this.keys = keys;
        this.placeholders = placeholders;
        this.codec = keys.codec();
    }

    /** Adds the data keys of an earlier keyring. */
    public void add(KeyValue keyring) {
        codec = codec.with(Keyring.decode(keyring.value()), keyring.modified(), keys.keys());
    }

    /** The plaintext of a value, encrypted or not; empty if no known key decrypts it. */
    public Optional<Bytes> findPlain(KeyValue entry) {
        return Decryption.isEncrypted(entry)
                ? codec.decrypt(entry.key(), entry.value())
                : Optional.of(entry.value());
    }

    /** The object that the API shows for a value that cannot be decrypted. */
    public Bytes placeholder(KeyValue entry) {
        return placeholders.of(entry);
    }
}

package io.trireme.protection.encryption;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatusException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.Revision;
import io.trireme.store.StoreException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One version of the keyring, with this server's keys for it. Immutable. */
final class Codec {
    private final Keyring keyring;
    private final Revision revision;
    private final ProviderConfig config;

    /** By id. Retired keys stay, for the watch events that are still on their way. */
    private final Map<String, Provider> providers;

    private final List<Writer> writers = new ArrayList<>();
    private final List<Bytes> protectedPrefixes;
    private final List<String> missing = new ArrayList<>();

    /**
     * @param provider an id, which this server may have no key for
     */
    private record Writer(Bytes prefix, String provider) {}

    /** The codec of a store without a keyring. */
    Codec(ProviderConfig config) {
        this(Keyring.NONE, Revision.ZERO, config, config.providers(), List.of());
    }

    private Codec(
            Keyring keyring,
            Revision revision,
            ProviderConfig config,
            List<Provider> known,
            List<EncryptionKey> keys) {
        this.keyring = keyring;
        this.revision = revision;
        this.config = config;
        this.providers = new LinkedHashMap<>();
        known.forEach(provider -> providers.put(provider.id(), provider));
        keyring.rules().forEach(rule -> writers.add(new Writer(rule.prefix(), rule.provider())));
        for (var dataKey : keyring.dataKeys()) {
            Optional<Provider> provider = dataKey.unwrap(keys);
            provider.ifPresentOrElse(
                    found -> providers.put(found.id(), found),
                    () -> missing.add(dataKey.wrappedBy()));
            writers.add(
                    new Writer(
                            Rule.SECRETS, provider.map(Provider::id).orElse(dataKey.wrappedBy())));
        }
        keyring.configuredKeys().stream()
                .filter(id -> !providers.containsKey(id))
                .forEach(missing::add);
        this.protectedPrefixes =
                Stream.concat(
                                Stream.of(Rule.SECRETS, Rule.LIKE_SECRETS),
                                Stream.concat(keyring.rules().stream(), config.rules().stream())
                                        .map(Rule::prefix))
                        .distinct()
                        .toList();
    }

    Codec with(Keyring next, Revision nextRevision, List<EncryptionKey> keys) {
        return new Codec(next, nextRevision, config, List.copyOf(providers.values()), keys);
    }

    Keyring keyring() {
        return keyring;
    }

    /** The revision that wrote the keyring; zero if there is none. */
    Revision revision() {
        return revision;
    }

    /** The ids of the keys that the keyring needs and this server lacks. */
    List<String> missing() {
        return missing.stream().distinct().toList();
    }

    /** Whether this keyring, or a later one, may encrypt a storage key. */
    boolean protects(Bytes key) {
        for (int i = 0; i < protectedPrefixes.size(); i++) {
            if (key.startsWith(protectedPrefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * The provider that writes a storage key; empty for plaintext.
     *
     * @throws StoreException.Unavailable if this server lacks its key
     */
    Optional<Provider> findWriter(Bytes key) {
        Bytes ruled = key.startsWith(Rule.LIKE_SECRETS) ? Rule.SECRETS : key;
        for (Writer writer : writers) {
            if (ruled.startsWith(writer.prefix())) {
                Provider provider = providers.get(writer.provider());
                if (provider == null && !writer.provider().equals(Rule.IDENTITY)) {
                    throw new StoreException.Unavailable(
                            "this server lacks the encryption key %s; restore it, or run `trireme secrets rotate --new-key`"
                                    .formatted(writer.provider()));
                }
                return Optional.ofNullable(provider);
            }
        }
        return Optional.empty();
    }

    Bytes encrypt(Bytes key, Bytes plain) {
        return findWriter(key).map(provider -> provider.encrypt(key, plain)).orElse(plain);
    }

    /** The plaintext of a stored value, encrypted or not; empty if no key decrypts it. */
    Optional<Bytes> decrypt(Bytes key, Bytes stored) {
        if (!Provider.isEncrypted(stored)) {
            return Optional.of(stored);
        }
        for (Provider provider : providers.values()) {
            var plain = decrypt(provider, key, stored);
            if (plain.isPresent()) {
                return plain;
            }
        }
        return Optional.empty();
    }

    private static Optional<Bytes> decrypt(Provider provider, Bytes key, Bytes stored) {
        return provider.decrypt(key, stored)
                .filter(plain -> provider.isAuthenticated() || isObject(plain));
    }

    /** AES-CBC turns a wrong key or a damaged value into random bytes instead of an error. */
    private static boolean isObject(Bytes plain) {
        if (!Bytes.utf8(plain.toUtf8()).equals(plain)) {
            return false;
        }
        try {
            return Json.parse(plain.array()).isObject();
        } catch (ApiStatusException _) {
            return false;
        }
    }

    /** Whether a stored value is what {@link #encrypt} would write. */
    boolean isCurrent(Bytes key, Bytes stored) {
        return findWriter(key)
                .map(writer -> decrypt(writer, key, stored).isPresent())
                .orElseGet(() -> !Provider.isEncrypted(stored));
    }
}

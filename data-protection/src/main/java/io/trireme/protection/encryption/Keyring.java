package io.trireme.protection.encryption;

import io.trireme.config.ConfigException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.store.Bytes;
import io.trireme.store.Compare;
import io.trireme.store.Operation;
import io.trireme.store.Revision;
import io.trireme.store.Transaction;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The replicated state of encryption, stored as JSON. Each migration or rotation is a generation,
 * and passes through the phases in order.
 *
 * @param since the revision at which this generation began
 * @param dataKeys the first one writes Secrets, unless a rule covers them
 * @param rules of the EncryptionConfiguration that all members had when this generation began
 * @param configuredKeys the ids of that file's keys that stored values may need
 * @param undecryptable the first storage keys that the rewrite could not decrypt
 */
record Keyring(
        int format,
        long generation,
        Phase phase,
        long since,
        List<DataKey> dataKeys,
        List<Rule> rules,
        List<String> configuredKeys,
        List<String> undecryptable) {
    static final Bytes KEY = Bytes.utf8("/trireme/encryption/keyring");

    private static final int FORMAT = 1;

    enum Phase {
        /** The leader rewrites every value that another provider wrote. */
        REWRITING,
        /** The leader compacts the history, which still needs the old keys. */
        COMPACTING,
        /** The old keys are retired, and each member erases its files once. */
        ERASING,
        /** Encryption began before anything was written, so there is nothing to erase. */
        CLEAN
    }

    /**
     * @param wrappedBy the id of an {@link EncryptionKey}
     * @param wrapped in base64
     */
    record DataKey(String name, String wrappedBy, String wrapped) {
        static DataKey generate(EncryptionKey wrapping) {
            var secret = EncryptionKey.generate();
            String name = "trireme-" + secret.id();
            Bytes wrapped =
                    wrapper(wrapping).encrypt(Bytes.utf8(name), Bytes.wrap(secret.secret()));
            return new DataKey(
                    name, wrapping.id(), Base64.getEncoder().encodeToString(wrapped.array()));
        }

        /** Empty if none of the keys unwraps this one. */
        Optional<Provider> unwrap(List<EncryptionKey> keys) {
            Bytes stored = Bytes.wrap(Base64.getDecoder().decode(wrapped));
            return keys.stream()
                    .filter(key -> key.id().equals(wrappedBy))
                    .findFirst()
                    .flatMap(key -> wrapper(key).decrypt(Bytes.utf8(name), stored))
                    .map(secret -> new Provider(Provider.Algorithm.aesgcm, name, secret.array()));
        }

        private static Provider wrapper(EncryptionKey key) {
            return new Provider(Provider.Algorithm.aesgcm, key.id(), key.secret());
        }
    }

    /** The state of a store that has never been encrypted; it is not stored. */
    static final Keyring NONE =
            new Keyring(FORMAT, 0, Phase.CLEAN, 0, List.of(), List.of(), List.of(), List.of());

    Keyring {
        dataKeys = List.copyOf(dataKeys);
        rules = List.copyOf(rules);
        configuredKeys = List.copyOf(configuredKeys);
        undecryptable = List.copyOf(undecryptable);
    }

    static Keyring decode(Bytes value) {
        String problem = KEY.toUtf8() + " in the store is damaged or of a newer format";
        Keyring keyring;
        try {
            keyring = JsonMapper.shared().readValue(value.array(), Keyring.class);
        } catch (JacksonException e) {
            throw new ConfigException(problem + ": " + e.getOriginalMessage());
        }
        if (keyring == null || keyring.format != FORMAT) {
            throw new ConfigException(problem);
        }
        return keyring;
    }

    Bytes encode() {
        return Bytes.wrap(JsonMapper.shared().writeValueAsBytes(this));
    }

    /** The transaction that stores this keyring, if the stored one is still of a revision. */
    Transaction replacing(Revision seen) {
        return new Transaction(
                List.of(new Compare.ModRevision(KEY, seen)),
                List.of(new Operation.Put(KEY, encode())),
                List.of());
    }

    boolean exists() {
        return generation > 0;
    }

    /** The ids of the encryption keys that this keyring needs, the current one first. */
    List<String> wrappingKeys() {
        return dataKeys.stream().map(DataKey::wrappedBy).distinct().toList();
    }

    static Optional<Rule> findSecretsRule(List<Rule> rules) {
        return rules.stream().filter(rule -> Rule.SECRETS.startsWith(rule.prefix())).findFirst();
    }

    /** Begins the next generation, which keeps all earlier keys for reading. */
    Keyring next(long revision, Optional<DataKey> key, List<Rule> newRules) {
        return new Keyring(
                FORMAT,
                generation + 1,
                Phase.REWRITING,
                revision,
                Stream.concat(key.stream(), dataKeys.stream()).toList(),
                newRules,
                Stream.concat(keysOf(newRules), configuredKeys.stream()).distinct().toList(),
                List.of());
    }

    Keyring in(Phase next, List<String> skipped) {
        return new Keyring(
                FORMAT, generation, next, since, dataKeys, rules, configuredKeys, skipped);
    }

    /** Drops the old keys, unless a value that was not rewritten may need one. */
    Keyring retired() {
        if (!undecryptable.isEmpty()) {
            return in(Phase.ERASING, undecryptable);
        }
        return new Keyring(
                FORMAT,
                generation,
                Phase.ERASING,
                since,
                dataKeys.stream().limit(findSecretsRule(rules).isPresent() ? 0 : 1).toList(),
                rules,
                keysOf(rules).distinct().toList(),
                undecryptable);
    }

    private static Stream<String> keysOf(List<Rule> rules) {
        return rules.stream().map(Rule::provider).filter(id -> !id.equals(Rule.IDENTITY));
    }
}

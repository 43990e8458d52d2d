package io.trireme.protection.encryption;

import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.protection.encryption.Keyring.DataKey;
import io.trireme.protection.encryption.Keyring.Phase;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreStatus;
import io.trireme.store.Transaction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.List;
import java.util.Optional;

/**
 * One server's part in migrations and rotations. Each step reads the replicated state and can be
 * repeated, by this server or another, so a crash anywhere loses only time.
 */
final class Rotation {
    private static final Logger log = LoggerFactory.getLogger(Rotation.class);

    /**
     * AES-GCM allows 2^32 random nonces per key (NIST SP 800-38D, 8.3). A write takes a revision;
     * the margin is for writes that lose a conflict.
     */
    static final long REVISIONS_PER_KEY = 1L << 30;

    private static final int ATTEMPTS_MAX = 8;
    private static final int ERASE_PAUSE_STEPS_LOGGED = 7;
    private static final int ERASE_PAUSE_STEPS_MAX = 60;

    private final String name;
    private final String clusterId;
    private final Store store;
    private final ServerKeys keys;

    /** The keyring's revision at an earlier step. */
    private Revision seen = Revision.ZERO;

    private int erasePauseSteps;
    private int pausedSteps;

    /** The last generation that this process has erased. */
    private volatile long erased;

    /** Whether a record with this member's name is known to describe this data directory. */
    private volatile boolean ownsRecord;

    /**
     * @param store the store without decryption
     */
    Rotation(String name, String clusterId, Store store, ServerKeys keys) {
        this.name = name;
        this.clusterId = clusterId;
        this.store = store;
        this.keys = keys;
        this.ownsRecord = !keys.startedEmpty();
    }

    /** Does the next thing that is due; returns whether there was one. */
    boolean step() throws InterruptedException {
        boolean known = keys.codec().keyring().exists();
        Codec codec = keys.refresh(known ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE);
        CommonKeys agreement = agreement(Consistency.SERIALIZABLE);
        if (publish(agreement)) {
            return true;
        }
        Keyring keyring = codec.keyring();
        boolean compacts = keyring.phase() == Phase.COMPACTING || keyring.phase() == Phase.ERASING;
        if (compacts && !codec.revision().equals(seen)) {
            // One pause of the loop lets the watch caches pass the revision, so that none relists.
            seen = codec.revision();
            return false;
        }
        if (keyring.phase() == Phase.ERASING && erased(agreement) < keyring.generation()) {
            return erase(codec);
        }
        return store.status().role() == StoreStatus.Role.LEADER && lead(codec, agreement);
    }

    /**
     * An attempt may rewrite the whole state, so each failure doubles the pause before the next.
     */
    private boolean erase(Codec codec) {
        if (pausedSteps++ < erasePauseSteps) {
            return false;
        }
        pausedSteps = 0;
        erasePauseSteps = Math.min(2 * erasePauseSteps + 1, ERASE_PAUSE_STEPS_MAX);
        try {
            store.erase(codec.revision());
        } catch (StoreException e) {
            // An election or a snapshot transfer fails the first attempts.
            log.atLevel(erasePauseSteps < ERASE_PAUSE_STEPS_LOGGED ? Level.DEBUG : Level.WARN)
                    .addKeyValue("reason", e.getMessage())
                    .log("old values are still on disk; will retry");
            return false;
        }
        erasePauseSteps = 0;
        erased = codec.keyring().generation();
        log.atInfo().addKeyValue("generation", erased).log("old values erased from disk");
        return true;
    }

    /** Whether this server has nothing to do, also if it becomes the leader. */
    boolean isSettled() {
        Keyring keyring = keys.codec().keyring();
        CommonKeys agreement = agreement(Consistency.SERIALIZABLE);
        return keyring.exists()
                && agreement.find(name).isPresent()
                && agreement.rules().equals(Optional.of(keyring.rules()))
                && (keyring.phase() == Phase.CLEAN
                        || (keyring.phase() == Phase.ERASING
                                && erased(agreement) >= keyring.generation()));
    }

    CommonKeys agreement(Consistency consistency) {
        return CommonKeys.read(store, clusterId, consistency);
    }

    /** Writes this server's record if it has changed; returns whether it had. */
    boolean publish(CommonKeys agreement) {
        if (!agreement.members().containsKey(name)) {
            return false;
        }
        var own =
                new MemberKeys(
                        clusterId,
                        keys.file().toString(),
                        keys.keys().stream().map(EncryptionKey::id).toList(),
                        keys.rules(),
                        erased(agreement));
        if (agreement.find(name).equals(Optional.of(own))) {
            return false;
        }
        store.commit(Transaction.put(MemberKeys.key(name), own.encode()));
        var _ = store.currentRevision(); // Waits until local reads see it.
        ownsRecord = true;
        return true;
    }

    private long erased(CommonKeys agreement) {
        return Math.max(
                erased, ownsRecord ? agreement.find(name).map(MemberKeys::erased).orElse(0L) : 0);
    }

    private boolean lead(Codec codec, CommonKeys agreement) throws InterruptedException {
        Keyring keyring = codec.keyring();
        Optional<Keyring> due = planAutomatic(keyring, agreement);
        if (due.isPresent()) {
            return replace(codec, due.get());
        }
        return switch (keyring.phase()) {
            case REWRITING -> {
                var rewrite = new Rewrite(store, codec);
                yield replace(
                        codec,
                        keyring.generation() == 1 && rewrite.isFirstWrite()
                                ? keyring.in(Phase.CLEAN, List.of())
                                : keyring.in(Phase.COMPACTING, rewrite.run()));
            }
            case COMPACTING -> {
                var _ = store.compact(codec.revision());
                yield replace(codec, keyring.retired());
            }
            case ERASING, CLEAN -> false;
        };
    }

    /** The first keyring, changed rules, or a data key that has been used for long enough. */
    private Optional<Keyring> planAutomatic(Keyring keyring, CommonKeys agreement) {
        Optional<List<Rule>> rules = agreement.rules();
        boolean changed = rules.isPresent() && !rules.get().equals(keyring.rules());
        boolean unused =
                rules.isPresent()
                        && keyring.dataKeys().isEmpty()
                        && Keyring.findSecretsRule(rules.get()).isEmpty();
        boolean worn =
                !keyring.dataKeys().isEmpty()
                        && store.status().revision().value() - keyring.since() > REVISIONS_PER_KEY;
        if (!changed && !unused && !worn) {
            return Optional.empty();
        }
        Optional<EncryptionKey> key = findKey(keyring, agreement);
        return changed || key.isPresent()
                ? Optional.of(next(keyring, key, agreement))
                : Optional.empty();
    }

    /** The encryption key in use, or else the newest that all members have. */
    private Optional<EncryptionKey> findKey(Keyring keyring, CommonKeys agreement) {
        return keyring.wrappingKeys().stream()
                .findFirst()
                .flatMap(this::findOwn)
                .or(() ->
                        keys.keys().reversed().stream()
                                .filter(key -> agreement.lacking(key.id()).isEmpty())
                                .findFirst());
    }

    private Optional<EncryptionKey> findOwn(String id) {
        return keys.keys().stream().filter(key -> key.id().equals(id)).findFirst();
    }

    private Keyring next(Keyring keyring, Optional<EncryptionKey> key, CommonKeys agreement) {
        List<Rule> rules = agreement.rules().orElse(keyring.rules());
        return keyring.next(
                store.status().revision().value(),
                key.filter(_ -> Keyring.findSecretsRule(rules).isEmpty()).map(DataKey::generate),
                rules);
    }

    /**
     * Begins a generation, and returns its number.
     *
     * @param keyId the encryption key to change to
     * @throws RejectedException if a member's keys do not allow it
     */
    long rotate(Optional<String> keyId) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Codec codec = keys.refresh(Consistency.LINEARIZABLE);
            CommonKeys agreement = agreement(Consistency.LINEARIZABLE);
            Optional<EncryptionKey> key =
                    keyId.isPresent()
                            ? Optional.of(requireEverywhere(keyId.get(), agreement))
                            : findKey(codec.keyring(), agreement);
            Keyring next = next(codec.keyring(), key, agreement);
            if (key.isEmpty() && Keyring.findSecretsRule(next.rules()).isEmpty()) {
                throw new RejectedException(
                        "the servers have no encryption key in common; run `trireme secrets rotate --new-key`");
            }
            if (replace(codec, next)) {
                return next.generation();
            }
        }
        throw new RejectedException("other rotations keep starting; try again");
    }

    private EncryptionKey requireEverywhere(String id, CommonKeys agreement) {
        List<String> lacking = agreement.lacking(id);
        if (!lacking.isEmpty()) {
            throw new RejectedException(
                    "the key %s has not reached %s".formatted(id, String.join(", ", lacking)));
        }
        return findOwn(id).orElseThrow(() -> new RejectedException(name + " lacks the key " + id));
    }

    private boolean replace(Codec current, Keyring next) {
        boolean replaced = store.commit(next.replacing(current.revision())).succeeded();
        var _ = keys.refresh(Consistency.LINEARIZABLE);
        if (replaced) {
            log.atInfo()
                    .addKeyValue("generation", next.generation())
                    .addKeyValue("phase", next.phase())
                    .log("encryption keyring updated");
        }
        return replaced;
    }
}

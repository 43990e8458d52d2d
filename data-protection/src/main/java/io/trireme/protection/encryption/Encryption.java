package io.trireme.protection.encryption;

import io.trireme.common.loop.BackgroundLoop;
import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.feature.Feature;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.config.loop.NextChange;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A server's encryption at rest: the encrypting view of its store, and the loop that rotates. */
public final class Encryption implements Feature {
    /**
     * The prefix of keys that are encrypted and rotated with the Secrets, but that the API does not
     * serve. The rest of such a key has no slash, and its value is a JSON object.
     */
    public static final String LIKE_SECRETS = "/registry/core/secrets:";

    private static final Logger log = LoggerFactory.getLogger(Encryption.class);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration BRIEF = Duration.ofMillis(50);

    /** After a start, so long is a missing keyring expected to appear at any moment. */
    private static final Duration STARTUP = Duration.ofSeconds(10);

    private final Store store;
    private final ServerKeys keys;
    private final Store encrypted;
    private final Rotation rotation;
    private final BackgroundLoop loop =
            FeatureLoops.of(
                    "encryption", "encryption step failed; retrying", IDLE, this::reconcile);

    private volatile long startNanos;
    private volatile String plaintextReason = "";

    /**
     * Reads the keys; starts nothing.
     *
     * @throws io.trireme.config.ConfigException if a key file is wrong, or the member's data needs
     *     a key that is missing
     */
    public Encryption(ServerConfig config, Store store) throws IOException {
        this.store = store;
        this.keys = new ServerKeys(config, store);
        this.encrypted = new EncryptedStore(store, keys);
        this.rotation = new Rotation(config.name(), config.clusterId(), store, keys);
    }

    /** Whether every member has reported that it has a key in its {@code encryption.key}. */
    public static boolean isOnAllServers(Store store, String clusterId, String keyId) {
        return CommonKeys.read(store, clusterId, Consistency.SERIALIZABLE).lacking(keyId).isEmpty();
    }

    /** The store for everything that reads or writes objects. */
    public Store store() {
        return encrypted;
    }

    /** Completes if the cluster turns out to need a key that this server lacks. */
    public CompletableFuture<Throwable> fault() {
        return keys.fault();
    }

    /** Why Secrets are stored in plaintext; empty if they are not, or if that is not known yet. */
    public String plaintextReason() {
        return plaintextReason;
    }

    @Override
    public List<Problem> problems(ServerReports servers) {
        String reason = plaintextReason;
        return reason.isEmpty()
                ? List.of()
                : List.of(
                        Problem.warning(
                                "secrets-unencrypted",
                                "Secrets are not encrypted at rest: " + reason,
                                "trireme secrets status"));
    }

    /**
     * Reads the provider configuration of other settings.
     *
     * @throws ConfigException if it is invalid, or lacks a key that stored objects need
     */
    public void validate(EncryptionSettings settings) throws IOException {
        var lacking =
                new ArrayList<>(keys.refresh(Consistency.LINEARIZABLE).keyring().configuredKeys());
        ProviderConfig.read(settings.providerConfig())
                .providers()
                .forEach(key -> lacking.remove(key.id()));
        if (!lacking.isEmpty() && !settings.allowMissingKeys()) {
            throw new ConfigException(
                    "stored objects need the key %s of %s; keep it behind the new first provider until `trireme secrets status` no longer lists it"
                            .formatted(lacking.getFirst(), EncryptionSettings.PROVIDER_CONFIG));
        }
    }

    /** A new decrypter of values from the store's past. */
    public PastKeys pastKeys() {
        return new PastKeys(keys, new Placeholders(encrypted));
    }

    /** The revision before which Secrets were stored in plaintext, if they just were encrypted. */
    public Revision plaintextEnd() {
        Codec codec = keys.codec();
        Keyring keyring = codec.keyring();
        return keyring.generation() == 1 && keyring.phase() == Keyring.Phase.ERASING
                ? codec.revision()
                : Revision.ZERO;
    }

    public void start() {
        startNanos = System.nanoTime();
        loop.start();
    }

    /** One step of the loop; returns whether there was something to do. */
    boolean step() throws InterruptedException {
        return rotation.step();
    }

    SecretsStatus status(Consistency consistency) {
        return SecretsStatus.of(
                keys.refresh(consistency).keyring(),
                rotation.agreement(Consistency.SERIALIZABLE),
                store.clusterVersion().value(),
                store.status().revision().value());
    }

    long rotate(Optional<String> keyId) {
        return rotation.rotate(keyId);
    }

    void addKey(EncryptionKey key) throws IOException {
        keys.add(key);
        var _ = rotation.publish(rotation.agreement(Consistency.LINEARIZABLE));
    }

    private Duration reconcile() throws InterruptedException {
        boolean starting = System.nanoTime() - startNanos < STARTUP.toNanos();
        try {
            NextChange next = NextChange.under(store, PastKeys.PREFIX);
            boolean busy = step();
            if (!starting || !keys.startedEmpty()) {
                report(status(Consistency.SERIALIZABLE).reason());
            }
            if (busy) {
                return Duration.ZERO;
            }
            if (!starting && plaintextReason.isEmpty() && rotation.isSettled()) {
                return next.await();
            }
        } catch (StoreException.Unavailable e) {
            // The loop's own pause would delay a new cluster's first Secret.
            log.atDebug().setCause(e).log("encryption waits for a quorum");
        }
        return starting && !keys.codec().keyring().exists() ? BRIEF : IDLE;
    }

    private void report(String reason) {
        if (!reason.isEmpty() && !reason.equals(plaintextReason)) {
            log.atWarn().addKeyValue("reason", reason).log("Secrets are not encrypted at rest");
        }
        plaintextReason = reason;
    }

    /** A rewrite of RocksDB's files ends only when the store is closed. */
    @Override
    public void close() {
        loop.close();
    }
}

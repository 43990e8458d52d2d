package io.trireme.deploy.encryption;

import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.EncryptionSettings;
import io.trireme.deploy.config.ServerConfig;
import io.trireme.deploy.pki.EncryptionKey;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A server's encryption at rest: the encrypting view of its store, and the loop that rotates. */
public final class Encryption implements AutoCloseable {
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
    private final Semaphore wakeups = new Semaphore(0);

    /** A platform thread, because RocksDB's compaction blocks in native code. */
    private final Thread thread =
            Thread.ofPlatform().name("encryption").daemon().unstarted(this::run);

    private volatile boolean closed;
    private volatile String plaintextReason = "";
    private String lastFailure = "";

    /**
     * Reads the keys; starts nothing.
     *
     * @throws io.trireme.deploy.config.ConfigException if a key file is wrong, or the member's data
     *     needs a key that is missing
     */
    public Encryption(ServerConfig config, Store store) throws IOException {
        this.store = store;
        this.keys = new ServerKeys(config, store);
        this.encrypted = new EncryptedStore(store, keys);
        this.rotation = new Rotation(config.name(), config.clusterId(), store, keys);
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
        thread.start();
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
        long generation = rotation.rotate(keyId);
        wakeups.release();
        return generation;
    }

    void addKey(EncryptionKey key) throws IOException {
        keys.add(key);
        Agreement agreement = rotation.agreement(Consistency.LINEARIZABLE);
        if (rotation.isAllowed()) {
            var _ = rotation.publish(agreement);
        }
    }

    private void run() {
        long start = System.nanoTime();
        try {
            while (!closed) {
                boolean starting = System.nanoTime() - start < STARTUP.toNanos();
                if (!reconcile(starting)) {
                    Duration pause = starting && !keys.codec().keyring().exists() ? BRIEF : IDLE;
                    var _ = wakeups.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private boolean reconcile(boolean starting) throws InterruptedException {
        try {
            boolean busy = step();
            if (!starting || !keys.startedEmpty()) {
                report(status(Consistency.SERIALIZABLE).reason());
            }
            lastFailure = "";
            return busy;
        } catch (RuntimeException e) {
            String failure = String.valueOf(e.getMessage());
            // Without a quorum, other parts already log the cause.
            boolean quiet =
                    closed
                            || failure.equals(lastFailure)
                            || e instanceof StoreException.Unavailable;
            log.atLevel(quiet ? Level.DEBUG : Level.WARN)
                    .setCause(e)
                    .log("encryption step failed; retrying");
            lastFailure = failure;
            return false;
        }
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
        closed = true;
        thread.interrupt();
        try {
            if (thread.isAlive()) {
                var _ = thread.join(IDLE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

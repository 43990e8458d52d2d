package io.trireme.protection.encryption;

import io.trireme.config.ConfigException;
import io.trireme.config.EncryptionSettings;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.EncryptionKey;
import io.trireme.config.wait.Wait;
import io.trireme.store.Consistency;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/** This server's keys, and the newest keyring that it has read. Thread-safe. */
final class ServerKeys {
    private static final Logger log = LoggerFactory.getLogger(ServerKeys.class);

    /** The longest wait of a new cluster's first protected write for the keyring. */
    private static final Duration FOUNDING_WAIT = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(10);

    private final Store store;
    private final Path file;
    private final ProviderConfig config;
    private final boolean allowMissing;
    private final boolean startedEmpty;
    private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
    private final ReentrantLock lock = new ReentrantLock();

    // Written under the lock.
    private volatile List<EncryptionKey> keys;
    private volatile Codec codec;

    private volatile boolean founding;

    /**
     * @throws ConfigException if a key file is wrong, or the member's data needs a missing key
     */
    ServerKeys(ServerConfig server, Store store) throws IOException {
        this.store = store;
        this.file = EncryptionKey.file(server.pkiDir()).toAbsolutePath();
        this.config = ProviderConfig.read(server.encryption().providerConfig());
        this.allowMissing = server.encryption().allowMissingKeys();
        this.keys = EncryptionKey.readAll(file);
        this.codec = new Codec(config);
        this.startedEmpty = !store.status().revision().isAfter(Revision.INITIAL);
        this.founding = startedEmpty && !(keys.isEmpty() && config.rules().isEmpty());
        try {
            load(Consistency.SERIALIZABLE);
        } catch (StoreException e) {
            log.atDebug()
                    .setCause(e)
                    .log("cannot load the keyring; the store stopped during startup");
        }
    }

    Codec codec() {
        return codec;
    }

    Path file() {
        return file;
    }

    List<EncryptionKey> keys() {
        return keys;
    }

    List<Rule> rules() {
        return config.rules();
    }

    /** Whether the member had no data when the server started. */
    boolean startedEmpty() {
        return startedEmpty;
    }

    /** Completes when the keyring turns out to need a key that this server lacks. */
    CompletableFuture<Throwable> fault() {
        return fault;
    }

    /** Adds a key to this server's file. */
    void add(EncryptionKey key) throws IOException {
        lock.lock();
        try {
            EncryptionKey.addAll(file, List.of(key));
            keys = EncryptionKey.readAll(file);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reads the keyring again.
     *
     * @throws StoreException.Unavailable also after a {@link #fault}
     */
    Codec refresh(Consistency consistency) {
        try {
            return load(consistency);
        } catch (ConfigException | IOException e) {
            fault.complete(e);
            throw new StoreException.Unavailable(e.getMessage(), e);
        }
    }

    private Codec load(Consistency consistency) throws IOException {
        var found =
                (RangeOutcome.Found) store.range(RangeRequest.of(Keyring.KEY).with(consistency));
        if (found.entries().isEmpty()) {
            Codec known = codec;
            if (known.keyring().exists() && found.revision().isAfter(known.revision())) {
                putBack(known.keyring());
                return load(Consistency.LINEARIZABLE);
            }
            return known;
        }
        lock.lock();
        try {
            if (found.entries().getFirst().modified().isAfter(codec.revision())) {
                var entry = found.entries().getFirst();
                codec = open(Keyring.decode(entry.value()), entry.modified());
            }
            return codec;
        } finally {
            lock.unlock();
        }
    }

    /** A client of the etcd API has deleted the keyring, and with it the only data keys. */
    private void putBack(Keyring keyring) {
        log.atWarn().log("the encryption keyring was deleted from the store; writing it again");
        store.commitOverQuota(keyring.replacing(Revision.ZERO));
    }

    private Codec open(Keyring keyring, Revision revision) throws IOException {
        Codec opened = codec.with(keyring, revision, keys);
        if (!opened.missing().isEmpty()) {
            keys = EncryptionKey.readAll(file);
            opened = codec.with(keyring, revision, keys);
        }
        if (!opened.missing().isEmpty() && !allowMissing) {
            throw new ConfigException(explain(opened.missing().getFirst(), keyring));
        }
        return opened;
    }

    private String explain(String missing, Keyring keyring) {
        String remedy =
                keyring.configuredKeys().contains(missing)
                        ? "which %s does not have; put it back there"
                                .formatted(EncryptionSettings.PROVIDER_CONFIG)
                        : "but %s %s; copy that file from another server, or put back your copy of it"
                                .formatted(
                                        file, keys.isEmpty() ? "has no key" : "has only " + keys);
        return "the stored data needs the encryption key %s, %s. The data is unchanged. If the key is lost, set %s: true"
                .formatted(missing, remedy, EncryptionSettings.ALLOW_MISSING_KEYS);
    }

    /**
     * The codec for a protected write. A new cluster gets its keyring moments after its first
     * election, and waiting for that avoids a migration.
     */
    Codec forWrite() {
        try {
            if (founding
                    && !Wait.upTo(FOUNDING_WAIT)
                            .every(POLL)
                            .reaches(() -> !founding || codec.keyring().exists())) {
                founding = false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException.Unavailable("interrupted while waiting for the keyring", e);
        }
        return codec;
    }
}

package io.trireme.server;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.metrics.SummingRegistry;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CertificateCheck;
import io.trireme.config.store.StoreSettings;
import io.trireme.config.wait.Wait;
import io.trireme.operations.settings.CopyFiles;
import io.trireme.protection.encryption.Encryption;
import io.trireme.store.Bytes;
import io.trireme.store.KeyRange;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.RatisStore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The trial start of a restored server that is the only member of its cluster. It runs the store,
 * and loads the certificates, keys and settings as {@link Server} does. It starts nothing that
 * connects to another machine: no API server, controller, archive or virtual IP.
 */
public final class ScratchServer {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Bytes PROBE = Bytes.utf8("/trireme/verify");
    private static final KeyRange SECRETS =
            KeyRange.prefix(Bytes.utf8(StorageKeys.prefix(new GroupResource("", "secrets"))));

    private ScratchServer() {}

    /**
     * Starts the server, commits one write and stops it.
     *
     * @return the number of Secrets in its store
     * @throws io.trireme.config.ConfigException if a server would not start like this
     */
    public static long run(Path configuration, Instant now)
            throws IOException, InterruptedException {
        ServerConfig config = ServerConfig.load(configuration, List.of());
        for (var shown : config.certificates()) {
            CertificateCheck.require(shown.authority(), shown.certificate(), shown.key(), now);
        }
        try (var store = RatisStore.open(StoreSettings.of(config), new SummingRegistry())) {
            awaitWrite(store);
            new CopyFiles(config).takeFrom(store);
            ServerConfig withSettings = ServerConfig.load(configuration, List.of());
            SettingsWiring.validateFiles(withSettings);
            try (var encryption = new Encryption(withSettings, store)) {
                return ((RangeOutcome.Found)
                                encryption.store().range(RangeRequest.of(SECRETS).counting()))
                        .count();
            }
        }
    }

    private static void awaitWrite(Store store) throws InterruptedException {
        Wait wait = Wait.upTo(START_LIMIT).every(POLL);
        while (true) {
            try {
                store.commitOverQuota(Transaction.put(PROBE, Bytes.EMPTY));
                return;
            } catch (StoreException.Unavailable | StoreException.OutcomeUnknown e) {
                if (store.status().fault().isPresent() || !wait.pause()) {
                    throw e;
                }
            }
        }
    }
}

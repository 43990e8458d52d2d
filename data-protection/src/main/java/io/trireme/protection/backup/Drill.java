package io.trireme.protection.backup;

import io.trireme.api.GroupResource;
import io.trireme.apiserver.registry.cache.StorageKeys;
import io.trireme.config.CertificateNames;
import io.trireme.config.ClusterSettings;
import io.trireme.config.stored.SettingsInBackup;
import io.trireme.store.Bytes;
import io.trireme.store.KeyValue;
import io.trireme.store.StoreHistory;

import java.util.Optional;
import java.util.Set;

/** The parts of a restore point through which a copy of a cluster would act on the original. */
final class Drill {
    /** The settings that write to, call or take addresses from the original's surroundings. */
    static final Set<String> SETTINGS =
            Set.of(
                    ClusterSettings.ARCHIVE_URL,
                    CertificateNames.KEY,
                    "api-virtual-ip",
                    "load-balancer-pool",
                    "allowed-destinations",
                    "audit-webhook-config-file",
                    "authentication-config",
                    "authentication-token-webhook-config-file",
                    "authorization-config",
                    "scheduler-config");

    /** Servers call the kubelets of Nodes, and agents route to them, with valid certificates. */
    private static final Bytes NODES =
            Bytes.utf8(StorageKeys.prefix(new GroupResource("", "nodes")));

    private Drill() {}

    /** The entry that a drill's store gets for one of the backup. */
    static Optional<KeyValue> filter(KeyValue entry) {
        // With the ancestors, a restore of the drill's backup would count as the original's
        // replacement.
        return entry.key().startsWith(NODES) || entry.key().equals(StoreHistory.ANCESTORS_KEY)
                ? Optional.empty()
                : Optional.of(SettingsInBackup.without(SETTINGS, entry));
    }
}

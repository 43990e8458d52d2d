package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.names.IpRange;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code init --restore}, without starting anything. */
final class RestoreTest {
    @TempDir private Path old;
    @TempDir private Path root;

    @Test
    void newMachineGetsTheOldSecretsAndSettingsAndMayCallItsOwnNetwork() throws IOException {
        ClusterPki.openOrCreate(old, Instant.now()).issueServer("old", List.of());
        Path configuration =
                Files.writeString(
                        old.resolve("server.yaml"),
                        """
                        name: old
                        cluster-id: memory
                        data-dir: %1$s/store
                        pki-dir: %1$s
                        members: {old: "198.51.100.7:2380"}
                        api-bind: 0.0.0.0:6443
                        allowed-destinations: [198.51.100.0/24, 10.244.0.0/16]
                        max-txn-ops: 64
                        backup-retention: 2
                        """
                                .formatted(old));
        Path file = old.resolve("backup");
        try (var store = new InMemoryStore();
                var backup = store.backup()) {
            Files.copy(backup.content(), file);
        }
        RestorePoint.seal(ServerConfig.load(configuration, List.of()), file);
        var spec =
                new MachineSpec(
                        "a",
                        "192.0.2.1",
                        true,
                        true,
                        List.of(),
                        new TreeMap<>(Map.of("backup-retention", "3")),
                        List.of());
        IpRange subnet = IpRange.find("192.0.2.0/24").orElseThrow();

        var restore = Restore.of(RestorePoint.read(file, RecoveryKeys.ofServer(old)));
        ServerConfig config =
                ServerSettings.first(
                                new MachineFiles(root),
                                restore.withOldSettings(spec, subnet, new MachineFiles(root).pki()),
                                subnet,
                                "new")
                        .validate();
        restore.apply(config);

        assertEquals(
                List.of("198.51.100.0/24", "10.244.0.0/16", "192.0.2.0/24"),
                config.outgoing().allowed());
        assertEquals("10.0.0.0/24", config.serviceCidr());
        assertEquals(64, config.etcd().orElseThrow().limits().operations());
        assertEquals(3, config.backups().retention());
        assertEquals(SharedSecrets.read(old), SharedSecrets.read(config.pkiDir()));
        assertTrue(MachineFiles.hasContent(config.dataDir()));
        assertEquals(" --restore " + file, restore.option());
        assertEquals(
                " --import 'my etcd.db' # at revision 1",
                restore.importedFrom("my etcd.db", List.of()).option());
    }
}

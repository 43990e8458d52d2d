package io.trireme.operations.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.store.StoreSettings;
import io.trireme.protection.backup.BackupDirectory;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.store.Members;
import io.trireme.store.Revision;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

final class FoundingTest {
    @TempDir private Path root;
    private String otherMembers = "";

    private Founding founding(String... overrides) throws IOException {
        String yaml =
                """
                name: s
                cluster-id: first
                data-dir: %1$s/store
                pki-dir: %1$s
                members: {s: "127.0.0.1:2380"%2$s}
                api-bind: 127.0.0.1:6443
                """
                        .formatted(root, otherMembers);
        Path file = Files.writeString(root.resolve("server.yaml"), yaml);
        return new Founding(ServerConfig.load(file, List.of(overrides)));
    }

    @Test
    void onlyServerWithoutItsDiskCreatesNothingAndNamesTheMountAndTheRestore() throws IOException {
        assertFalse(founding().hasHappened());
        founding().record();

        String message =
                assertThrows(
                                ConfigException.class,
                                () -> founding().openStore(new MetricRegistry()))
                        .getMessage();

        assertTrue(message.startsWith(root.resolve("store") + " has no store"), message);
        assertTrue(message.contains("mount it") && message.contains("init --restore"), message);
        assertFalse(Files.exists(root.resolve("store")));
    }

    @Test
    void newClusterIdIsFoundedOnceToo() throws IOException {
        founding().record();
        Founding second = founding("--cluster-id=second");
        assertFalse(second.hasHappened());

        second.record();

        assertTrue(second.hasHappened());
    }

    @Test
    void archiveOfAnOlderReleaseShowsThatItsClusterExists() throws IOException {
        Path archive = Files.createDirectories(new BackupDirectory(founding().config()).archive());
        assertFalse(founding().hasHappened());

        Files.createFile(archive.resolve("segment"));

        assertTrue(founding().hasHappened());
        assertFalse(founding("--cluster-id=second").hasHappened());
    }

    @Test
    void damagedRecordIsNoErrorAndStillCounts() throws IOException {
        Files.write(root.resolve("s-founded"), new byte[] {(byte) 0xff});

        assertTrue(founding().hasHappened());
    }

    @Test
    void restoredClusterExistsBeforeItsFirstStart() throws IOException {
        Path file = root.resolve("backup");
        try (var store = new InMemoryStore();
                var backup = store.backup()) {
            Files.copy(backup.content(), file);
        }

        founding().restore(RestorePoint.read(file, RecoveryKeys.NONE), new Revision(100));

        assertTrue(founding().hasHappened());
    }

    @Test
    void recordedPeersApplyUntilARestoreOrAChangeOfTheConfiguredOnes() throws IOException {
        new KnownPeers(founding().config())
                .record(
                        List.of(
                                new Members.Member("s", "127.0.0.1:1", Optional.empty(), false),
                                new Members.Member("t", "127.0.0.1:2", Optional.empty(), false)));

        assertEquals(List.of(2380, 2), peerPorts());
        assertEquals(List.of(2380), peerPorts("--cluster-id=second"));
        otherMembers = ", t: '127.0.0.1:3'";
        assertEquals(List.of(2380, 3), peerPorts());
        Files.write(root.resolve("s-known-peers"), new byte[] {(byte) 0xff});
        assertEquals(List.of(2380, 3), peerPorts());
    }

    private List<Integer> peerPorts(String... overrides) throws IOException {
        ServerConfig config = founding(overrides).config();
        return new KnownPeers(config)
                .addTo(StoreSettings.of(config)).peers().values().stream()
                        .map(InetSocketAddress::getPort)
                        .toList();
    }
}

package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.machine.install.OldServers;
import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

final class OldServersIT {
    @TempDir Path root;

    private Path backupWith(HostPort api) throws IOException {
        try (var store = new InMemoryStore()) {
            store.commit(
                    Transaction.put(
                            Bytes.utf8("/trireme/masterleases/" + api.host()),
                            Bytes.utf8(Integer.toString(api.port()))));
            try (var backup = store.backup()) {
                Files.copy(backup.content(), root.resolve("backup"));
            }
        }
        return root.resolve("backup");
    }

    private int storeRestore(ServerConfig at, String clusterId) throws IOException {
        Path file =
                Files.writeString(
                        root.resolve("server.yaml"),
                        """
                        name: server-1
                        cluster-id: %s
                        data-dir: %s
                        pki-dir: %s
                        members: {server-1: "%s"}
                        api-bind: %s
                        """
                                .formatted(
                                        clusterId,
                                        root.resolve("data"),
                                        at.pkiDir(),
                                        at.raftBind(),
                                        at.apiBind()));
        return new CommandRun().run("backup", "restore", root + "/backup", "--config=" + file);
    }

    @Test
    void restoreIsRefusedOnlyAtTheAddressOfAWorkingClustersMember() throws Exception {
        var cluster = TestCluster.of(root.resolve("old"), 1);
        ServerConfig member = cluster.configuration("server-1");
        ServerConfig restored =
                cluster.configuration("server-1", "--cluster-id=" + UUID.randomUUID());
        var old = OldServers.read(backupWith(member.apiBind()));
        try (var _ = cluster.start()) {
            ServerConfig elsewhere =
                    TestCluster.of(root.resolve("new"), 1)
                            .configuration("server-1", "--pki-dir=" + member.pkiDir());

            assertDoesNotThrow(() -> old.requireNoQuorumWith(elsewhere));
            String message =
                    assertThrows(RejectedException.class, () -> old.requireNoQuorumWith(restored))
                            .getMessage();
            assertTrue(message.contains("`trireme store member remove server-1`"), message);

            assertEquals(78, storeRestore(member, restored.clusterId()));
            assertFalse(Files.exists(root.resolve("data")));
            // The server that responds is now one that was restored earlier.
            assertEquals(0, storeRestore(member, member.clusterId()));
        }
        try (var silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            var lost =
                    new OldServers(
                            List.of(
                                    member.apiBind(),
                                    new HostPort("127.0.0.1", silent.getLocalPort())));
            assertTimeout(Duration.ofSeconds(45), () -> lost.requireNoQuorumWith(restored));
        }
    }
}

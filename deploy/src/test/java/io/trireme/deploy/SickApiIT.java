package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.cluster.LocalSettings;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.server.Server;
import io.trireme.store.Bytes;
import io.trireme.store.StoreException;
import io.trireme.store.Transaction;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code store member} and {@code backup create} on servers whose Kubernetes API does not work. */
@Timeout(400)
final class SickApiIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> NAMES = List.of("server-1", "server-2", "server-3");
    private static final int CONNECTIONS_MAX = 100;
    private static final String TERMINATING =
            """
            {"kind":"Namespace","apiVersion":"v1","metadata":{"name":"kube-system",\
            "uid":"6f1c7d3e-0000-4000-8000-000000000001","creationTimestamp":"2026-01-01T00:00:00Z"},\
            "spec":{"finalizers":["kubernetes"]},"status":{"phase":"Terminating"}}\
            """;

    @TempDir private Path directory;
    private final List<Server> opened = new ArrayList<>();
    private final List<Socket> idle = new ArrayList<>();
    private TestCluster servers;
    private LocalCluster cluster;

    @BeforeEach
    void configure() throws IOException {
        servers = TestCluster.of(directory.resolve("cluster"), 3);
        cluster = servers.files();
        LocalSettings.change(
                cluster,
                Map.of(
                        "quota-backend-bytes",
                        "16MiB",
                        "api-connections-max",
                        "" + CONNECTIONS_MAX,
                        "backup-interval",
                        "0"),
                List.of());
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : idle) {
            socket.close();
        }
        servers.close();
    }

    /** The servers cannot create the default roles in kube-system, so none becomes ready. */
    @Test
    void unreadyServersWithAFullStoreAndNoFreeConnectionChangeMembersAndSendABackup()
            throws Exception {
        fillStore();
        for (String name : NAMES) {
            open(name);
        }
        patiently().untilAsserted(() -> assertPrints("server-3 .* voter", "store member list"));
        for (String name : NAMES) {
            assertTrue(get(name, "/readyz") >= 500);
            var api = cluster.configuration(name).ownApi();
            for (int i = 0; i < 2 * CONNECTIONS_MAX; i++) {
                idle.add(new Socket(api.host(), api.port()));
            }
        }

        assertBackupIsWhole();
        moveLeadership();
        replaceFirstServer();

        assertFalse(opened.stream().anyMatch(server -> server.ready().isDone()));
    }

    /** Without a quorum, no watch cache loads. */
    @Test
    void serverWithoutAQuorumSendsItsBackupButListsNoMembers() throws Exception {
        fillStore();
        open("server-2");
        assertTrue(get("server-2", "/readyz") >= 500);

        assertPrints(
                "That server has no leader.*",
                "backup create --dry-run " + directory.resolve("backup"));
        assertBackupIsWhole();
        assertFails(1, "nothing was changed, see `trireme status`", "store member list");
    }

    private void moveLeadership() {
        assertPrints(
                "server-. will transfer Raft leadership to server-.*",
                "store move-leader --dry-run");
        patiently()
                .untilAsserted(() ->
                        assertPrints(
                                "server-2 is already the Raft leader\\.",
                                "store move-leader server-2"));
    }

    /** The command calls this server first, also while it only waits to join. */
    private void replaceFirstServer() throws IOException {
        assertPrints(
                "Voting members: 2, quorum: 2 .previously 3 and 2..",
                "store member remove server-1 --dry-run");
        assertPrints("server-1 was removed .*", "store member remove server-1");
        servers.close("server-1");
        assertFails(78, "no server is waiting to join at 127.0.0.1:", "store member add server-1");

        PrivateFolder.delete(cluster.configuration("server-1").dataDir());
        open("server-1", "--join=true");
        assertPrints(" *\"learner\" : true", "store member add server-1 --dry-run -o json");
        assertPrints(
                "server-1 .* https://127\\.0\\.0\\.1:\\d+ .* learner", "store member add server-1");
        patiently()
                .untilAsserted(
                        () -> assertPrints("server-1 .* voter", "store member promote server-1"));

        servers.close("server-3");
        patiently()
                .untilAsserted(() ->
                        assertFails(
                                78,
                                "would not form a quorum after this change; nothing was changed",
                                "store member remove server-2 --dry-run"));
        String update = "store member update server-3 --peer=127.0.0.1:1";
        assertPrints("The address of server-3 would be changed .*", update + " --dry-run");
        assertPrints(
                "server-3 .* " + cluster.configuration("server-3").raftBind() + " .*",
                "store member list");
        assertPrints("server-3 .* 127\\.0\\.0\\.1:1 .* voter", update);
    }

    private void assertBackupIsWhole() throws IOException {
        Path file = directory.resolve("backup");
        assertPrints("  keys +[1-9]\\d+", "backup create " + file);
        var keys = RecoveryKeys.read(List.of(cluster.pkiFolder().resolve("recovery.key")));
        assertTrue(RestorePoint.read(file, keys).hasSecrets());
    }

    private void fillStore() throws IOException {
        try (var members = TestCluster.of(cluster.folder(), 3)) {
            var store = members.openStore("server-2");
            members.openStore("server-1");
            members.openStore("server-3");
            store.commit(
                    Transaction.put(
                            Bytes.utf8("/registry/core/namespaces/kube-system"),
                            Bytes.utf8(TERMINATING)));
            Bytes value = Bytes.utf8("x".repeat(1 << 20));
            assertThrows(
                    StoreException.NoSpace.class,
                    () -> {
                        for (int i = 0; i < 100; i++) {
                            store.commit(Transaction.put(Bytes.utf8("/" + i), value));
                        }
                    });
        }
    }

    private void open(String name, String... settings) throws IOException {
        opened.add(servers.open(name, settings));
    }

    private int get(String server, String path) throws InterruptedException {
        var endpoint =
                Endpoint.asAdmin(cluster.configuration(server).ownApi(), cluster.pkiFolder());
        try (var client = new AdminClient(endpoint, LIMIT)) {
            return client.call(ApiCall.get(path)).status();
        }
    }

    private void assertPrints(String regex, String line) {
        var command = new CommandRun();
        assertEquals(0, command.run(words(line)), command.err::toString);
        assertTrue(
                command.out.toString().lines().anyMatch(one -> one.matches(regex)),
                command.out::toString);
    }

    private void assertFails(int code, String sentence, String line) {
        new CommandRun().assertSaid(code, sentence, words(line));
    }

    private String[] words(String line) {
        return (line + " --dir=" + cluster.folder()).split(" ");
    }
}

package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.UserCertificate;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.operations.join.KubeconfigText;
import io.trireme.operations.rotation.CredentialRoute;
import io.trireme.protection.backup.RestorePoint;
import io.trireme.protection.history.HistoryClient;
import io.trireme.protection.history.HistoryRoutes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Three servers in this process, and commands that have only a kubeconfig with a balancer's
 * address.
 */
@Timeout(300)
final class RemoteAdministrationIT {
    private static final List<String> NAMES = List.of("server-1", "server-2", "server-3");
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    @TempDir private static Path directory;
    private static TestCluster servers;
    private static LocalCluster cluster;
    private static TcpForwarder balancer;
    private static String admin;
    private static String reader;

    @TempDir private Path laptop;

    @BeforeAll
    static void start() throws Exception {
        servers = TestCluster.of(directory.resolve("cluster"), 3).start();
        cluster = servers.files();
        balancer = new TcpForwarder(cluster.layout().servers().getFirst().api().url());
        admin = kubeconfig("alice", "cluster-admin");
        reader = kubeconfig("bob", "trireme:status-reader");
    }

    @AfterAll
    static void stop() throws IOException {
        servers.close();
        balancer.close();
    }

    @Test
    void backupIsWholeAndOpensWithTheSavedRecoveryKey() throws IOException {
        Path file = laptop.resolve("backup");
        Path key = laptop.resolve("key");

        run(admin, "backup create --dry-run " + file);
        assertFalse(Files.exists(file));
        run(admin, "backup create " + file);
        run(admin, "secrets save-recovery-key " + key);

        var point = RestorePoint.read(file, RecoveryKeys.read(List.of(key)));
        assertEquals(cluster.layout().clusterId(), point.summary().origin().clusterId());
        assertEquals(RestorePoint.digest(cluster.configuration("server-1")), point.digest());
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(key)));
        Files.delete(file);
        fails(78, "backup.secrets already exists", admin, "backup create " + file);
    }

    @Test
    void statusReaderReadsStatusAndNothingElse() throws IOException {
        for (String line : List.of("status", "backup status", "secrets status")) {
            patiently().untilAsserted(() -> run(reader, line));
        }
        run(reader, "operation status");
        assertEquals(NAMES, run(reader, "store member list").findValuesAsString("name"));
        assertEquals(
                NAMES, List.copyOf(run(reader, "backup list").path("servers").propertyNames()));

        for (String line :
                List.of(
                        "backup create " + laptop.resolve("a"),
                        "secrets save-recovery-key " + laptop.resolve("b"),
                        "store member remove server-3",
                        "certificates renew")) {
            fails(1, "cannot post path", reader, line);
        }
        try (var left = Files.list(laptop)) {
            assertEquals(List.of(), left.toList());
        }
    }

    @Test
    void rotationAndPurgeReachEveryServer() {
        patiently().untilAsserted(() -> run(admin, "secrets status"));
        JsonNode before = run(admin, "secrets status");
        JsonNode plan = run(admin, "secrets rotate --new-key --dry-run");
        assertEquals("add an encryption key on every server", plan.at("/steps/0").asString());
        JsonNode after = run(admin, "secrets rotate --new-key");

        assertEquals(before.path("generation").asInt() + 1, after.path("generation").asInt());
        assertNotEquals(before.path("keys"), after.path("keys"));
        fails(2, "--yes", admin, "backup purge");
        long purged = run(admin, "backup purge --dry-run").at("/servers/server-2/purged").asLong();
        assertTrue(
                run(admin, "backup purge --yes").at("/servers/server-2/purged").asLong() > purged);
    }

    @Test
    void everyServerRenewsItsCertificates() throws IOException {
        Path certificate = cluster.configuration("server-2").apiCertificate();
        String old = Files.readString(certificate);

        run(admin, "certificates renew --dry-run");
        assertEquals(old, Files.readString(certificate));
        JsonNode renewed = run(admin, "certificates renew");

        assertNotEquals(old, Files.readString(certificate));
        assertEquals(NAMES, renewed.findValuesAsString("server").stream().distinct().toList());
    }

    @Test
    void memberIsReplacedAndLeadershipMoves() throws IOException, InterruptedException {
        JsonNode members = run(admin, "store member list");
        assertEquals(run("--dir=" + cluster.folder(), "store member list"), members);
        for (String name : List.of("server-2", "server-1")) {
            patiently()
                    .untilAsserted(() ->
                            assertEquals(
                                    name,
                                    run(admin, "store move-leader " + name)
                                            .path("previousLeader")
                                            .asString()));
        }
        servers.close("server-3");
        patiently()
                .untilAsserted(() ->
                        fails(
                                78,
                                "would not form a quorum after this change; nothing was changed",
                                admin,
                                "store member remove server-2 --dry-run"));

        assertEquals(2, run(admin, "store member remove server-3").path("members").size());
        createAndDeleteConfigMap();
        PrivateFolder.delete(cluster.configuration("server-3").dataDir());
        PrivateFolder.delete(cluster.configuration("server-3").backups().directory());
        servers.open("server-3", "--join=true");
        String add = "store member add server-3 --peer=" + members.at("/members/2/peer").asString();
        assertTrue(run(admin, add).at("/members/2/learner").asBoolean());
        fails(78, "nothing was changed", admin, add);
        patiently().untilAsserted(() -> run(admin, "store member promote server-3"));

        assertEquals(members, run(admin, "store member list"));
        servers.awaitReady();
        assertUndeleteWorksThroughTheNewServer();
    }

    private static AdminClient client(int server) {
        var api = cluster.layout().servers().get(server).api();
        return new AdminClient(Endpoint.asAdmin(api, pki()), AdminClient.TIMEOUT);
    }

    private static void createAndDeleteConfigMap() throws IOException, InterruptedException {
        try (var client = client(0)) {
            patiently().until(() -> client.call(ApiCall.get(HistoryRoutes.HISTORY)).success());
            client.post(
                    CONFIG_MAPS,
                    Map.of("metadata", Map.of("name", "lost"), "data", Map.of("a", "b")),
                    JsonNode.class);
            client.send(new ApiCall("DELETE", CONFIG_MAPS + "/lost", new TreeMap<>(), new byte[0]));
        }
    }

    private void assertUndeleteWorksThroughTheNewServer() throws IOException, InterruptedException {
        String text =
                Files.readString(directory.resolve("alice"))
                        .replace(
                                balancer.address().toString(),
                                cluster.layout().servers().getLast().api().url().toString());
        String newServer = "--kubeconfig=" + Files.writeString(laptop.resolve("config"), text);
        try (var client = client(2)) {
            var ownArchive = new HistoryClient(client);
            patiently().until(() -> client.call(ApiCall.get(HistoryRoutes.HISTORY)).success());
            assertThrows(IOException.class, () -> ownArchive.plan("cm", "default", "lost", 0));

            assertEquals(2, run(newServer, "history cm lost").path("versions").size());
            run(newServer, "undelete cm lost --yes");
            fails(1, "no deletion of", newServer, "undelete cm never --yes");

            assertEquals(
                    "b",
                    client.get(CONFIG_MAPS + "/lost", JsonNode.class).at("/data/a").asString());
        }
    }

    @Test
    void neitherALoopNorARequestAboutCredentialsIsForwarded() throws InterruptedException {
        var first = Endpoint.asAdmin(cluster.layout().servers().getFirst().api(), pki());
        try (var client = new AdminClient(first, AdminClient.TIMEOUT)) {
            var credential =
                    ApiCall.get(CredentialRoute.PATH)
                            .withHeader(AdminClient.SERVER_HEADER, "server-2");
            var loop =
                    ApiCall.get("/trireme/v1/status")
                            .withHeader(AdminClient.SERVER_HEADER, "server-2")
                            .withHeader("trireme-forwarded-by", "server-3");

            assertEquals(400, client.call(credential).status());
            assertEquals(421, client.call(loop).status());
        }
    }

    private static Path pki() {
        return cluster.admin().ca().getParent();
    }

    /** Returns the flag for a user with one ClusterRole. */
    private static String kubeconfig(String user, String role) throws Exception {
        try (var client =
                new AdminClient(
                        Endpoint.of(List.of(balancer.address()), Endpoint.adminTls(pki())),
                        AdminClient.TIMEOUT)) {
            client.post(
                    "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                    Map.of(
                            "metadata",
                            Map.of("name", user),
                            "roleRef",
                            Map.of("kind", "ClusterRole", "name", role),
                            "subjects",
                            List.of(Map.of("kind", "User", "name", user))),
                    JsonNode.class);
        }
        var issued =
                UserCertificate.issue(
                        pki(),
                        new CertificateAuthority.Subject(user, List.of(), List.of(), false, true),
                        Instant.now(),
                        Duration.ofDays(1));
        String text =
                new KubeconfigText(
                                balancer.address().toString(),
                                Files.readAllBytes(cluster.admin().ca()))
                        .withCertificate(
                                user,
                                issued.certificate().getBytes(UTF_8),
                                issued.key().getBytes(UTF_8));
        String flag = "--kubeconfig=" + Files.writeString(directory.resolve(user), text);
        patiently()
                .untilAsserted(() ->
                        assertEquals(
                                NAMES.size(), run(flag, "backup list").path("servers").size()));
        return flag;
    }

    private static JsonNode run(String target, String line) {
        var command = new CommandRun();
        assertEquals(
                0,
                command.run((line + " -o json " + target).split(" ")),
                () -> line + ": " + command.err + command.out);
        return JsonMapper.shared().readTree(command.out.toString());
    }

    private static void fails(int code, String sentence, String target, String line) {
        new CommandRun().assertSaid(code, sentence, (line + " " + target).split(" "));
    }
}

package io.trireme.deploy;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.client.ApiClientException;
import io.trireme.common.pem.Pem;
import io.trireme.config.ServerConfig;
import io.trireme.config.pki.CaBundle;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.machine.install.PreparedSecrets;
import io.trireme.node.agent.Agent;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.CaHash;
import io.trireme.node.agent.JoinConfig;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinToken;
import io.trireme.server.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/**
 * The files of {@code trireme prepare}, against a server in this process that they have founded.
 */
final class PreparedClusterIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir Path directory;

    private volatile Duration elapsed = Duration.ZERO;
    private ServerConfig config;
    private Server server;
    private URI url;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void machinesJoinForADayAndThenOnlyTheOperatorGetsIn() throws Exception {
        Path files = directory.resolve("prepared");
        run("prepare", files.toString(), "--api-address=192.0.2.11");
        var secrets = PreparedSecrets.read(files.resolve("server.secrets"));
        var worker = JoinToken.parse(Files.readString(files.resolve("worker.token")));
        found(secrets);
        var existing = PreparedSecrets.ofServer(config.pkiDir(), Instant.now(), Optional.of(DAY));
        assertServerJoins(secrets);
        assertServerJoins(existing);
        assertWorkerJoinsAndTrustsOnlyTheClustersCas(worker);
        // The file's CA key must not make an administrator, even on the first day.
        assertRejected(
                new PreparedSecrets(
                                secrets.files(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty())
                        .adminTls(Instant.now()));
        assertFalse(existing.files().files().containsKey("ca.key"));
        assertFalse(CaBundle.awaitsFinish(config.pkiDir()));

        elapsed = DAY.plusMinutes(1);

        assertRejected(secrets.adminTls(Instant.now()));
        assertRejected(existing.adminTls(Instant.now()));
        try (var stranger = client(AgentAccess.pinnedTls(url, worker.caHash()))) {
            var machine = new JoinApi.Machine("late", "127.0.0.2", false, "");
            assertEquals(
                    401,
                    assertThrows(ApiClientException.class, () -> stranger.check(worker, machine))
                            .code());
        }
        assertOperatorGetsAKubeconfigAndTheRecoveryKey(files);
    }

    @Test
    void filesOfRelease040StillJoin() throws Exception {
        Path files = Path.of("src/test/resources/released/0.4.0/prepared");
        var secrets = PreparedSecrets.read(files.resolve("server.secrets"));
        found(secrets);

        assertServerJoins(secrets);
        assertWorkerJoinsAndTrustsOnlyTheClustersCas(
                JoinToken.parse(Files.readString(files.resolve("worker.token"))));
    }

    private void found(PreparedSecrets secrets) throws Exception {
        Path cluster = directory.resolve("cluster");
        secrets.createCa(cluster.resolve("pki"), Instant.now());
        config = LocalCluster.forThisProcess(cluster, 1).configuration("server-1");
        server = Server.open(config, () -> Instant.now().plus(elapsed), new SecureRandom());
        url = JoinClient.url(config.apiBind());
        try (var admin = JoinClient.asAdmin(List.of(url), config.pkiDir())) {
            await().atMost(LIMIT).ignoreExceptions().untilAsserted(admin::requireReady);
            new ClusterTokens(admin.api(), config.pkiDir())
                    .ensure(secrets.workerToken().orElseThrow(), secrets.foundingDeadline());
        }
    }

    private void assertServerJoins(PreparedSecrets secrets) throws Exception {
        try (var admin = client(secrets.adminTls(Instant.now()));
                var joining = client(AgentAccess.pinnedTls(url, secrets.caHash()))) {
            JoinToken token = admin.createServerToken(Duration.ofHours(1));
            var machine =
                    new JoinApi.Machine(
                            "second", "127.0.0.2", false, token.serverProof().orElseThrow());
            await().atMost(LIMIT)
                    .ignoreException(ApiClientException.class)
                    .untilAsserted(() ->
                            assertEquals(
                                    SharedSecrets.read(config.pkiDir()).files(),
                                    joining.setup(token, machine).secrets()));
        }
    }

    private void assertWorkerJoinsAndTrustsOnlyTheClustersCas(JoinToken token) throws Exception {
        Path data = directory.resolve("worker");
        var join =
                new JoinConfig(
                        List.of(url),
                        Optional.of(token.caHash()),
                        () -> Optional.of(token.bootstrap()),
                        LIMIT);
        var agent = AgentIT.config("worker", join, data);
        try (var _ = Agent.open(agent, InstantSource.system(), new SecureRandom())) {
            await().atMost(LIMIT)
                    .until(() -> cas(data.resolve("agent/ca.crt")).equals(cas(config.clientCa())));
        }
        // Its next start has the same hash.
        Agent.open(agent, InstantSource.system(), new SecureRandom()).close();
        try (var node = client(new AgentAccess(data, "worker").findTls().orElseThrow())) {
            node.requireAuthenticated();
        }
    }

    private void assertOperatorGetsAKubeconfigAndTheRecoveryKey(Path files) throws Exception {
        Path prepared = files.resolve("admin.kubeconfig");
        Files.writeString(
                prepared,
                Files.readString(prepared).replace("https://192.0.2.11:6443", url.toString()));
        Path lasting = files.resolve("cluster.kubeconfig");
        Path key = files.resolve("recovery.key");

        run("certificates", "renew-kubeconfig", lasting.toString(), "--kubeconfig=" + prepared);
        run("secrets", "save-recovery-key", key.toString(), "--kubeconfig=" + lasting);

        assertEquals(RecoveryKey.read(RecoveryKey.file(config.pkiDir())), RecoveryKey.read(key));
        byte[] trusted =
                JsonMapper.shared()
                        .readTree(Files.readString(lasting))
                        .at("/clusters/0/cluster/certificate-authority-data")
                        .binaryValue();
        assertEquals(
                List.of(ClusterTokens.caHash(config.clientCa())),
                Pem.certificates(trusted).stream().map(CaHash::of).toList());
    }

    private void assertRejected(SSLContext tls) throws Exception {
        try (var client = client(tls)) {
            assertTrue(client.isRejected());
        }
    }

    private JoinClient client(SSLContext tls) {
        return new JoinClient(List.of(url), tls);
    }

    private static List<CaHash> cas(Path file) throws Exception {
        return Pem.certificates(Files.readAllBytes(file)).stream().map(CaHash::of).toList();
    }

    private static void run(String... arguments) {
        var command = new CommandRun();
        assertEquals(0, command.run(arguments), command.err::toString);
    }
}

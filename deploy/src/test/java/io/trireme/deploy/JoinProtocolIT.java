package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.eventually;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClientException;
import io.trireme.client.tls.TlsContexts;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.config.ServerConfig;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.RecoveryKey;
import io.trireme.config.pki.RecoveryKeys;
import io.trireme.config.pki.SharedSecrets;
import io.trireme.machine.cluster.LocalCluster;
import io.trireme.node.agent.AgentAccess;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinApi;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.JoinProof;
import io.trireme.operations.join.JoinToken;
import io.trireme.server.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The token and kubeconfig commands and the join routes, against one server in this process. */
final class JoinProtocolIT {

    @TempDir static Path folder;

    private static ServerConfig config;
    private static TestCluster server;
    private static JoinClient admin;
    private static JoinClient stranger;

    @BeforeAll
    static void start() throws Exception {
        server = TestCluster.of(folder, 1).start();
        config = server.configuration(FIRST);
        var urls = List.of(JoinClient.url(config.apiBind()));
        admin = JoinClient.asAdmin(urls, config.pkiDir());
        eventually().untilAsserted(admin::requireReady);
        stranger =
                new JoinClient(
                        urls,
                        AgentAccess.pinnedTls(
                                urls.getFirst(), ClusterTokens.caHash(config.clientCa())));
    }

    @AfterAll
    static void stop() {
        stranger.close();
        admin.close();
        server.close();
    }

    @Test
    void workerLearnsTheRangesThatItsSubnetMustAvoid() throws Exception {
        assertEquals(
                Map.of("cluster-cidr", "10.64.0.0/10", "service-cidr", config.serviceCidr()),
                stranger.check(create("--worker"), machine("new", "")).ranges());
    }

    @Test
    void joiningServerGetsTheIntactRetiredRecoveryKeys(@TempDir Path pki) throws Exception {
        var retired = RecoveryKey.generate();
        Path file = RecoveryKeys.retiredFile(config.pkiDir(), retired.id());
        retired.write(file);
        Files.setLastModifiedTime(file, FileTime.fromMillis(5000));
        Files.writeString(RecoveryKeys.retiredFile(config.pkiDir(), "0".repeat(16)), "damaged");
        var token = create("--server");

        for (var key :
                stranger.setup(token, machine("new", token.serverProof().orElseThrow()))
                        .retiredKeys()) {
            key.write(pki);
        }

        assertEquals(RecoveryKeys.of(retired), RecoveryKeys.retired(pki));
        assertEquals(5000, Files.getLastModifiedTime(pki.resolve(file.getFileName())).toMillis());
    }

    @Test
    void serverTokenGetsTheSecretsAndOnlyTheClusterWideSettings() throws Exception {
        var token = create("--server");
        var setup = stranger.setup(token, machine("new", token.serverProof().orElseThrow()));
        assertEquals(SharedSecrets.read(config.pkiDir()).files(), setup.secrets());
        assertEquals(config.clusterId(), setup.settings().get("cluster-id"));
        assertEquals("10.64.0.0/10", setup.settings().get("cluster-cidr"));
        assertFalse(setup.settings().containsKey("data-dir"));
        assertEquals(Map.of("server-1", config.raftBind().toString()), setup.members());
        assertTrue(setup.names().contains("kubernetes.default.svc"), setup.names()::toString);
        assertRejected(
                409,
                "store member remove server-1",
                () ->
                        stranger.setup(
                                token, machine("server-1", token.serverProof().orElseThrow())));
    }

    @Test
    void workersTokenGetsNoSecretsEvenWithAnotherTokensProof() throws Exception {
        var worker = create("--worker");
        for (String proof : List.of("", create("--server").serverProof().orElseThrow())) {
            assertRejected(
                    403,
                    "cannot join a server",
                    () -> stranger.setup(worker, machine("new", proof)));
        }
    }

    @Test
    void writerOfSecretsCanNeitherExtendNorReviveAServerToken() throws Exception {
        var token = create("--server");
        var request = machine("new", token.serverProof().orElseThrow());
        var secrets = admin.api().resource(Secret.class);
        Secret original =
                secrets.require("kube-system", "bootstrap-token-" + token.bootstrap().id());

        Secret _ =
                secrets.update(
                        new SecretBuilder(original)
                                .addToStringData("expiration", "2999-01-01T00:00:00Z")
                                .build());
        patiently()
                .untilAsserted(() ->
                        assertRejected(
                                403, "cannot join a server", () -> stranger.setup(token, request)));

        run("token", "revoke", token.text());
        patiently()
                .untilAsserted(() -> assertRejected(401, "", () -> stranger.check(token, request)));

        Secret _ =
                secrets.create(
                        new SecretBuilder(original)
                                .editMetadata()
                                .withResourceVersion(null)
                                .endMetadata()
                                .build());
        awaitValid(token);
        assertRejected(403, "cannot join a server", () -> stranger.setup(token, request));
    }

    @Test
    void administratorWithoutTheSharedSecretsCannotChangeMembers() {
        var member = new JoinApi.Member("server-1", config.raftBind().toString(), "0".repeat(32));
        assertRejected(403, "shared secrets", () -> admin.addLearner(member));
        assertRejected(403, "shared secrets", () -> admin.promote(member));
        assertRejected(403, "shared secrets", () -> admin.remove(member));
        assertRejected(403, "only a node", admin::deleteOwnNode);
    }

    @Test
    void memberStepsThatAreDoneSucceedAgain() throws Exception {
        var proof = JoinProof.of(config.pkiDir());
        String address = config.raftBind().toString();
        var existing = new JoinApi.Member("server-1", address, proof.ofMember("server-1", address));
        admin.addLearner(existing);
        admin.promote(existing);
        admin.remove(
                new JoinApi.Member("gone", "127.0.0.1:1", proof.ofMember("gone", "127.0.0.1:1")));
        admin.remove(
                new JoinApi.Member(
                        "server-1", "127.0.0.1:1", proof.ofMember("server-1", "127.0.0.1:1")));
        assertEquals(1, admin.members().size());
        assertRejected(409, "last voting member", () -> admin.remove(existing));

        var lostDisk =
                LocalCluster.forThisProcess(folder, 1)
                        .configuration("server-1", "--data-dir=" + folder.resolve("empty"));
        var thrown =
                assertThrows(
                        ConfigException.class,
                        () -> Server.open(lostDisk, InstantSource.system(), new SecureRandom()));
        assertTrue(thrown.getMessage().contains("would create a second one"), thrown::getMessage);
    }

    @Test
    void nameOfAnotherMachinesNodeIsRejected() throws Exception {
        var token = create("--worker");
        Node _ =
                admin.api()
                        .resource(Node.class)
                        .create(
                                new NodeBuilder()
                                        .withNewMetadata()
                                        .withName("taken")
                                        .endMetadata()
                                        .withNewStatus()
                                        .addNewAddress("192.0.2.99", "InternalIP")
                                        .endStatus()
                                        .build());
        patiently()
                .untilAsserted(() ->
                        assertRejected(
                                409,
                                "has a node taken at 192.0.2.99",
                                () -> stranger.check(token, machine("taken", ""))));
        var reinstalled = new JoinApi.Machine("taken", "192.0.2.99", false, "");
        assertRejected(409, "token create --node taken", () -> stranger.check(token, reinstalled));
        var checked = stranger.check(create("--worker", "--node=taken"), reinstalled);
        assertFalse(checked.allowedDestination());
        assertTrue(checked.nodeExists());
        assertFalse(stranger.check(token, machine("free", "")).nodeExists());
        assertFalse(stranger.check(token, machine("free", "")).allowedDestination());
    }

    @Test
    void listShowsTokensWithoutTheirSecrets() {
        var token = create("--server", "--ttl=0");
        String list = run("token", "list");
        assertTrue(run("token", "create", "--dry-run").contains("expires in 24h"));
        assertTrue(run("token", "revoke", token.text(), "--dry-run").contains("revoke the token"));
        assertEquals(list, run("token", "list"));
        assertTrue(list.contains(token.bootstrap().id() + "  servers  never"), list);
        assertFalse(list.contains(token.bootstrap().secret()), list);
        new CommandRun()
                .assertSaid(
                        1,
                        "there is no token abcdef",
                        "token",
                        "revoke",
                        "abcdef",
                        "--dir=" + folder);
    }

    @Test
    void anyoneCanReadClusterInfoWithTheTokensSignature() {
        String key = "jws-kubeconfig-" + create("--worker").bootstrap().id();
        eventually()
                .untilAsserted(() -> {
                    var data =
                            stranger.api()
                                    .resource(ConfigMap.class)
                                    .require("kube-public", "cluster-info")
                                    .getData();
                    assertTrue(data.containsKey(key), data::toString);
                    assertTrue(
                            data.get("kubeconfig").contains("https://" + config.apiBind()),
                            data::toString);
                });
    }

    @Test
    void kubeconfigAuthenticatesAsItsUserUntilItsTtl() throws Exception {
        Map<String, Object> kubeconfig =
                new Yaml().load(run("kubeconfig", "--user=#ann: \"é\"", "--group=dev", "--ttl=1h"));
        JsonNode user =
                JsonMapper.shared().valueToTree(kubeconfig).path("users").path(0).path("user");
        byte[] certificate =
                Base64.getDecoder().decode(user.path("client-certificate-data").asString());
        var tls =
                TlsContexts.mutual(
                        Files.readAllBytes(config.clientCa()),
                        certificate,
                        Base64.getDecoder().decode(user.path("client-key-data").asString()));
        try (var ann = new JoinClient(List.of(JoinClient.url(config.apiBind())), tls)) {
            var review =
                    ann.api()
                            .call(
                                    new ApiCall(
                                            "POST",
                                            "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                                            new TreeMap<>(
                                                    Map.of("content-type", "application/json")),
                                            "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"SelfSubjectReview\"}"
                                                    .getBytes(UTF_8)));
            JsonNode seen =
                    JsonMapper.shared().readTree(review.body()).path("status").path("userInfo");
            assertEquals("#ann: \"é\"", seen.path("username").asString());
            assertEquals("[\"dev\",\"system:authenticated\"]", seen.path("groups").toString());
        }
        var issued = Pem.certificates(certificate).getFirst();
        assertEquals(
                Duration.ofMinutes(65),
                Duration.between(
                        issued.getNotBefore().toInstant(), issued.getNotAfter().toInstant()));
    }

    @Test
    void serverWithoutTheCasKeysSaysWhatItLacks(@TempDir Path pki) throws Exception {
        SharedSecrets.read(config.pkiDir()).write(pki);
        Files.delete(pki.resolve("raft-ca.key"));
        var thrown =
                assertThrows(
                        RejectedException.class,
                        () -> new ClusterTokens(admin.api(), pki).create(true, Optional.empty()));
        assertTrue(
                thrown.getMessage().contains("lacks raft-ca.key; copy them there"),
                thrown::getMessage);
    }

    private static JoinApi.Machine machine(String name, String proof) {
        return new JoinApi.Machine(name, "192.0.2.12", false, proof);
    }

    private static JoinToken create(String... options) {
        String command =
                run(
                        Stream.concat(Stream.of("token", "create"), Stream.of(options))
                                .toArray(String[]::new));
        assertTrue(command.startsWith("trireme join " + config.apiBind() + " --token "), command);
        var token = JoinToken.parse(command.split(" ", -1)[4]);
        awaitValid(token);
        return token;
    }

    private static void awaitValid(JoinToken token) {
        eventually().untilAsserted(() -> stranger.check(token, machine("new", "")));
    }

    private static String run(String... arguments) {
        var command = new CommandRun();
        int exit =
                command.run(
                        Stream.concat(Stream.of(arguments), Stream.of("--dir=" + folder))
                                .toArray(String[]::new));
        assertEquals(0, exit, command.err::toString);
        return command.out.toString();
    }

    private static void assertRejected(int code, String message, Executable call) {
        var thrown = assertThrows(ApiClientException.class, call);
        assertEquals(code, thrown.code(), thrown::getMessage);
        assertTrue(thrown.getMessage().contains(message), thrown::getMessage);
    }
}

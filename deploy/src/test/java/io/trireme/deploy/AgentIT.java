package io.trireme.deploy;

import static io.trireme.deploy.TestCluster.FIRST;
import static io.trireme.deploy.TestCluster.patiently;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.certificates.v1.CertificateSigningRequest;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import io.trireme.api.nodeclaim.NodeClaim;
import io.trireme.api.nodeclaim.RevokedNodes;
import io.trireme.api.pod.Amounts;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.informer.Informer;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.tls.TlsContexts;
import io.trireme.common.pem.Pem;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.ClusterPki;
import io.trireme.node.agent.Agent;
import io.trireme.node.agent.AgentAccess;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;
import io.trireme.node.agent.JoinConfig;
import io.trireme.node.agent.JoinConfig.TokenSource;
import io.trireme.node.kubelet.CloudConfig;
import io.trireme.node.kubelet.KubeletPolicy;
import io.trireme.node.kubelet.eviction.EvictionConfig;
import io.trireme.node.kubelet.fence.WatchdogSource;
import io.trireme.node.kubelet.image.ImageFiles;
import io.trireme.node.kubelet.image.ImageGcConfig;
import io.trireme.node.kubelet.pod.Sysctls;
import io.trireme.node.kubelet.shutdown.ShutdownConfig;
import io.trireme.node.loadbalancer.AnnouncedPool;
import io.trireme.node.offline.SavedStateMode;
import io.trireme.node.proxy.ProxyPorts;
import io.trireme.operations.join.ClusterTokens;
import io.trireme.operations.join.JoinClient;
import io.trireme.operations.join.OwnServerTokens;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/** Agents join a real control plane. None of them runs a part that changes the machine. */
@Timeout(600)
final class AgentIT {
    private static final KubeletPolicy UNUSED_POLICY =
            new KubeletPolicy(
                    Optional.empty(),
                    new EvictionConfig(List.of(), Duration.ZERO, Duration.ZERO),
                    Amounts.NONE,
                    new ImageGcConfig(100, 80, Duration.ZERO, Duration.ZERO),
                    new ShutdownConfig(Duration.ZERO, Duration.ZERO),
                    new Sysctls(List.of()),
                    Optional.empty(),
                    WatchdogSource.NONE,
                    ImageFiles.NONE);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final TokenSource NO_TOKEN = Optional::empty;

    @TempDir private static Path directory;
    @AutoClose private static TestCluster cluster;
    private static ApiClient admin;
    private static CaHash caHash;
    private static BootstrapToken token;

    @TempDir Path data;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.started(directory, 1);
        admin = cluster.client();
        caHash = ClusterTokens.caHash(cluster.ca());
        token = createToken(Optional.empty());
    }

    private static BootstrapToken createToken(Optional<Instant> expiration) throws Exception {
        return tokens().create(false, expiration).bootstrap();
    }

    private static ClusterTokens tokens() {
        return new ClusterTokens(admin, cluster.ca().getParent());
    }

    private AgentConfig config(String name, TokenSource source, URI... servers) {
        return config(
                name, new JoinConfig(List.of(servers), Optional.of(caHash), source, LIMIT), data);
    }

    static AgentConfig config(String name, JoinConfig join, Path data) {
        return new AgentConfig(
                join,
                data,
                name,
                List.of(InetAddress.ofLiteral("127.0.0.2")),
                new AgentConfig.KubeletSettings(
                        data.resolve("no.sock"),
                        data.resolve("logs"),
                        Map.of(),
                        List.of(),
                        110,
                        10250,
                        UNUSED_POLICY,
                        CloudConfig.NONE),
                data.resolve("cni"),
                data.resolve("volumes"),
                Duration.ZERO,
                new AgentConfig.DnsSettings(Optional.empty(), "cluster.local", Optional.empty()),
                ProxyPorts.NONE,
                EnumSet.allOf(AgentConfig.Part.class),
                SavedStateMode.NO_SECRETS,
                true);
    }

    private static Agent open(AgentConfig config, int daysAhead) throws Exception {
        var clock = InstantSource.offset(InstantSource.system(), Duration.ofDays(daysAhead));
        return Agent.open(config, clock, new SecureRandom());
    }

    private Agent join(String name) throws Exception {
        return open(config(name, () -> Optional.of(token), cluster.address()), 0);
    }

    private String[] command(String server, String tokenText, String hash) {
        return new String[] {
            "agent",
            "--server=" + server,
            "--token=" + tokenText,
            "--ca-hash=" + hash,
            "--data-dir=" + data,
            "--node-name=rejected",
            "--node-ip=127.0.0.2",
            "--disable=kubelet,network,proxy,dns"
        };
    }

    private static JsonNode whoAmI(Agent agent) throws InterruptedException {
        var call =
                new ApiCall(
                        "POST",
                        "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                        new TreeMap<>(Map.of("content-type", "application/json")),
                        "{}".getBytes(UTF_8));
        return ObjectCodec.read(agent.context().client().call(call).body(), JsonNode.class)
                .at("/status/userInfo");
    }

    private X509Certificate storedCertificate() throws IOException {
        return Pem.certificates(Files.readAllBytes(data.resolve("agent/kubelet-client.pem")))
                .getFirst();
    }

    /** A listener that only completes handshakes, with a certificate from the cluster's PKI. */
    private static SSLServerSocket handshakeOnlyServer(String file) throws IOException {
        Path pki = cluster.ca().getParent();
        var tls =
                TlsContexts.mutual(
                        cluster.ca(), pki.resolve(file + ".crt"), pki.resolve(file + ".key"));
        var listener =
                (SSLServerSocket)
                        tls.getServerSocketFactory()
                                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        listener.setNeedClientAuth(true);
        listener.setSoTimeout((int) LIMIT.toMillis());
        return listener;
    }

    private static Certificate nextClientCertificate(SSLServerSocket listener) throws IOException {
        try (var socket = (SSLSocket) listener.accept()) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private static void assertWatchDelivers(Informer<Service> informer, String name)
            throws InterruptedException {
        var service =
                new ServiceBuilder().withNewMetadata().withNamespace("default").withName(name);
        admin.resource(Service.class)
                .create(
                        service.endMetadata()
                                .withNewSpec()
                                .withClusterIP("None")
                                .endSpec()
                                .build());
        patiently().until(() -> informer.find(new ObjectKey("default", name)).isPresent());
    }

    private static Informer<Service> syncedInformer(Agent agent) {
        var informer = agent.context().informers().informer(Service.class);
        patiently().until(informer::hasSynced);
        return informer;
    }

    @Test
    void joinGivesTheNodesIdentityAndPrivateFiles() throws Exception {
        try (var agent = join("joined")) {
            assertEquals("system:node:joined", whoAmI(agent).path("username").asString());
            for (var type :
                    List.of(Service.class, EndpointSlice.class, Node.class, ServiceCIDR.class)) {
                agent.context().client().resource(type).list("", ListOptions.ALL);
            }
            assertEquals(
                    InetAddress.ofLiteral("203.0.113.1"),
                    AnnouncedPool.fetch(agent.context().client()).spans().getFirst().first());
            assertEquals("10.0.0.10\n", Files.readString(data.resolve("agent/cluster-dns")));
            assertEquals(
                    PosixFilePermissions.fromString("rw-------"),
                    Files.getPosixFilePermissions(data.resolve("agent/kubelet-client.pem")));
            var second = assertThrows(IOException.class, () -> join("joined"));
            assertEquals("another agent is using the data directory " + data, second.getMessage());
        }
    }

    @Test
    void restartNeedsNeitherTokenNorControlPlane() throws Exception {
        join("restarted").close();
        try (var gone = new TcpForwarder(cluster.address())) {
            gone.silence();
            open(config("restarted", NO_TOKEN, gone.address()), 0).close();
        }
        try (var agent = open(config("restarted", NO_TOKEN, cluster.address()), 0)) {
            assertEquals("system:node:restarted", whoAmI(agent).path("username").asString());
        }
        var renamed =
                assertThrows(
                        AgentConfigException.class,
                        () -> open(config("other", NO_TOKEN, cluster.address()), 0));
        assertTrue(renamed.getMessage().contains("not to node other"), renamed::getMessage);
    }

    @Test
    void wrongHashIsRejectedAndNothingIsStored() {
        String wrong = "sha256:" + "0".repeat(64);
        new CommandRun()
                .assertSaid(
                        78,
                        "does not match; the token was not sent: "
                                + cluster.address()
                                + ": its CA has the hash "
                                + caHash,
                        command(cluster.address().toString(), token.text(), wrong));
        assertFalse(Files.exists(data.resolve("agent/ca.crt")));
    }

    @Test
    void serverWithANodesCertificateIsNotTakenForAnApiServer() throws Exception {
        join("careful").close();
        Path pki = cluster.ca().getParent();
        var subject =
                new CertificateAuthority.Subject(
                        "system:node:n", List.of(), List.of("127.0.0.1"), true, false);
        CertificateAuthority.openOrCreate(pki, "ca", Instant.now())
                .issue(pki, "kubelet", subject, Instant.now());
        try (var kubelet = handshakeOnlyServer("kubelet");
                var _ =
                        open(
                                config(
                                        "careful",
                                        NO_TOKEN,
                                        URI.create("https://127.0.0.1:" + kubelet.getLocalPort())),
                                0);
                var socket = (SSLSocket) kubelet.accept()) {
            assertThrows(IOException.class, socket::startHandshake);
        }
    }

    @Test
    void tokenCreatePrintsACommandThatJoins() throws Exception {
        Path copy = copyServerConfig();
        var run = new CommandRun();
        assertEquals(
                0, run.run("token", "create", "--config=" + copy, "--ttl=5m"), run.err::toString);
        List<String> words = List.of(run.out.toString().strip().split(" "));
        assertEquals(
                List.of("trireme", "agent", "--server", cluster.address().toString(), "--token"),
                words.subList(0, 5));
        assertEquals(List.of("--ca-hash", caHash.toString()), words.subList(6, 8));
        var printed = BootstrapToken.parse(words.get(5));
        try (var agent =
                open(config("printed", () -> Optional.of(printed), cluster.address()), 0)) {
            assertEquals("system:node:printed", whoAmI(agent).path("username").asString());
        }
    }

    @Test
    void expiredTokenIsRejected() throws Exception {
        var expired = createToken(Optional.of(Instant.EPOCH));
        new CommandRun()
                .assertSaid(
                        78,
                        "bootstrap token " + expired.id() + " has expired",
                        command(cluster.address().toString(), expired.text(), caHash.toString()));
    }

    @Test
    void tokenOfAnotherGroupMayNotJoin() throws Exception {
        var other = createToken(Optional.empty());
        admin.resource(Secret.class)
                .patch(
                        new ObjectKey("kube-system", "bootstrap-token-" + other.id()),
                        PatchType.MERGE,
                        Map.of(
                                "stringData",
                                Map.of("auth-extra-groups", "system:bootstrappers:other")));
        patiently()
                .until(() ->
                        admin.resource(Secret.class)
                                .findCached("kube-system", "bootstrap-token-" + other.id())
                                .filter(secret ->
                                        new String(
                                                        Base64.getDecoder()
                                                                .decode(
                                                                        secret.getData()
                                                                                .get(
                                                                                        "auth-extra-groups")),
                                                        UTF_8)
                                                .endsWith("other"))
                                .isPresent());
        new CommandRun()
                .assertSaid(
                        78,
                        "must be in the group system:bootstrappers:trireme:nodes",
                        command(cluster.address().toString(), other.text(), caHash.toString()));
    }

    @Test
    void unreachableServerIsNamedAtTheTimeout() throws Exception {
        var gone = new TcpForwarder(cluster.address());
        gone.kill();
        var arguments =
                Stream.concat(
                        Stream.of(
                                command(
                                        gone.address().toString(),
                                        token.text(),
                                        caHash.toString())),
                        Stream.of("--join-timeout=1"));
        new CommandRun()
                .assertSaid(
                        1,
                        "cannot reach an API server: " + gone.address() + ": Connection refused",
                        arguments.toArray(String[]::new));
    }

    @Test
    void runningAgentRotatesItsCertificateWithoutAToken() throws Exception {
        join("rotated").close();
        register("rotated");
        var first = storedCertificate();
        try (var server = new TcpForwarder(cluster.address());
                var standby = handshakeOnlyServer("server-1-apiserver")) {
            // A stored endpoint is used only when the configured server fails.
            Files.writeString(
                    data.resolve("agent/api-servers"),
                    "https://127.0.0.1:" + standby.getLocalPort());
            try (var agent = open(config("rotated", NO_TOKEN, server.address()), 340)) {
                var informer = agent.context().informers().informer(Service.class);
                patiently().until(() -> !storedCertificate().equals(first));
                var recorded = List.of(first.getNotBefore().toInstant().toString());
                assertTrue(
                        admin
                                .resource(CertificateSigningRequest.class)
                                .list("", new ListOptions("", "", 0, ""))
                                .items()
                                .stream()
                                .map(CertificateSigningRequest::getSpec)
                                .filter(spec -> spec.getUsername().equals("system:node:rotated"))
                                .anyMatch(spec ->
                                        recorded.equals(
                                                spec.getExtra().get(NodeClaim.ISSUED_EXTRA))));
                assertWatchDelivers(informer, "after-rotation");
                server.kill();
                patiently()
                        .ignoreException(SSLPeerUnverifiedException.class)
                        .until(() -> nextClientCertificate(standby).equals(storedCertificate()));
            }
        }
    }

    @Test
    void expiredCertificateIsReplacedWithTheToken() throws Exception {
        join("expired").close();
        register("expired");
        var first = storedCertificate();
        var access = new AgentAccess(data, "expired");
        assertTrue(access.findUnexpiredTls(Instant.now()).isPresent());
        assertTrue(
                access.findUnexpiredTls(first.getNotAfter().toInstant().plusSeconds(1)).isEmpty());

        try (var agent =
                open(config("expired", () -> Optional.of(token), cluster.address()), 400)) {
            assertEquals("system:node:expired", whoAmI(agent).path("username").asString());
            assertNotEquals(first, storedCertificate());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {400, -400})
    void agentWithAWrongClockNeedsNoToken(int daysAhead) throws Exception {
        String name = "clock" + daysAhead;
        join(name).close();
        try (var agent = open(config(name, NO_TOKEN, cluster.address()), daysAhead)) {
            assertEquals("system:node:" + name, whoAmI(agent).path("username").asString());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {400, -400})
    void serversAgentReplacesACertificateThatIsOutOfDate(int issuedDaysAhead) throws Exception {
        String name = "own" + issuedDaysAhead;
        join(name).close();
        Path pki = cluster.ca().getParent();
        var subject =
                new CertificateAuthority.Subject(
                        "system:node:" + name, List.of("system:nodes"), List.of(), false, true);
        CertificateAuthority.openOrCreate(pki, "ca", Instant.now())
                .issue(data, "old", subject, Instant.now().plus(Duration.ofDays(issuedDaysAhead)));
        Files.writeString(
                certificateFile(),
                Files.readString(data.resolve("old.crt"))
                        + Files.readString(data.resolve("old.key")));
        var tokens =
                new OwnServerTokens(NO_TOKEN, data.resolve("server.yaml"), InstantSource.system());

        try (var agent = open(config(name, tokens, cluster.address()), 0)) {
            assertFalse(whoAmI(agent).has("username"));
            copyServerConfig();
            patiently().until(() -> whoAmI(agent).has("username"));
            storedCertificate().checkValidity();
        }
    }

    private Path copyServerConfig() throws IOException {
        return Files.copy(cluster.configurationFile(FIRST), data.resolve("server.yaml"));
    }

    /** Creates the Node as an agent's kubelet does, and waits until the claim is bound to it. */
    private static void register(String name) throws InterruptedException {
        var node =
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .withNewStatus()
                        .withNewNodeInfo()
                        .withKubeletVersion("v1.36.2+trireme")
                        .endNodeInfo()
                        .endStatus();
        String uid = admin.resource(Node.class).create(node.build()).getMetadata().getUid();
        patiently()
                .until(() ->
                        admin.resource(ConfigMap.class)
                                .findCached("kube-system", name + ".node-claim")
                                .filter(claim -> claim.getData().containsValue(uid))
                                .isPresent());
    }

    private static void deleteNode(String name) throws InterruptedException {
        admin.resource(Node.class).delete("", name, DeleteOptions.DEFAULT);
    }

    /** A client with the certificate that the agent has stored now. */
    private JoinClient asNode(String name) throws IOException {
        return new JoinClient(
                List.of(cluster.address()), new AgentAccess(data, name).findTls().orElseThrow());
    }

    private static void awaitRevoked(JoinClient node) {
        patiently().ignoreException(ApiClientException.class).until(node::isRevoked);
    }

    private Path certificateFile() {
        return data.resolve("agent/kubelet-client.pem");
    }

    private static void assertNameInUse(String name, Executable join) {
        String message = assertThrows(AgentConfigException.class, join).getMessage();
        assertTrue(message.startsWith("node " + name + " exists"), message);
        assertTrue(message.contains("kubectl delete node " + name), message);
    }

    @Test
    void compactedClaimStillRevokesAndItsNameCanJoinAgain() throws Exception {
        join("scaled").close();
        register("scaled");
        try (var first = asNode("scaled")) {
            deleteNode("scaled");
            awaitRevoked(first);
            // The controller does this after an hour.
            var configMaps = admin.resource(ConfigMap.class);
            ConfigMap claim = configMaps.require("kube-system", "scaled.node-claim");
            var _ =
                    configMaps.create(
                            new ConfigMapBuilder()
                                    .withNewMetadata()
                                    .withNamespace("kube-system")
                                    .withName(RevokedNodes.configMapName("scaled"))
                                    .endMetadata()
                                    .addToData(
                                            RevokedNodes.KEY,
                                            "scaled " + claim.getData().get("valid-from"))
                                    .build());
            assertTrue(configMaps.delete(claim));
            patiently()
                    .until(() ->
                            configMaps.findCached("kube-system", "scaled.node-claim").isEmpty());
            assertTrue(first.isRevoked());

            Files.delete(certificateFile());
            join("scaled").close();
            try (var second = asNode("scaled")) {
                second.requireReady();
            }
            assertTrue(first.isRevoked());
        }
    }

    @Test
    void nameIsTakenUntilItsNodeIsDeletedWhichRevokesTheCertificate() throws Exception {
        join("taken").close();
        register("taken");
        byte[] old = Files.readAllBytes(certificateFile());
        try (var first = asNode("taken")) {
            Files.delete(certificateFile());
            assertNameInUse("taken", () -> join("taken"));
            assertFalse(first.isRevoked());

            deleteNode("taken");
            awaitRevoked(first);
            assertTrue(
                    NodeClaim.isRevocation(
                            assertThrows(ApiClientException.class, first::requireReady).status()));
            first.deleteOwnNode();
            join("taken").close();
            register("taken");
            try (var second = asNode("taken")) {
                assertFalse(second.isRevoked());
                second.requireReady();
            }
            assertTrue(first.isRevoked());
        }
        // The first machine returns after its certificate has expired.
        Files.write(certificateFile(), old);
        assertNameInUse(
                "taken",
                () -> open(config("taken", () -> Optional.of(token), cluster.address()), 400));
    }

    @ParameterizedTest
    @EnumSource(HttpClient.Version.class)
    void deletingANodeEndsItsWatchesAndNoOthers(HttpClient.Version version) throws Exception {
        String suffix = version == HttpClient.Version.HTTP_2 ? "-h2" : "-h1";
        try (var revoked = watchOwnNode("watching" + suffix, version);
                var other = watchOwnNode("bystander" + suffix, version)) {
            deleteNode("watching" + suffix);

            assertTimeoutPreemptively(
                    LIMIT,
                    () ->
                            assertThrows(
                                    IOException.class,
                                    () -> revoked.transferTo(Writer.nullWriter())));
            var _ =
                    admin.resource(Node.class)
                            .patch(
                                    ObjectKey.clusterScoped("bystander" + suffix),
                                    PatchType.MERGE,
                                    Map.of("metadata", Map.of("labels", Map.of("seen", "later"))));
            assertTrue(other.lines().anyMatch(event -> event.contains("\"seen\":\"later\"")));
        }
    }

    private BufferedReader watchOwnNode(String name, HttpClient.Version version) throws Exception {
        Path own = data.resolve(name);
        var join =
                new JoinConfig(
                        List.of(cluster.address()),
                        Optional.of(caHash),
                        () -> Optional.of(token),
                        LIMIT);
        open(config(name, join, own), 0).close();
        register(name);
        var client =
                HttpClient.newBuilder()
                        .version(version)
                        .sslContext(new AgentAccess(own, name).findTls().orElseThrow())
                        .build();
        URI watch =
                cluster.address()
                        .resolve("/api/v1/nodes?watch=true&fieldSelector=metadata.name%3D" + name);
        var response =
                client.send(
                        HttpRequest.newBuilder(watch).build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        client.shutdown();
        assertEquals(200, response.statusCode());
        assertEquals(version, response.version());
        return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    @Test
    void interruptedJoinIsRepeatedAndOnlyTheLastCertificateIsValid() throws Exception {
        join("interrupted").close();
        try (var first = asNode("interrupted")) {
            Files.delete(certificateFile());
            try (var agent = join("interrupted")) {
                awaitRevoked(first);
                assertEquals("system:node:interrupted", whoAmI(agent).path("username").asString());
            }
        }
    }

    @Test
    void tokenForANodeJoinsBesideItsKubeletButAsNoOtherNode() throws Exception {
        join("a.shared").close();
        register("a.shared");
        register("b.shared");
        var named = tokens().create(false, Optional.empty(), Optional.of("a.shared")).bootstrap();
        try (var kubelet = asNode("a.shared")) {
            Files.delete(certificateFile());
            assertNameInUse(
                    "b.shared",
                    () -> open(config("b.shared", () -> Optional.of(named), cluster.address()), 0));
            open(config("a.shared", () -> Optional.of(named), cluster.address()), 0).close();
            assertFalse(kubelet.isRevoked());
        }
    }

    @Test
    void nodeThatJoinedWithoutAClaimWorksUntilItIsDeleted() throws Exception {
        var files =
                ClusterPki.openOrCreate(cluster.ca().getParent(), Instant.now()).issueNode("older");
        try (var node =
                new JoinClient(
                        List.of(cluster.address()),
                        TlsContexts.mutual(files.ca(), files.certificate(), files.key()))) {
            register("older");
            assertFalse(node.isRevoked());
            deleteNode("older");
            awaitRevoked(node);
        }
    }

    @Test
    void runningAgentWithAValidTokenJoinsAgainAfterItsNodeIsDeleted() throws Exception {
        try (var agent = join("deleted")) {
            register("deleted");
            var first = storedCertificate();
            deleteNode("deleted");
            patiently()
                    .until(() ->
                            whoAmI(agent).has("username") && !storedCertificate().equals(first));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"killed", "silent"})
    void callsAndWatchesMoveFromALostServer(String fault) throws Exception {
        join(fault).close();
        try (var one = new TcpForwarder(cluster.address());
                var two = new TcpForwarder(cluster.address());
                var agent = open(config(fault, NO_TOKEN, one.address(), two.address()), 0)) {
            var informer = syncedInformer(agent);
            patiently().until(() -> one.hasConnections() != two.hasConnections());
            var used = one.hasConnections() ? one : two;
            if (fault.equals("killed")) {
                used.kill();
            } else {
                used.silence();
            }
            assertTrue(
                    agent.context()
                            .client()
                            .resource(Service.class)
                            .find("default", "kubernetes")
                            .isPresent());
            assertWatchDelivers(informer, "after-" + fault);
        }
    }
}

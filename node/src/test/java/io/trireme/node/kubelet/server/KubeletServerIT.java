package io.trireme.node.kubelet.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Pod;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.api.codec.Json;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.LeakedConnections;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.RunningPods;
import io.trireme.serving.http.TestPki;

import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.SSLContext;

/** TLS, authentication and authorization. The tests of module deploy cover logs and streams. */
final class KubeletServerIT {
    private final TestPki pki = new TestPki("CN=cluster");

    /** One certificate, because its hash is part of the user whose decisions are cached. */
    private final TestPki.Identity reader = pki.client("CN=joe,O=readers");

    private final AtomicReference<Optional<KeyMaterial>> certificate =
            new AtomicReference<>(Optional.of(material(pki.server())));
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final Reviewer reviewer = new Reviewer();
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Boolean> slowPod = new CompletableFuture<>();
    private FakeMachine machine;
    private KubeletServer server;

    /** An API server that knows the token "good", and lets the group "readers" get anything. */
    private static final class Reviewer implements ApiTransport {
        final List<String> reviews = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> slowToken = new CompletableFuture<>();
        final AtomicInteger failuresLeft = new AtomicInteger();
        volatile boolean down;

        @Override
        public ApiResponse call(ApiCall call) {
            if (down || failuresLeft.getAndDecrement() > 0) {
                throw ApiUnreachableException.withoutEffect(
                        "connection refused", new IOException());
            }
            var spec = Json.parse(call.body()).path("spec");
            reviews.add(spec.toString());
            if (spec.path("token").asString("").startsWith("slow")) {
                slowToken.join();
            }
            String status =
                    spec.has("token")
                            ? "{\"authenticated\":%b,\"user\":{\"username\":\"sa\",\"uid\":\"7\",\"groups\":[\"readers\"],\"extra\":{\"k\":[\"v\"]}}}"
                                    .formatted(spec.path("token").asString().equals("good"))
                            : "{\"allowed\":%b}"
                                    .formatted(
                                            spec.path("groups").toString().contains("readers")
                                                    && spec.at("/resourceAttributes/verb")
                                                            .asString()
                                                            .equals("get"));
            return new ApiResponse(
                    201, new TreeMap<>(), ("{\"status\":" + status + "}").getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private record OnePod(CompletableFuture<Boolean> slowPod) implements RunningPods {
        @Override
        public boolean awaitSynced(Duration timeout) {
            return true;
        }

        @Override
        public List<Pod> pods() {
            return List.of(
                    ObjectCodec.read(
                            "{\"metadata\":{\"name\":\"web\"}}".getBytes(UTF_8), Pod.class));
        }

        @Override
        public Optional<Pod> findPod(String namespace, String name) {
            if (name.equals("slow")) {
                slowPod.join();
            }
            return pods().stream().filter(_ -> name.equals("web")).findFirst();
        }

        @Override
        public Optional<String> findSandboxId(String podUid) {
            return Optional.empty();
        }
    }

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        machine = new FakeMachine(root, FakeMachine.Layout.V2, problems);
        var loopback = InetAddress.getLoopbackAddress();
        var config =
                new KubeletServerConfig(
                        new InetSocketAddress(loopback, 0),
                        pem(pki.certificate()),
                        certificate::get);
        // None of these requests needs informers, Events or the runtime.
        var node =
                new NodeContext(
                        "n1",
                        loopback,
                        new ApiClient(reviewer),
                        null,
                        null,
                        eventLoops,
                        InstantSource.system(),
                        new SecureRandom(),
                        new MetricRegistry());
        server =
                KubeletServer.open(
                        config, node, null, new OnePod(slowPod), machine.reports, Optional.empty());
    }

    @AfterEach
    void close() throws InterruptedException {
        server.close();
        machine.close();
        assertFalse(eventLoops.isShuttingDown(), "the event loops are the agent's");
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    private static byte[] pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label)
                .getBytes(UTF_8);
    }

    private static byte[] pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyMaterial material(TestPki.Identity identity) {
        return new KeyMaterial(
                pem(identity.certificate()), pem("PRIVATE KEY", identity.key().getEncoded()));
    }

    private HttpResponse<String> send(SSLContext tls, String path, String token) throws Exception {
        var request =
                HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + server.address().getPort() + path));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private String get(SSLContext tls, String path, String token) throws Exception {
        var response = send(tls, path, token);
        return response.statusCode() + " " + response.body();
    }

    private String getAsReader(String path) throws Exception {
        return get(pki.clientTls(reader), path, "");
    }

    private Object servedCertificate() throws Exception {
        return send(pki.clientTls(), "/healthz", "")
                .sslSession()
                .orElseThrow()
                .getPeerCertificates()[0];
    }

    @Test
    void furtherAddressIsServedAlthoughAnotherIsTaken() throws Exception {
        int port = server.address().getPort();
        var taken = InetAddress.ofLiteral("127.0.0.2");
        var free = InetAddress.ofLiteral("127.0.0.3");

        try (var _ = new ServerSocket(port, 1, taken)) {
            server.listenAlso(List.of(server.address().getAddress(), taken, free));
        }

        try (Socket socket = pki.clientTls().getSocketFactory().createSocket(free, port)) {
            socket.getOutputStream()
                    .write("GET /pods HTTP/1.1\r\nHost: n1\r\n\r\n".getBytes(UTF_8));
            assertEquals("HTTP/1.1 401", new String(socket.getInputStream().readNBytes(12), UTF_8));
        }
        server.close();
        // The JDK closes a registered socket at its selector's next turn.
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThrows(IOException.class, () -> new Socket(free, port).close()));
    }

    @Test
    void localHealthPortServesOnlyTheHealth() throws Exception {
        InetSocketAddress address;
        try (var probe = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.4"))) {
            address = (InetSocketAddress) probe.getLocalSocketAddress();
        }
        var reported = new AtomicReference<List<String>>(List.of());

        try (var _ = LocalHealthPort.open(address, eventLoops, reported::get)) {
            assertEquals("200 ok", getPlain(address, "/healthz"));
            assertEquals("404 404 page not found\n", getPlain(address, "/pods"));
            assertEquals("404 404 page not found\n", getPlain(address, "/debug/pprof/"));
            reported.set(List.of("container runtime is down"));
            assertEquals("500 container runtime is down\n", getPlain(address, "/healthz"));
        }
    }

    private static String getPlain(InetSocketAddress address, String path) throws Exception {
        var uri = URI.create("http://" + address.getHostString() + ":" + address.getPort() + path);
        try (var http = HttpClient.newHttpClient()) {
            var response =
                    http.send(
                            HttpRequest.newBuilder(uri).build(),
                            HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    @Test
    void certificateCanArriveLateAndRotate() throws Exception {
        certificate.set(Optional.empty());
        assertThrows(IOException.class, this::servedCertificate);
        var first = pki.server();
        certificate.set(Optional.of(material(first)));
        assertEquals(first.certificate(), servedCertificate());
        var second = pki.server();
        certificate.set(Optional.of(material(second)));
        assertEquals(second.certificate(), servedCertificate());
        certificate.set(Optional.of(new KeyMaterial(new byte[1], new byte[1])));
        assertEquals(second.certificate(), servedCertificate());
    }

    @Test
    void requestWithoutValidCredentialsIsUnauthorized() throws Exception {
        var foreign = new TestPki("CN=cluster").client("CN=joe,O=readers");
        var expired =
                pki.issue("CN=joe,O=readers", KeyPurposeId.id_kp_clientAuth, Duration.ofHours(-1));
        assertEquals("401 Unauthorized", get(pki.clientTls(), "/healthz", ""));
        assertEquals("401 Unauthorized", get(pki.clientTls(), "/healthz", "bad"));
        assertEquals("401 Unauthorized", get(pki.clientTls(foreign), "/healthz", ""));
        assertEquals("401 Unauthorized", get(pki.clientTls(expired), "/healthz", ""));
    }

    @Test
    void reviewsNameTheUserAndTheNodeAndAreCached() throws Exception {
        assertEquals("200 ok", get(pki.clientTls(), "/healthz", "good"));
        assertEquals("200 ok", get(pki.clientTls(), "/healthz", "good"));
        assertEquals(
                List.of(
                        "{'token':'good'}",
                        "{'user':'sa','uid':'7','groups':['readers'],'extra':{'k':['v']},'resourceAttributes':{'verb':'get','version':'v1','resource':'nodes','subresource':'healthz','name':'n1'}}"),
                reviewer.reviews.stream().map(review -> review.replace('"', '\'')).toList());
    }

    @Test
    void userWithoutPermissionIsForbidden() throws Exception {
        assertEquals(
                "403 Forbidden (user=joe, verb=get, resource=nodes, subresource(s)=[metrics])",
                get(pki.clientTls(pki.client("CN=joe")), "/metrics", ""));
    }

    @Test
    void execNeedsCreateEvenByGet() throws Exception {
        assertEquals(
                "403 Forbidden (user=joe, verb=create, resource=nodes, subresource(s)=[proxy])",
                getAsReader("/exec/default/web/main"));
    }

    @Test
    void reviewIsRetriedWhileTheApiServerIsBrieflyUnavailable() throws Exception {
        reviewer.failuresLeft.set(2);
        assertEquals("200 ok", getAsReader("/healthz"));
    }

    @Test
    void withoutTheApiServerOnlyCachedDecisionsAllow() throws Exception {
        // The decision for a certificate that can be revoked is cached only for seconds.
        var component = pki.clientTls(pki.client("CN=system:reader,O=readers"));
        assertEquals("200 ok", get(component, "/healthz", ""));
        reviewer.down = true;

        assertEquals("200 ok", get(component, "/healthz", ""));
        assertEquals(
                "500 Authorization error (user=joe, verb=get, resource=nodes, subresource(s)=[pods proxy])",
                getAsReader("/pods"));
        assertEquals(503, send(pki.clientTls(), "/healthz", "good").statusCode());
    }

    @Test
    void healthNamesTheProblems() throws Exception {
        problems.add("container runtime is down");
        assertEquals(
                "500 [+]ping ok\n[-]kubelet failed: container runtime is down\nhealthz check failed\n",
                getAsReader("/healthz"));
    }

    @Test
    void healthChecksAreCounted() throws Exception {
        assertEquals("200 ok", getAsReader("/healthz"));
        String slis = getAsReader("/metrics/slis");
        assertTrue(
                slis.contains("kubernetes_healthcheck{name=\"kubelet\",type=\"healthz\"} 1"), slis);
    }

    @ParameterizedTest
    @CsvSource({"/logs/, log", "/runningpods/, pods proxy"})
    void nodeLogsAndRunningPodsNeedTheirSubresource(String path, String subresources)
            throws Exception {
        assertEquals(
                "403 Forbidden (user=eve, verb=get, resource=nodes, subresource(s)=[%s])"
                        .formatted(subresources),
                get(pki.clientTls(pki.client("CN=eve")), path, ""));
    }

    @Test
    void podsIsAPodList() throws Exception {
        var list = Json.parse(getAsReader("/pods").substring(4).getBytes(UTF_8));
        assertEquals("PodList", list.path("kind").asString());
        assertEquals("web", list.at("/items/0/metadata/name").asString());
    }

    @ParameterizedTest
    @CsvSource({
        "/stats/summary, stats, \"nodeName\":\"n1\"",
        "/metrics/resource, metrics, node_cpu_usage_seconds_total 10",
        "/metrics/cadvisor, metrics, machine_cpu_cores 2",
        "/metrics/probes, metrics, TYPE prober_probe_total counter",
        "/metrics/slis, metrics, TYPE kubernetes_healthcheck gauge",
        "/metrics, metrics, kubelet_node_name{node=\"n1\"} 1",
        "/configz, configz proxy, \"maxPods\":110"
    })
    void reportsNeedTheirSubresource(String path, String subresources, String content)
            throws Exception {
        String allowed = getAsReader(path);
        assertTrue(allowed.startsWith("200 ") && allowed.contains(content), allowed);
        assertEquals(
                "403 Forbidden (user=eve, verb=get, resource=nodes, subresource(s)=[%s])"
                        .formatted(subresources),
                get(pki.clientTls(pki.client("CN=eve")), path, ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/metrics/../pods",
                "/containerLogs/default/web",
                "/stats",
                "/checkpoint/default/web/main",
                "/debug/pprof/",
                "/logs/../lib"
            })
    void otherPathsAreNotFound(String path) throws Exception {
        assertEquals("404 404 page not found\n", getAsReader(path));
    }

    @Test
    void podAtItsLimitOfStreamsLeavesTheServerToOthers() throws Exception {
        String path = "/containerLogs/ns/slow/main";
        var request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "https://127.0.0.1:" + server.address().getPort() + path))
                        .build();
        var clients = new ArrayList<HttpClient>();
        var responses = new ArrayList<CompletableFuture<HttpResponse<String>>>();
        try {
            while (responses.size() < 10 * PodStreams.POD_STREAMS_MAX) {
                var http = HttpClient.newBuilder().sslContext(pki.clientTls(reader)).build();
                clients.add(http);
                // Connect first, so that the requests share one HTTP/2 connection.
                http.send(
                        HttpRequest.newBuilder(request.uri().resolve("/healthz")).build(),
                        HttpResponse.BodyHandlers.discarding());
                for (int stream = 0; stream < 200; stream++) {
                    responses.add(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
                }
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            responses.stream().filter(one -> !one.isDone()).count()
                                    == PodStreams.POD_STREAMS_MAX);

            assertEquals(
                    "429 too many log, exec, attach and port-forward streams: the limit is 256 for a pod and 896 for the node",
                    getAsReader(path));
            assertEquals(
                    "404 pod \"other\" does not exist",
                    getAsReader("/containerLogs/ns/other/main"));
        } finally {
            slowPod.complete(true);
            clients.forEach(HttpClient::close);
        }
        assertEquals("404 pod \"slow\" does not exist", getAsReader(path));
    }

    /** An HTTP/1.1 connection from a loopback address. */
    private Socket connect(SSLContext tls, String source) throws IOException {
        Socket socket =
                tls.getSocketFactory()
                        .createSocket(
                                server.address().getAddress(),
                                server.address().getPort(),
                                InetAddress.ofLiteral(source),
                                0);
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Returns the status of a health check, and leaves the connection open. */
    private static String check(Socket socket, String token) throws IOException {
        socket.getOutputStream()
                .write(
                        "GET /healthz HTTP/1.1\r\nHost: n1\r\nAuthorization: Bearer %s\r\n\r\n"
                                .formatted(token)
                                .getBytes(UTF_8));
        var response = new StringBuilder();
        while (!response.toString().endsWith("\r\n\r\nok")) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, "closed after: " + response);
            response.append((char) next);
        }
        return response.substring(9, 12);
    }

    /** The pod has the servers' address, as it has when it is masqueraded on a server's machine. */
    @Test
    void podWithTenTimesTheConnectionsCutsOffNeitherServersNorNeighbours() throws Exception {
        try (var ofServer = connect(pki.clientTls(reader), "127.0.0.1");
                var ofNeighbour = connect(pki.clientTls(), "127.0.0.2");
                var ofPod = connect(pki.clientTls(), "127.0.0.1");
                var leak = new LeakedConnections(server.address())) {
            assertEquals("200", check(ofServer, ""));
            assertEquals("200", check(ofNeighbour, "good"));
            assertEquals("200", check(ofPod, "good"));

            leak.openTenTimes(KubeletServer.CONNECTIONS_MAX);

            assertEquals("200 ok", getAsReader("/healthz"));
            assertEquals("200", check(ofServer, ""));
            assertEquals("200", check(ofNeighbour, "good"));
            assertEquals(-1, ofPod.getInputStream().read());
        }
    }

    @Test
    void podWithManyTokensLeavesReviewsForItsNeighbour() throws Exception {
        var health = URI.create("https://127.0.0.1:" + server.address().getPort() + "/healthz");
        var responses = new ArrayList<CompletableFuture<?>>();
        try (var http = HttpClient.newBuilder().sslContext(pki.clientTls()).build()) {
            try {
                http.send(
                        HttpRequest.newBuilder(health).build(),
                        HttpResponse.BodyHandlers.discarding());
                for (int i = 0; i < 160; i++) {
                    responses.add(
                            http.sendAsync(
                                    HttpRequest.newBuilder(health)
                                            .header("Authorization", "Bearer slow" + i)
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding()));
                }
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                responses.stream().filter(one -> !one.isDone()).count()
                                        == Authenticator.SOURCE_REVIEWS_MAX);

                try (var ofNeighbour = connect(pki.clientTls(), "127.0.0.2")) {
                    assertEquals("200", check(ofNeighbour, "good"));
                }
            } finally {
                reviewer.slowToken.complete(true);
            }
        }
    }
}

package io.trireme.deploy.kubelet;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.CertificateAuthority;
import io.trireme.config.pki.UserCertificate;
import io.trireme.deploy.TestCluster;
import io.trireme.operations.certificates.UserCertificateRoutes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The real kubectl, through a real API server and the kubelet's server, to a real containerd. */
@Timeout(180)
@Tag("root")
final class KubectlStreamsIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final KubeletFixture NODE = new KubeletFixture();
    private static final byte[] PAYLOAD = new byte[4 << 20];

    @TempDir static Path directory;
    private static Path payloadFile;
    private static int httpPort;

    /** A running kubectl, whose output goes to files. */
    private record Kubectl(Process process, Path stdoutFile, Path stderrFile)
            implements AutoCloseable {
        int exitCode() throws InterruptedException {
            assertTrue(process.waitFor(LIMIT), "kubectl did not exit");
            return process.exitValue();
        }

        String stdout() throws IOException {
            return Files.readString(stdoutFile);
        }

        String stderr() throws IOException {
            return Files.readString(stderrFile);
        }

        Kubectl succeeds() throws IOException, InterruptedException {
            assertEquals(0, exitCode(), stderr());
            return this;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        new Random(1).nextBytes(PAYLOAD);
        payloadFile = Files.write(directory.resolve("payload"), PAYLOAD);
        NODE.open(directory);
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            httpPort = free.getLocalPort();
        }
        NODE.run(
                "main",
                "echo one; printf '%020000d\\n' 2; echo three; exec httpd -f -h /tmp -p 127.0.0.1:"
                        + httpPort);
    }

    @AfterAll
    static void stop() {
        NODE.close();
    }

    @Test
    void revokedUserLosesADirectStreamFromTheKubelet() throws Exception {
        TestCluster cluster = NODE.controlPlane();
        var issued =
                UserCertificate.issue(
                        cluster.ca().getParent(),
                        CertificateAuthority.Subject.client("ann", "system:masters"),
                        Instant.now(),
                        Duration.ofHours(1));
        var tls =
                TlsContexts.mutual(
                        Files.readAllBytes(cluster.ca()),
                        issued.certificate().getBytes(UTF_8),
                        issued.key().getBytes(UTF_8));
        try (var ann = new HttpTransport(HttpTransportConfig.of(List.of(NODE.kubelet("")), tls));
                ApiStream log =
                        ann.stream(
                                ApiCall.get(
                                        "/containerLogs/default/web/main?follow=true&tailLines=1"))) {
            assertEquals(200, log.status());

            cluster.create(UserCertificateRoutes.REVOKE, "{user: ann}");

            assertThrows(
                    ApiUnreachableException.class,
                    () -> {
                        while (log.nextLine().isPresent()) {
                            // The log's last line comes first.
                        }
                    });
            assertEquals(403, ann.call(ApiCall.get("/pods")).status());
        }
    }

    /**
     * @param words split at spaces
     * @param more passed as they are
     */
    private static Kubectl kubectl(boolean webSockets, Path stdin, String words, String... more)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                "kubectl",
                                "--kubeconfig=" + NODE.controlPlane().kubeconfig(),
                                "--cache-dir=" + directory.resolve("cache")));
        command.addAll(List.of(words.split(" ")));
        command.addAll(List.of(more));
        var stdout = Files.createTempFile(directory, "stdout", "");
        var stderr = Files.createTempFile(directory, "stderr", "");
        var builder =
                new ProcessBuilder(command)
                        .redirectInput(stdin.toFile())
                        .redirectOutput(stdout.toFile())
                        .redirectError(stderr.toFile());
        builder.environment()
                .put("KUBECTL_REMOTE_COMMAND_WEBSOCKETS", Boolean.toString(webSockets));
        builder.environment().put("KUBECTL_PORT_FORWARD_WEBSOCKETS", Boolean.toString(webSockets));
        return new Kubectl(builder.start(), stdout, stderr);
    }

    private static Kubectl kubectl(String words, String... more) throws IOException {
        return kubectl(true, Path.of("/dev/null"), words, more);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void execCarriesLargeInputAndOutputAndTheExitCode(boolean webSockets) throws Exception {
        try (var exec =
                kubectl(
                        webSockets,
                        payloadFile,
                        "exec -i web -c main -- sh -c",
                        "cat; echo done >&2; exit 7")) {
            assertEquals(7, exec.exitCode(), exec.stderr());
            assertArrayEquals(PAYLOAD, Files.readAllBytes(exec.stdoutFile()));
            assertEquals("done\ncommand terminated with exit code 7\n", exec.stderr());
        }
    }

    /**
     * The input fits in a pipe: with more, containerd never finishes the exec, whoever calls it.
     */
    @Test
    void commandThatIgnoresItsInputStillReportsItsResult() throws Exception {
        var input = Files.write(directory.resolve("unread"), Arrays.copyOf(PAYLOAD, 16 * 1024));
        try (var exec =
                kubectl(true, input, "exec -i web -c main -- sh -c", "echo early; exit 3")) {
            assertEquals(3, exec.exitCode(), exec.stderr());
            assertEquals("early\n", exec.stdout());
        }
    }

    @Test
    void missingCommandIsReported() throws Exception {
        try (var exec = kubectl("exec web -c main -- nothing")) {
            assertEquals(1, exec.exitCode());
            assertTrue(exec.stderr().contains("executable file not found"), exec.stderr());
        }
    }

    @Test
    void attachSendsInputAndItsEnd() throws Exception {
        NODE.run("echo", "read line; echo got $line; cat; echo end");
        var input = Files.writeString(directory.resolve("line"), "hello\n");
        try (var attach = kubectl(true, input, "attach -qi web -c echo")) {
            attach.succeeds();
        }
        try (var logs = kubectl("logs -f web -c echo")) {
            assertEquals("got hello\nend\n", logs.succeeds().stdout());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copiedFileComesBackThroughPortForward(boolean webSockets) throws Exception {
        String name = "copy-" + webSockets;
        try (var cp =
                        kubectl(
                                webSockets,
                                payloadFile,
                                "cp -c main",
                                payloadFile.toString(),
                                "web:/tmp/" + name);
                var forward =
                        kubectl(
                                webSockets,
                                payloadFile,
                                "port-forward --address 127.0.0.1 web :" + httpPort);
                var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            cp.succeeds();
            String line =
                    await().atMost(LIMIT).until(forward::stdout, text -> text.contains(" -> "));
            var request =
                    HttpRequest.newBuilder(
                            URI.create("http://" + line.split(" ", -1)[2] + "/" + name));
            assertArrayEquals(
                    PAYLOAD,
                    http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()).body());
        }
    }

    /** kubectl falls back to SPDY without a word, so these handshakes are checked directly. */
    @ParameterizedTest
    @ValueSource(strings = {"v5.channel.k8s.io", "v4.channel.k8s.io"})
    void terminalIsResized(String protocol) throws Exception {
        String script =
                "until [ \"$(stty size 2>&1)\" = '33 101' ]; do usleep 50000; done; echo resized";
        String query =
                "container=main&stdin=1&stdout=1&tty=1&command=sh&command=-c&command="
                        + URLEncoder.encode(script, UTF_8);
        var channels = new Channels();
        try (var http = HttpClient.newBuilder().sslContext(NODE.adminTls()).build()) {
            var socket =
                    http.newWebSocketBuilder()
                            .subprotocols(protocol)
                            .buildAsync(webSocket("exec?" + query), channels)
                            .get();
            assertEquals(protocol, socket.getSubprotocol());
            socket.sendBinary(UTF_8.encode("\4{\"Width\":101,\"Height\":33}"), true).get();
            await().atMost(LIMIT).until(() -> channels.text(3).contains("\"status\":\"Success\""));
            assertEquals("resized\r\n", channels.text(1));
            socket.abort();
        }
    }

    @Test
    void tunnelledSpdyIsAccepted() throws Exception {
        // The JDK's client rejects the slash in this protocol's name.
        var server = NODE.controlPlane().address();
        try (var socket =
                NODE.adminTls()
                        .getSocketFactory()
                        .createSocket(server.getHost(), server.getPort())) {
            String request =
                    """
                    GET /api/v1/namespaces/default/pods/web/portforward HTTP/1.1
                    Host: localhost
                    Connection: Upgrade
                    Upgrade: websocket
                    Sec-WebSocket-Version: 13
                    Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
                    Sec-WebSocket-Protocol: SPDY/3.1+portforward.k8s.io

                    """;
            socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(UTF_8));
            var head =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                            .lines()
                            .takeWhile(line -> !line.isEmpty())
                            .toList();
            assertEquals("HTTP/1.1 101 Switching Protocols", head.getFirst());
            assertTrue(
                    head.stream()
                            .anyMatch(
                                    "Sec-WebSocket-Protocol: SPDY/3.1+portforward.k8s.io"
                                            ::equalsIgnoreCase),
                    head.toString());
        }
    }

    private static URI webSocket(String subresource) {
        return URI.create(
                "wss://"
                        + NODE.controlPlane().address().getAuthority()
                        + "/api/v1/namespaces/default/pods/web/"
                        + subresource);
    }

    @Test
    void tailCountsALongLineOnce() throws Exception {
        await().atMost(LIMIT)
                .until(() -> Files.readString(directory.resolve("main.log")).endsWith("three\n"));
        try (var logs = kubectl("logs web -c main --tail 2")) {
            assertEquals("0".repeat(19_999) + "2\nthree\n", logs.succeeds().stdout());
        }
    }

    @Test
    void logOfAWaitingContainerSaysWhy() throws Exception {
        try (var logs = kubectl("logs web -c waiting")) {
            assertEquals(1, logs.exitCode());
            assertEquals(
                    "Error from server (BadRequest): container \"waiting\" in pod \"web\" is waiting to start: trying and failing to pull image\n",
                    logs.stderr());
        }
    }

    @Test
    void followedLogContinuesAcrossRotationAndEndsWithTheContainer() throws Exception {
        NODE.run(
                "chatty",
                "after() { until [ -e /tmp/$1 ]; do usleep 50000; done; }; echo first; after a; awk 'BEGIN { while (n < 11000) printf \"%01000d\\n\", n++ }'; after b; echo last");
        try (var logs = kubectl("logs -f web -c chatty")) {
            await().atMost(LIMIT).until(logs::stdout, "first\n"::equals);
            kubectl("exec web -c chatty -- touch /tmp/a").succeeds();
            await().atMost(LIMIT).until(KubectlStreamsIT::chattyWasRotated);
            // The container may exit before this command has.
            kubectl("exec web -c chatty -- touch /tmp/b").exitCode();
            String expected =
                    IntStream.range(0, 11_000)
                            .mapToObj("%01000d\n"::formatted)
                            .collect(Collectors.joining("", "first\n", "last\n"));
            assertTrue(expected.equals(logs.succeeds().stdout()), "lines are missing or repeated");
        }
        assertTrue(Files.size(directory.resolve("chatty.log")) < 2 << 20);
    }

    private static boolean chattyWasRotated() throws IOException {
        try (var files = Files.list(directory)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("chatty.log."));
        }
    }

    @Test
    void serviceAccountGetsWhatItsRoleAllows() throws Exception {
        kubectl("create clusterrole scrape --verb get --resource nodes/metrics").succeeds();
        kubectl(
                        "create clusterrolebinding scrape --clusterrole scrape --serviceaccount default:default")
                .succeeds();
        String token = kubectl("create token default").succeeds().stdout().strip();

        assertTrue(get("/metrics", token).body().contains("trireme_kubelet_connections "));
        assertEquals(
                "Forbidden (user=system:serviceaccount:default:default, verb=get, resource=nodes, subresource(s)=[pods proxy])",
                get("/pods", token).body());
        assertEquals(401, get("/metrics", token + "x").statusCode());
    }

    private static HttpResponse<String> get(String path, String token) throws Exception {
        var tls = TlsContexts.trusting(Files.readAllBytes(NODE.controlPlane().ca()));
        try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
            var request =
                    HttpRequest.newBuilder(NODE.kubelet(path))
                            .header("Authorization", "Bearer " + token);
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    /** The text that arrived on each channel. */
    private static final class Channels implements WebSocket.Listener {
        private final Map<Integer, String> texts = new ConcurrentHashMap<>();
        private int channel = -1;

        String text(int number) {
            return texts.getOrDefault(number, "");
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            if (channel < 0 && data.hasRemaining()) {
                channel = data.get();
            }
            texts.merge(channel, UTF_8.decode(data).toString(), String::concat);
            channel = last ? -1 : channel;
            socket.request(1);
            return null;
        }
    }
}

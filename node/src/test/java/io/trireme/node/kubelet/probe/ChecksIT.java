package io.trireme.node.kubelet.probe;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trireme.common.loop.Wakeup;
import io.trireme.node.cri.GrpcContainerRuntime;
import io.trireme.node.kubelet.pod.ProbeState;
import io.trireme.node.kubelet.pod.Scene;
import io.trireme.node.kubelet.probe.v1.GrpcHealth;
import io.trireme.node.kubelet.probe.v1.HealthGrpc;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.task.Deadline;
import io.trireme.serving.client.OpenSslPeer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Network probes against servers on loopback. */
class ChecksIT {
    private final EventLoopGroup eventLoops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final GrpcContainerRuntime noRuntime =
            GrpcContainerRuntime.open(Path.of("/nonexistent/cri.sock"), eventLoops);
    private final Checks checks = new Checks(noRuntime, eventLoops);
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getPath();
                    requests.add(
                            exchange.getRequestHeaders().getFirst("Host")
                                    + exchange.getRequestURI());
                    if (path.equals("/silent")) {
                        return;
                    }
                    var targets =
                            Map.of(
                                    "/local",
                                    "/500",
                                    "/foreign",
                                    "http://127.0.0.2:1/",
                                    "/loop",
                                    "/loop");
                    if (targets.containsKey(path)) {
                        exchange.getResponseHeaders().add("Location", targets.get(path));
                    }
                    exchange.sendResponseHeaders(
                            targets.containsKey(path) ? 302 : path.equals("/500") ? 500 : 200, 0);
                    exchange.getResponseBody().write("moved".getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.stop(0);
        noRuntime.close();
        eventLoops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }

    private String probe(String handler, int timeoutSeconds) throws InterruptedException {
        Container container =
                Scene.pod(
                                "{'containers':[{'ports':[{'name':'web','containerPort':%d}],'livenessProbe':{'timeoutSeconds':%d,%s}}]}"
                                        .formatted(
                                                server.getAddress().getPort(),
                                                timeoutSeconds,
                                                handler))
                        .getSpec()
                        .getContainers()
                        .getFirst();
        CheckResult result =
                checks.probe(
                        container.getLivenessProbe(),
                        new CheckTarget(container, "id", "127.0.0.1"));
        return (result.outcome() + " " + result.message())
                .strip()
                .replace(":" + server.getAddress().getPort(), ":PORT");
    }

    private String get(String path) throws InterruptedException {
        return probe("'httpGet':{'port':'web','path':'" + path + "'}", 30);
    }

    @Test
    void httpProbeSendsItsHostHeaderAndEscapesItsPath() throws InterruptedException {
        assertEquals(
                "SUCCESS",
                probe(
                        "'httpGet':{'port':'web','path':'a b\\r\\n?x=1','httpHeaders':[{'name':'host','value':'shop'}]}",
                        30));
        assertEquals(List.of("shop/a%20b%0D%0A?x=1"), requests);
    }

    @Test
    void emptyValueRemovesADefaultHeader() throws InterruptedException {
        var names = new CopyOnWriteArrayList<String>();
        server.createContext(
                "/names",
                exchange -> {
                    names.addAll(exchange.getRequestHeaders().keySet());
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        assertEquals(
                "SUCCESS",
                probe(
                        "'httpGet':{'port':'web','path':'names','httpHeaders':[{'name':'accept','value':''},{'name':'User-Agent'}]}",
                        30));
        assertEquals(List.of("Connection", "Host"), names.stream().sorted().toList());
    }

    @Test
    void lineBreakInAHeaderSendsNothing() throws InterruptedException {
        assertTrue(
                probe(
                                "'httpGet':{'port':'web','httpHeaders':[{'name':'a','value':'1\\r\\nb: 2'}]}",
                                30)
                        .startsWith("UNKNOWN"));
        assertEquals(List.of(), requests);
    }

    @Test
    void redirectsAreFollowedOnlyOnTheSameHost() throws InterruptedException {
        assertEquals("FAILURE HTTP probe failed with statuscode: 500", get("/local"));
        assertEquals("SUCCESS Probe terminated redirects, Response body: moved", get("/foreign"));
        assertEquals(
                "FAILURE Get \"http://127.0.0.1:PORT/loop\": stopped after 10 redirects",
                get("/loop"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
                "HTTP/1.1 200 OK\r\nLink: LONG\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
                "HTTP/1.1 200 OK\r\nBuild Number: 7\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n"
            })
    void httpsProbeAcceptsAnEmptySubjectAndWhatGoParses(String response, @TempDir Path directory)
            throws Exception {
        try (var openssl = new OpenSslPeer(directory)) {
            openssl.issue("pod", OpenSslPeer.KUBEBUILDER);
            int port = openssl.serveOnce("pod", response.replace("LONG", "a".repeat(12_000)));

            assertEquals("SUCCESS", probe("'httpGet':{'scheme':'HTTPS','port':" + port + "}", 30));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nok",
                "HTTP/1.1 200 OK\n\nok\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 500000\r\n\r\nLONG"
            })
    void httpProbeReadsABodyToTheCloseOrToItsLimit(String response) throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            listener.setSoTimeout(30_000);
            var result =
                    thread.submit(
                            () -> probe("'httpGet':{'port':" + listener.getLocalPort() + "}", 30));
            try (var socket = listener.accept()) {
                socket.getOutputStream()
                        .write(
                                response.replace("LONG", "b".repeat(Checks.OUTPUT_BYTES_MAX))
                                        .getBytes(UTF_8));
                if (!response.contains("Content-Length")) {
                    socket.shutdownOutput();
                }

                assertEquals("SUCCESS", result.get());
            }
        }
    }

    @Test
    void redirectToAnotherHostGivesAWarningEvent() {
        Pod pod =
                Scene.pod(
                        "{'containers':[{'name':'a','readinessProbe':{'timeoutSeconds':30,'httpGet':{'path':'/foreign','port':%d}}}]}"
                                .formatted(server.getAddress().getPort()));
        var target = new CheckTarget(pod.getSpec().getContainers().getFirst(), "id", "127.0.0.1");
        try (var node = new FakeNode();
                var prober =
                        new ContainerProber(
                                new ContainerProber.Parts(
                                        checks, node.context.events(), new Wakeup()),
                                pod,
                                "",
                                target,
                                Deadline.now())) {
            prober.start(new ProbeState(false, false, Optional.empty()));
            await().atMost(Duration.ofMinutes(1)).until(() -> prober.state().ready());
            assertEquals(
                    "Warning ProbeWarning: Readiness probe warning: Probe terminated redirects, Response body: moved",
                    node.events.getFirst());
        }
    }

    @Test
    void silentServerFailsAtTheTimeout() throws InterruptedException {
        assertTrue(
                probe("'httpGet':{'port':'web','path':'/silent'}", 1)
                        .contains("deadline exceeded"));
    }

    @Test
    void handshakeThatTricklesFailsAtTheTimeout() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            listener.setSoTimeout(30_000);
            var result =
                    thread.submit(() ->
                            probe(
                                    "'httpGet':{'scheme':'HTTPS','port':"
                                            + listener.getLocalPort()
                                            + "}",
                                    2));
            try (var socket = listener.accept()) {
                // The header of a TLS record of 16,000 bytes.
                socket.getOutputStream().write(new byte[] {22, 3, 3, 0x3e, (byte) 0x80});
                await().atMost(Duration.ofMinutes(1))
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> {
                            if (!result.isDone()) {
                                socket.getOutputStream().write(0);
                            }
                            return result.isDone();
                        });
            }
            assertTrue(result.get().contains("deadline exceeded"), result.get());
        }
    }

    @Test
    void tcpProbeFollowsTheListener() throws InterruptedException {
        assertEquals("SUCCESS", probe("'tcpSocket':{'port':'web'}", 30));
        server.stop(0);
        assertEquals(
                "FAILURE dial tcp 127.0.0.1:PORT: connect: connection refused",
                probe("'tcpSocket':{'port':'web'}", 30));
    }

    @Test
    void grpcProbeReportsTheServingStatus() throws IOException, InterruptedException {
        var health =
                new HealthGrpc.HealthImplBase() {
                    @Override
                    public void check(
                            GrpcHealth.HealthCheckRequest request,
                            StreamObserver<GrpcHealth.HealthCheckResponse> response) {
                        response.onNext(
                                GrpcHealth.HealthCheckResponse.newBuilder()
                                        .setStatusValue(request.getService().isEmpty() ? 1 : 2)
                                        .build());
                        response.onCompleted();
                    }
                };
        var grpc =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(health)
                        .build()
                        .start();
        try {
            assertEquals("SUCCESS", probe("'grpc':{'port':" + grpc.getPort() + "}", 30));
            assertEquals(
                    "FAILURE service unhealthy (responded with \"NOT_SERVING\")",
                    probe("'grpc':{'service':'db','port':" + grpc.getPort() + "}", 30));
        } finally {
            grpc.shutdownNow();
        }
    }

    @Test
    void execProbeWithoutARuntimeCountsForNothing() throws InterruptedException {
        assertTrue(
                probe("'exec':{'command':['true']}", 1)
                        .startsWith("UNKNOWN rpc error: code = Unavailable"));
    }
}

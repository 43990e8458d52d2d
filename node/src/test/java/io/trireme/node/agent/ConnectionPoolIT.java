package io.trireme.node.agent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.serving.TextReply;
import io.trireme.serving.http.HttpServer;
import io.trireme.serving.http.PlainTextFailures;
import io.trireme.serving.http.RequestHandler;
import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** The pool against a real HTTP/2 server with the API server's limits. */
@Timeout(120)
final class ConnectionPoolIT {
    private final CountDownLatch finish = new CountDownLatch(1);
    private final AtomicInteger slowCalls = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private HttpServer server;
    private ConnectionPool pool;

    @BeforeEach
    void open(@TempDir Path directory) {
        var pki = new TestPki("CN=cluster");
        var config =
                new HttpServerConfig(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        pki.writeServerFiles(directory),
                        HttpServerConfig.Limits.DEFAULT);
        server =
                HttpServer.open(
                        config,
                        this::handle,
                        new PlainTextFailures(),
                        InstantSource.system(),
                        new MetricRegistry());
        var client =
                HttpTransportConfig.of(
                                List.of(
                                        URI.create(
                                                "https://127.0.0.1:" + server.address().getPort())),
                                pki.clientTls())
                        .withLimits(
                                Duration.ofMinutes(1),
                                Duration.ofMinutes(1),
                                Duration.ofMinutes(1));
        pool =
                new ConnectionPool(() -> {
                    connections.incrementAndGet();
                    return new HttpTransport(client);
                });
    }

    @AfterEach
    void close() {
        finish.countDown();
        pool.close();
        server.close();
    }

    private void handle(ApiRequest request, RequestHandler.Target target)
            throws IOException, InterruptedException {
        if (request.path().equals("/watch")) {
            target.send(
                    new ApiReply.Streaming(
                            200,
                            HttpHeaders.of("Content-Type", "text/plain"),
                            sink -> {
                                sink.write("event\n".getBytes(UTF_8));
                                sink.flush();
                                finish.await();
                            }));
            return;
        }
        if (request.path().equals("/slow")) {
            slowCalls.incrementAndGet();
            finish.await();
        }
        target.send(TextReply.of(200, "ok"));
    }

    private List<ApiStream> watch(int count) throws Exception {
        Callable<ApiStream> open = () -> pool.stream(ApiCall.get("/watch"));
        var streams = new ArrayList<ApiStream>();
        try (var threads = Executors.newFixedThreadPool(16)) {
            for (var opened : threads.invokeAll(Collections.nCopies(count, open))) {
                streams.add(opened.get());
                assertTrue(streams.getLast().nextLine().isPresent());
            }
        }
        return streams;
    }

    @Test
    void heartbeatsPassThreeThousandWatchesAndHundredsOfStuckCalls() throws Exception {
        watch(3000);
        var stuck = new ArrayList<Future<ApiResponse>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 10 * ConnectionPool.CALLS_MAX; i++) {
                stuck.add(threads.submit(() -> pool.call(ApiCall.get("/slow"))));
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> slowCalls.get() >= ConnectionPool.CALLS_MAX);

            for (String path :
                    List.of(
                            "/readyz",
                            "/api/v1/nodes/n1/status",
                            "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n1")) {
                assertEquals(200, pool.call(ApiCall.get(path)).status());
            }

            assertEquals(ConnectionPool.CALLS_MAX, slowCalls.get());
            finish.countDown();
            for (var call : stuck) {
                assertEquals(200, call.get().status());
            }
        }
        assertEquals(16, connections.get());
    }

    @Test
    void furtherConnectionLastsAsLongAsItsWatches() throws Exception {
        List<ApiStream> usual = watch(100);
        usual.getFirst().close();
        usual.getFirst().close();
        watch(1);
        assertEquals(1, connections.get());

        watch(1).getFirst().close();
        watch(1);

        assertEquals(3, connections.get());
    }
}

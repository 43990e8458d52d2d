package io.trireme.client.http;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.tls.TlsContexts;

import jdk.management.VirtualThreadSchedulerMXBean;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ssl.SSLParameters;

class HttpTransportTest {
    private static final TestPki PKI = TestPki.create();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final CountDownLatch over = new CountDownLatch(1);
    private HttpsServer server;
    private HttpTransport transport;

    @BeforeEach
    void startServer() throws IOException {
        server = open();
        transport = new HttpTransport(config(uri()));
    }

    @Test
    void oneOfManyGetsResponsesWhileEveryCarrierThreadIsBusy() throws Exception {
        server.stop(0);
        server = open(Runnable::run);
        server.createContext(
                "/",
                exchange -> {
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        int carriers =
                ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                        .getParallelism();
        var busy = new CountDownLatch(carriers);
        for (int i = 0; i < carriers; i++) {
            threads.execute(() -> {
                busy.countDown();
                while (over.getCount() > 0) {
                    Thread.onSpinWait();
                }
            });
        }
        busy.await();

        try (var many = HttpTransport.oneOfMany(config(uri()), Duration.ofSeconds(10))) {
            assertEquals(204, many.call(ApiCall.get("/")).status());
        } finally {
            over.countDown();
        }
    }

    private HttpsServer open() throws IOException {
        return open(threads);
    }

    private HttpsServer open(Executor handlers) throws IOException {
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(PKI.serverContext()) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                        wanted.setNeedClientAuth(true);
                        parameters.setSSLParameters(wanted);
                    }
                });
        server.setExecutor(handlers);
        server.start();
        return server;
    }

    @AfterEach
    void stop() {
        over.countDown();
        transport.close();
        server.stop(0);
        threads.shutdownNow();
    }

    @Test
    void callCarriesHeadersAndTheClientCertificate() throws InterruptedException {
        serve(exchange -> {
            var tls = (HttpsExchange) exchange;
            String answer =
                    tls.getSSLSession().getPeerPrincipal().getName()
                            + " "
                            + exchange.getRequestHeaders().getFirst("user-agent")
                            + " "
                            + new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            reply(exchange, 201, answer);
        });

        var response =
                transport.call(
                        new ApiCall(
                                "POST",
                                "/api/v1/x?y=z",
                                new TreeMap<>(Map.of("user-agent", "me")),
                                "body".getBytes(UTF_8)));

        assertEquals(201, response.status());
        assertEquals("CN=client me body", new String(response.body(), UTF_8));
    }

    @Test
    void refusedConnectionGoesOnToTheNextServerEvenForAWrite() throws Exception {
        serve(exchange -> reply(exchange, 200, "here"));
        try (var silent = silent();
                var more = new HttpTransport(config(uri(silent.getLocalPort()), uri()))) {
            assertEquals("here", new String(more.call(post()).body(), UTF_8));
        }
    }

    @Test
    void noServerAtAllIsWithoutEffect() throws Exception {
        try (var one = silent();
                var other = silent();
                var none =
                        new HttpTransport(
                                config(uri(one.getLocalPort()), uri(other.getLocalPort())))) {
            var failure = assertThrows(ApiUnreachableException.class, () -> none.call(post()));
            assertFalse(failure.outcomeUnknown());
        }
    }

    @Test
    void brokenWriteIsNotRepeatedAndItsOutcomeIsUnknown() throws Exception {
        var seen = new AtomicInteger();
        serve(exchange -> {
            seen.incrementAndGet();
            exchange.close();
        });
        try (var more = new HttpTransport(config(uri(), uri()))) {
            var failure = assertThrows(ApiUnreachableException.class, () -> more.call(post()));

            assertTrue(failure.outcomeUnknown());
            assertTrue(failure.getMessage().endsWith("; it may or may not have been applied"));
            assertEquals(1, seen.get());
        }
    }

    @Test
    void brokenReadIsRepeatedEvenIfThereIsOneAddress() throws InterruptedException {
        var seen = new AtomicInteger();
        serve(exchange -> {
            if (seen.incrementAndGet() == 1) {
                exchange.sendResponseHeaders(200, 100);
                exchange.getResponseBody().write("half".getBytes(UTF_8));
                exchange.close();
            } else {
                reply(exchange, 200, "whole");
            }
        });

        assertEquals("whole", new String(transport.call(ApiCall.get("/x")).body(), UTF_8));
        assertEquals(2, seen.get());
    }

    @Test
    void brokenReadOfTheHistoryIsNotRepeated() {
        var seen = new AtomicInteger();
        serve(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/version")) {
                reply(exchange, 200, "up");
            } else {
                seen.incrementAndGet();
                exchange.sendResponseHeaders(200, 100);
                exchange.close();
            }
        });

        var failed =
                assertThrows(
                        ApiUnreachableException.class,
                        () -> transport.call(ApiCall.get("/trireme/v1/history?kind=tree")));

        assertTrue(failed.getMessage().endsWith("not sent to another server"), failed::toString);
        assertEquals(1, seen.get());
    }

    @Test
    void callThatHangsEndsAtItsLimit() {
        serve(_ -> awaitOver());
        try (var hasty = hasty()) {
            assertThrows(ApiUnreachableException.class, () -> hasty.call(post()));
        }
    }

    @Test
    void callWhoseAnswerStopsInTheMiddleEndsAtItsLimit() {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write("half".getBytes(UTF_8));
            exchange.getResponseBody().flush();
            awaitOver();
        });
        try (var hasty = hasty(Duration.ofSeconds(2))) {
            // The limit includes the handshake, which may take longer on a busy machine.
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            assertThrows(ApiUnreachableException.class, () -> hasty.call(post()))
                                    .outcomeUnknown());
        }
    }

    /** Of a machine that lost its power nothing comes, not even the end of a connection. */
    @Test
    void serverThatIsSilentIsLeftByCallersThatGiveUp() throws IOException {
        serve(_ -> awaitOver());
        var other = open();
        other.createContext("/", exchange -> reply(exchange, 200, "here"));
        try (var more = new HttpTransport(config(uri(), uri(other.getAddress().getPort())))) {
            await().until(() -> callAsAnElectionDoes(more).equals("here"));
        } finally {
            other.stop(0);
        }
    }

    private String callAsAnElectionDoes(HttpTransport candidate) throws Exception {
        var call = threads.submit(() -> candidate.call(post()));
        try {
            return new String(call.get(500, TimeUnit.MILLISECONDS).body(), UTF_8);
        } catch (TimeoutException _) {
            return "";
        } finally {
            call.cancel(true);
        }
    }

    private HttpTransport hasty() {
        return hasty(Duration.ofMillis(300));
    }

    private HttpTransport hasty(Duration callLimit) {
        var limit = Duration.ofSeconds(5);
        return new HttpTransport(config(uri()).withLimits(limit, callLimit, limit));
    }

    @Test
    void streamGivesLinesAsTheyCome() throws InterruptedException {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            var out = exchange.getResponseBody();
            for (var part : List.of("on", "e\ntwo\n", "\nth", "ree")) {
                out.write(part.getBytes(UTF_8));
                out.flush();
            }
            exchange.close();
        });

        try (var stream = transport.stream(ApiCall.get("/watch"))) {
            assertEquals(200, stream.status());
            assertArrayEquals("one".getBytes(UTF_8), stream.nextLine().orElseThrow());
            assertArrayEquals("two".getBytes(UTF_8), stream.nextLine().orElseThrow());
            assertArrayEquals(new byte[0], stream.nextLine().orElseThrow());
            assertArrayEquals("three".getBytes(UTF_8), stream.nextLine().orElseThrow());
            assertTrue(stream.nextLine().isEmpty());
        }
    }

    @Test
    void silentStreamEndsAtTheIdleLimit() throws InterruptedException {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("one\n".getBytes(UTF_8));
            exchange.getResponseBody().flush();
            awaitOver();
        });
        var limits = Duration.ofSeconds(5);
        try (var hasty =
                        new HttpTransport(
                                config(uri()).withLimits(limits, limits, Duration.ofMillis(300)));
                var stream = hasty.stream(ApiCall.get("/watch"))) {
            assertTrue(stream.nextLine().isPresent());

            assertThrows(ApiUnreachableException.class, stream::nextLine);
        }
    }

    @Test
    void silentStreamFailsWhenACallToItsServerTimesOut() throws Exception {
        serve(exchange -> {
            if (exchange.getRequestURI().getPath().equals("/watch")) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().flush();
            }
            awaitOver();
        });
        // Two addresses of one server, so that a slow first handshake changes nothing.
        var config = config(uri(), uri());
        var limit = Duration.ofSeconds(2);
        try (var more = new HttpTransport(config.withLimits(limit, limit, Duration.ofHours(1)));
                var stream =
                        await().atMost(Duration.ofMinutes(1))
                                .ignoreException(ApiUnreachableException.class)
                                .until(() -> more.stream(ApiCall.get("/watch")), _ -> true)) {
            var read = threads.submit(stream::nextLine);

            assertThrows(ApiUnreachableException.class, () -> more.call(post()));

            var failure =
                    assertThrows(ExecutionException.class, () -> read.get(20, TimeUnit.SECONDS));
            assertEquals(
                    "the connection broke: a call to " + uri() + " timed out",
                    failure.getCause().getMessage());
        }
    }

    @Test
    void streamThatReceivedDataDuringTheCallGoesOn() throws InterruptedException {
        var stream = new LineStream(200, new TreeMap<>(), Duration.ofHours(1));
        long callBegan = System.nanoTime();
        stream.onNext(List.of());

        stream.failIfSilentSince(callBegan, new IOException("timed out"));

        stream.onSubscribe(
                new Flow.Subscription() {
                    @Override
                    public void request(long count) {
                        stream.onNext(List.of(ByteBuffer.wrap("one\n".getBytes(UTF_8))));
                    }

                    @Override
                    public void cancel() {
                        throw new AssertionError("cancelled");
                    }
                });
        assertArrayEquals("one".getBytes(UTF_8), stream.nextLine().orElseThrow());
    }

    @Test
    void closingAStreamEndsAWaitingRead() throws InterruptedException {
        serve(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
            awaitOver();
        });
        try (var stream = transport.stream(ApiCall.get("/watch"))) {
            var closer = Thread.ofVirtual().start(stream::close);

            assertTrue(stream.nextLine().isEmpty());
            closer.join();
        }
    }

    @Test
    void serverOfAnotherCaIsNotTalkedTo() throws InterruptedException {
        serve(exchange -> reply(exchange, 200, "secret"));
        var foreign = TlsContexts.trusting(TestPki.create().ca());
        try (var wary = new HttpTransport(HttpTransportConfig.of(List.of(uri()), foreign))) {
            assertThrows(ApiUnreachableException.class, () -> wary.call(ApiCall.get("/api")));
        }
    }

    private void awaitOver() {
        try {
            over.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void serve(HttpHandler handler) {
        server.createContext("/", handler);
    }

    private static void reply(HttpExchange exchange, int status, String text) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private static ApiCall post() {
        return new ApiCall("POST", "/api/v1/x", new TreeMap<>(), "{}".getBytes(UTF_8));
    }

    private URI uri() {
        return uri(server.getAddress().getPort());
    }

    private static URI uri(int port) {
        return URI.create("https://127.0.0.1:" + port);
    }

    /** Has a port, so that nobody else listens there, and does not listen itself. */
    private static Socket silent() throws IOException {
        var socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }

    private static HttpTransportConfig config(URI... servers) {
        // The first TLS handshake of a JVM takes seconds on a busy machine.
        var config = HttpTransportConfig.of(List.of(servers), PKI.clientContext());
        return config.withLimits(config.callLimit(), config.callLimit(), config.idleLimit());
    }
}

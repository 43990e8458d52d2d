package io.trireme.node.agent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

final class ApiBalancerTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ApiCall READ = ApiCall.get("/api");
    private static final ApiCall WRITE = new ApiCall("POST", "/api", new TreeMap<>(), new byte[0]);

    private enum State {
        READY,
        NOT_READY,
        KILLED,
        DIES_AFTER_WRITE,
        SILENT
    }

    /** A server whose responses hold its name. */
    private static final class FakeServer {
        final URI url;
        final AtomicInteger writes = new AtomicInteger();
        final AtomicInteger connections = new AtomicInteger();
        volatile State state = State.READY;

        FakeServer(String name) {
            url = URI.create("https://" + name + ":6443");
        }
    }

    private static final class FakeConnection implements ApiTransport {
        private final FakeServer server;
        private final CountDownLatch closed = new CountDownLatch(1);

        FakeConnection(FakeServer server) {
            this.server = server;
            server.connections.incrementAndGet();
        }

        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            State state = server.state;
            if (state == State.KILLED) {
                throw ApiUnreachableException.withoutEffect("connection refused", null);
            }
            if (!call.readOnly() && state != State.NOT_READY) {
                server.writes.incrementAndGet();
            }
            if (state == State.DIES_AFTER_WRITE) {
                server.state = State.KILLED;
                throw ApiUnreachableException.outcomeUnknown("connection reset", null);
            }
            if (state == State.SILENT) {
                closed.await();
                throw ApiUnreachableException.withoutEffect("closed", null);
            }
            return new ApiResponse(
                    state == State.READY ? 200 : 503,
                    new TreeMap<>(),
                    server.url.getHost().getBytes(UTF_8));
        }

        @Override
        public ApiStream stream(ApiCall call) {
            return new QuietStream(new CountDownLatch(1));
        }

        @Override
        public synchronized void close() {
            if (closed.getCount() > 0) {
                server.connections.decrementAndGet();
                closed.countDown();
            }
        }
    }

    private record QuietStream(CountDownLatch closed) implements ApiStream {
        @Override
        public int status() {
            return 200;
        }

        @Override
        public SortedMap<String, String> headers() {
            return new TreeMap<>();
        }

        @Override
        public Optional<byte[]> nextLine() throws InterruptedException {
            assertTrue(closed.await(LIMIT.toSeconds(), TimeUnit.SECONDS), "the watch did not move");
            return Optional.empty();
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    private final FakeServer a = new FakeServer("a");
    private final FakeServer b = new FakeServer("b");
    private final FakeServer c = new FakeServer("c");
    private final List<FakeServer> servers = List.of(a, b, c);

    private ApiBalancer open(Duration checkInterval) {
        return open(checkInterval, Duration.ofDays(1));
    }

    private ApiBalancer open(Duration checkInterval, Duration idleInterval) {
        return ApiBalancer.open(
                () -> servers.stream().map(server -> server.url).toList(),
                url ->
                        new FakeConnection(
                                servers.stream()
                                        .filter(s -> s.url.equals(url))
                                        .findFirst()
                                        .orElseThrow()),
                new ApiBalancer.Timing(
                        checkInterval,
                        idleInterval,
                        Duration.ofMillis(300),
                        LIMIT,
                        Duration.ofMillis(10)));
    }

    private static String responder(ApiResponse response) {
        return new String(response.body(), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILLED", "NOT_READY"})
    void rejectedWriteMovesWithoutWaitingForTheNextCheck(String state) throws Exception {
        try (var balancer = open(Duration.ofDays(1))) {
            a.state = State.valueOf(state);
            b.state = State.SILENT;
            assertEquals("c", responder(balancer.call(WRITE)));
            assertEquals(List.of(0, 0, 1), servers.stream().map(s -> s.writes.get()).toList());
            await().atMost(LIMIT).until(() -> a.connections.get() + b.connections.get() == 0);
        }
        assertEquals(0, c.connections.get());
    }

    @Test
    void writeWithUnknownOutcomeIsNotRepeated() throws Exception {
        c.state = State.KILLED;
        try (var balancer = open(Duration.ofDays(1))) {
            a.state = State.DIES_AFTER_WRITE;
            assertTrue(
                    assertThrows(ApiUnreachableException.class, () -> balancer.call(WRITE))
                            .outcomeUnknown());
            assertEquals("b", responder(balancer.call(READ)));
            assertEquals(List.of(1, 0, 0), servers.stream().map(s -> s.writes.get()).toList());
        }
    }

    @Test
    void silentServerLosesItsWatchesAndReads() throws Exception {
        c.state = State.KILLED;
        try (var balancer = open(Duration.ofMillis(10));
                var watch = balancer.stream(READ)) {
            a.state = State.SILENT;
            assertEquals("b", responder(balancer.call(READ)));
            assertEquals(Optional.empty(), watch.nextLine());
        }
    }

    @Test
    void watchLeavesASilentServerWithoutAnyCall() throws Exception {
        try (var balancer = open(Duration.ofMillis(10), Duration.ofMillis(50));
                var watch = balancer.stream(READ)) {
            a.state = State.SILENT;
            assertEquals(Optional.empty(), watch.nextLine());
        }
    }

    @Test
    void withoutAReadyServerTheCallerSeesTheFailureAndRecoversLater() throws Exception {
        servers.forEach(server -> server.state = State.KILLED);
        try (var balancer = open(Duration.ofDays(1))) {
            assertThrows(ApiUnreachableException.class, () -> balancer.call(READ));
            a.state = State.NOT_READY;
            assertEquals(503, balancer.call(READ).status());
            c.state = State.READY;
            assertEquals("c", responder(balancer.call(READ)));
        }
    }

    @Test
    void reconnectMovesCallsAndWatchesToTheNewConnection() throws Exception {
        try (var balancer = open(Duration.ofDays(1));
                var watch = balancer.stream(READ)) {
            balancer.reconnect(_ -> new FakeConnection(b));
            assertEquals("b", responder(balancer.call(READ)));
            assertEquals(Optional.empty(), watch.nextLine());
            assertEquals(0, a.connections.get());
        }
    }
}

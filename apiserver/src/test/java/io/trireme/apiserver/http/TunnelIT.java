package io.trireme.apiserver.http;

import static io.trireme.serving.http.Wire.LIMIT;
import static io.trireme.serving.http.Wire.text;
import static io.trireme.serving.http.Wire.write;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.UpgradedConnection;
import io.trireme.apiserver.upstream.FakeUpstream.Peer;
import io.trireme.apiserver.upstream.Forwarding;
import io.trireme.serving.http.Wire;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import javax.net.ssl.SSLSocket;

/** Connections that become another protocol, through this server to another one. */
final class TunnelIT {
    private static final int LARGE = 12 * 1024 * 1024;
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: SPDY/3.1";

    @TempDir Path folder;
    private ForwardingServer passing;

    @BeforeEach
    void open() {
        passing = new ForwardingServer(folder);
    }

    @AfterEach
    void close() throws IOException {
        passing.close();
    }

    private static void accepts(Peer peer) throws IOException {
        var head = peer.readHead();
        assertEquals(Optional.of("Upgrade"), Peer.header(head, "Connection"));
        assertEquals(Optional.of("SPDY/3.1"), Peer.header(head, "Upgrade"));
        peer.writeHead(
                "HTTP/1.1 101 Switching Protocols",
                "Connection: Upgrade",
                "Upgrade: SPDY/3.1",
                "X-Stream-Protocol-Version: v4.channel.k8s.io");
    }

    /** A connection that has been upgraded; what follows the head is the other server's. */
    private SSLSocket upgraded() throws IOException {
        var socket = passing.wire.socket();
        write(socket, Wire.head("POST /exec HTTP/1.1", UPGRADE));
        String head = ForwardingServer.readHead(socket.getInputStream());
        assertTrue(head.startsWith("HTTP/1.1 101 Switching Protocols\r\n"), head);
        assertTrue(head.toLowerCase(Locale.ROOT).contains("upgrade: spdy/3.1"), head);
        assertTrue(head.contains("v4.channel.k8s.io"), head);
        return socket;
    }

    @Test
    void upgradeMakesOneConnectionOfTwo() throws Exception {
        byte[] large = text(LARGE);
        passing.speaks(peer -> {
            accepts(peer);
            peer.write("first");
            peer.in().transferTo(peer.out());
        });
        passing.forward(Forwarding::asEndless);
        var socket = upgraded();
        assertEquals("first", new String(socket.getInputStream().readNBytes(5), UTF_8));
        var sender =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                socket.getOutputStream().write(large);
                                socket.getOutputStream().flush();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        });
        assertArrayEquals(large, socket.getInputStream().readNBytes(LARGE));
        sender.join();
        assertEquals(1, passing.metrics.counter("trireme_upstream_tunnels").getCount());
        socket.close();
        await().atMost(LIMIT)
                .until(() -> passing.metrics.counter("trireme_upstream_tunnels").getCount() == 0);
    }

    @Test
    void tunnelWhoseServerEndsDeliversAllBeforeItsEnd() throws Exception {
        byte[] large = text(LARGE);
        passing.speaks(peer -> {
            accepts(peer);
            peer.out().write(large);
            peer.socket().shutdownOutput();
            assertEquals(-1, peer.in().read());
        });
        passing.forward(Forwarding::asEndless);
        var socket = upgraded();
        assertArrayEquals(large, socket.getInputStream().readAllBytes());
    }

    @Test
    void tunnelWhoseClientEndsDeliversAllBeforeItsEnd() throws Exception {
        byte[] large = text(LARGE);
        var got = new CompletableFuture<byte[]>();
        passing.speaks(peer -> {
            accepts(peer);
            got.complete(peer.in().readAllBytes());
        });
        passing.forward(Forwarding::asEndless);
        var socket = upgraded();
        socket.getOutputStream().write(large);
        socket.shutdownOutput();
        assertArrayEquals(large, got.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(-1, socket.getInputStream().read());
    }

    /** {@link ForwardingServer#close} sees to it that nothing stays open behind it. */
    @Test
    void clientThatSpeaksBeforeItMayIsCutOff() throws Exception {
        passing.speaks(peer -> {
            accepts(peer);
            assertEquals(-1, peer.in().read());
        });
        passing.forward(Forwarding::asEndless);
        try (var socket = passing.wire.socket()) {
            write(socket, Wire.head("POST /exec HTTP/1.1", UPGRADE) + Wire.head("GET / HTTP/1.1"));
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void slowClientOfATunnelHoldsTheServerBack() throws Exception {
        var sent = new AtomicLong();
        long all = 256L * 1024 * 1024;
        passing.speaks(peer -> {
            accepts(peer);
            byte[] piece = text(64 * 1024);
            try {
                while (sent.get() < all) {
                    peer.out().write(piece);
                    sent.addAndGet(piece.length);
                }
            } catch (IOException _) {
                // The client has left.
            }
        });
        passing.forward(Forwarding::asEndless);
        var socket = upgraded();
        ForwardingServer.awaitStandstill(sent);
        assertTrue(sent.get() < all / 4, sent + " bytes were taken that nobody reads");
        socket.close();
    }

    @Test
    void refusalOfAnUpgradeIsAReplyLikeOthers() throws Exception {
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 403 Forbidden", "Content-Length: 2");
            peer.write("no");
        });
        passing.forward(Forwarding::asEndless);
        var socket = passing.wire.socket();
        write(socket, Wire.head("POST /exec HTTP/1.1", UPGRADE));
        assertTrue(
                ForwardingServer.readHead(socket.getInputStream())
                        .startsWith("HTTP/1.1 403 Forbidden\r\n"));
        assertEquals("no", new String(socket.getInputStream().readNBytes(2), UTF_8));
        socket.close();
    }

    @Test
    void nothingReachesAServerAfterItHasRejectedAnUpgrade() throws Exception {
        var afterwards = new CompletableFuture<Integer>();
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 400 Bad Request", "Content-Length: 2");
            peer.write("no");
            afterwards.complete(peer.in().read());
        });
        passing.forward(Forwarding::asEndless);
        try (var socket = passing.wire.socket()) {
            write(socket, Wire.head("POST /exec HTTP/1.1", UPGRADE));
            ForwardingServer.readHead(socket.getInputStream());
            socket.getInputStream().skipNBytes(2);

            write(socket, "GET /pods HT");

            assertEquals(-1, afterwards.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @Test
    void serverThatStopsEndsItsTunnelsAtOnce() throws Exception {
        var ended = new CountDownLatch(1);
        passing.speaks(peer -> {
            accepts(peer);
            assertEquals(-1, peer.in().read());
            ended.countDown();
        });
        passing.forward(Forwarding::asEndless);
        var socket = upgraded();
        long start = System.nanoTime();
        passing.wire.close();
        assertTrue(ended.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        assertEquals(-1, socket.getInputStream().read());
        var took = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(took.compareTo(Wire.LIMITS.drainMax()) < 0, took.toString());
    }

    @Test
    void overHttp2NothingIsUpgraded() throws Exception {
        var abandoned = new CountDownLatch(1);
        passing.wire.serve((_, target) ->
                target.send(
                        new ApiReply.Upgrade(
                                HttpHeaders.EMPTY,
                                new ApiReply.Conversation() {
                                    @Override
                                    public void hold(UpgradedConnection client) {
                                        throw new AssertionError("upgraded");
                                    }

                                    @Override
                                    public void abandon() {
                                        abandoned.countDown();
                                    }
                                })));
        try (var client = passing.wire.client(Version.HTTP_2)) {
            var reply = client.send(passing.wire.request("/").build(), BodyHandlers.ofString());
            assertEquals(400, reply.statusCode());
            assertTrue(reply.body().contains("Upgrade request required"), reply.body());
        }
        assertTrue(abandoned.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }
}

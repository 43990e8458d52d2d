package io.trireme.apiserver.http;

import static io.trireme.serving.http.Wire.LIMIT;
import static io.trireme.serving.http.Wire.readToEnd;
import static io.trireme.serving.http.Wire.text;
import static io.trireme.serving.http.Wire.write;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.upstream.FakeUpstream.Peer;
import io.trireme.serving.http.Wire;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Requests that another server answers, over real sockets. */
final class ForwardingIT {
    private static final int LARGE = 12 * 1024 * 1024;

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

    @ParameterizedTest
    @EnumSource
    void requestAndReplyPassWithoutWhatIsNotForThem(Version version) throws Exception {
        var seen = new CompletableFuture<List<String>>();
        passing.speaks(peer -> {
            seen.complete(peer.readHead());
            assertEquals("body", new String(peer.in().readNBytes(4), UTF_8));
            peer.writeHead(
                    "HTTP/1.1 418 I'm a teapot",
                    "Content-Type: text/tea",
                    "Keep-Alive: timeout=5",
                    "Content-Length: 5",
                    "X-Of: other");
            peer.write("hello");
        });
        passing.forward(to -> to.withHeader("X-Remote-User", "alice"));
        try (var client = passing.wire.client(version)) {
            var reply =
                    client.send(
                            passing.wire
                                    .request("/here?a=b")
                                    .header("Authorization", "Bearer secret")
                                    .header("X-Remote-User", "mallory")
                                    .header("X-Remote-Group", "system:masters")
                                    .header("Impersonate-User", "mallory")
                                    .header("X-Own", "kept")
                                    .POST(BodyPublishers.ofString("body"))
                                    .build(),
                            BodyHandlers.ofString());
            assertEquals(418, reply.statusCode());
            assertEquals("hello", reply.body());
            assertEquals(Optional.of("text/tea"), reply.headers().firstValue("Content-Type"));
            assertEquals(Optional.of("other"), reply.headers().firstValue("X-Of"));
            assertEquals(Optional.empty(), reply.headers().firstValue("Keep-Alive"));
        }
        var head = seen.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertEquals("POST /there HTTP/1.1", head.getFirst());
        assertEquals(Optional.of("127.0.0.1:" + passing.otherPort()), Peer.header(head, "Host"));
        assertEquals(Optional.of("4"), Peer.header(head, "Content-Length"));
        assertEquals(Optional.of("close"), Peer.header(head, "Connection"));
        assertEquals(Optional.of("127.0.0.1"), Peer.header(head, "X-Forwarded-For"));
        assertEquals(Optional.of("alice"), Peer.header(head, "X-Remote-User"));
        assertEquals(Optional.of("kept"), Peer.header(head, "X-Own"));
        for (String none : List.of("Authorization", "X-Remote-Group", "Impersonate-User")) {
            assertEquals(Optional.empty(), Peer.header(head, none), none);
        }
    }

    @ParameterizedTest
    @EnumSource
    void largeBodiesPassBothWays(Version version) throws Exception {
        byte[] large = text(LARGE);
        passing.speaks(peer -> {
            peer.readHead();
            assertArrayEquals(large, peer.in().readNBytes(LARGE));
            peer.writeHead("HTTP/1.1 200 OK");
            peer.out().write(large);
        });
        passing.forward();
        try (var client = passing.wire.client(version)) {
            var reply =
                    client.send(
                            passing.wire
                                    .request("/")
                                    .POST(BodyPublishers.ofByteArray(large))
                                    .build(),
                            BodyHandlers.ofByteArray());
            assertEquals(200, reply.statusCode());
            assertArrayEquals(large, reply.body());
        }
    }

    @Test
    void bodyOfUnknownLengthPassesInChunks() throws Exception {
        var got = new CompletableFuture<String>();
        passing.speaks(peer -> {
            var head = peer.readHead();
            assertEquals(Optional.of("chunked"), Peer.header(head, "Transfer-Encoding"));
            got.complete(
                    new String(peer.in().readNBytes("4\r\nbody\r\n0\r\n\r\n".length()), UTF_8));
            peer.writeHead("HTTP/1.1 204 No Content");
        });
        passing.forward();
        var socket = passing.wire.socket();
        write(socket, Wire.head("PUT / HTTP/1.1", "Transfer-Encoding: chunked"));
        write(socket, "4\r\nbody\r\n0\r\n\r\n");
        assertTrue(ForwardingServer.readHead(socket.getInputStream()).startsWith("HTTP/1.1 204 "));
        assertEquals("4\r\nbody\r\n0\r\n\r\n", got.get());
        socket.close();
    }

    /** Each piece is there before the next one is sent: a log that is followed. */
    @Test
    void piecesOfAReplyComeWhenTheyAreSent() throws Exception {
        var read = new CountDownLatch(1);
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 200 OK", "Transfer-Encoding: chunked");
            peer.write("4\r\none\n\r\n");
            assertTrue(read.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
            peer.write("4\r\ntwo\n\r\n0\r\n\r\n");
        });
        passing.forward();
        try (var client = passing.wire.client(Version.HTTP_2)) {
            var lines =
                    client.send(passing.wire.request("/").build(), BodyHandlers.ofLines())
                            .body()
                            .iterator();
            assertEquals("one", lines.next());
            read.countDown();
            assertEquals("two", lines.next());
        }
    }

    @Test
    void slowReaderHoldsTheOtherServerBack() throws Exception {
        var sent = new AtomicLong();
        long all = 256L * 1024 * 1024;
        var stopped = new CountDownLatch(1);
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 200 OK", "Content-Length: " + all);
            byte[] piece = text(64 * 1024);
            try {
                while (sent.get() < all) {
                    peer.out().write(piece);
                    sent.addAndGet(piece.length);
                }
            } catch (IOException _) {
                stopped.countDown();
            }
        });
        passing.forward();
        var socket = passing.wire.socket();
        write(socket, Wire.head("GET / HTTP/1.1"));
        assertTrue(ForwardingServer.readHead(socket.getInputStream()).startsWith("HTTP/1.1 200 "));
        ForwardingServer.awaitStandstill(sent);
        assertTrue(sent.get() < all / 4, sent + " bytes were taken that nobody reads");
        // The client that leaves ends it all.
        socket.close();
        assertTrue(stopped.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void slowServerHoldsAnUploadingClientBack() throws Exception {
        var sent = new AtomicLong();
        long all = 256L * 1024 * 1024;
        var mayEnd = new CountDownLatch(1);
        passing.speaks(peer -> {
            peer.readHead();
            assertTrue(mayEnd.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
            peer.writeHead("HTTP/1.1 413 Too Large", "Content-Length: 0");
        });
        passing.forward();
        var socket = passing.wire.socket();
        write(socket, Wire.head("POST / HTTP/1.1", "Content-Length: " + all));
        var upload =
                Thread.ofVirtual()
                        .start(() -> {
                            byte[] piece = text(64 * 1024);
                            try {
                                while (sent.get() < all) {
                                    socket.getOutputStream().write(piece);
                                    sent.addAndGet(piece.length);
                                }
                            } catch (IOException _) {
                                // The server has answered and closed.
                            }
                        });
        ForwardingServer.awaitStandstill(sent);
        assertTrue(sent.get() < all / 4, sent + " bytes were taken that nobody reads");
        mayEnd.countDown();
        assertTrue(ForwardingServer.readHead(socket.getInputStream()).startsWith("HTTP/1.1 413 "));
        socket.close();
        upload.join();
    }

    @Test
    void replyThatIsCutOffIsNotWhole() throws Exception {
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 200 OK", "Transfer-Encoding: chunked");
            peer.write("4\r\nhalf\r\n");
        });
        passing.forward();
        var socket = passing.wire.socket();
        write(socket, Wire.head("GET / HTTP/1.1"));
        String reply = readToEnd(socket);
        assertTrue(reply.contains("4\r\nhalf\r\n"), reply);
        assertTrue(!reply.contains("\r\n0\r\n"), reply);
    }

    @Test
    void clientThatLeavesWhileItWaitsEndsTheRequest() throws Exception {
        var asked = new CountDownLatch(1);
        var left = new CountDownLatch(1);
        passing.speaks(peer -> {
            peer.readHead();
            asked.countDown();
            assertEquals(-1, peer.in().read());
            left.countDown();
        });
        passing.forward();
        var socket = passing.wire.socket();
        write(socket, Wire.head("GET / HTTP/1.1"));
        assertTrue(asked.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
        socket.close();
        assertTrue(left.await(LIMIT.toSeconds(), TimeUnit.SECONDS));
    }

    @Test
    void connectionsServeOnAfterAReply() throws Exception {
        passing.speaks(peer -> {
            peer.readHead();
            peer.writeHead("HTTP/1.1 200 OK", "Content-Length: 2");
            peer.write("ok");
        });
        passing.forward();
        var socket = passing.wire.socket();
        // Many requests, since a response races with the decoding of its request's end.
        for (int i = 0; i < 500; i++) {
            write(socket, Wire.head("GET / HTTP/1.1"));
            String head = ForwardingServer.readHead(socket.getInputStream());
            assertTrue(head.startsWith("HTTP/1.1 200 "), "response " + i + ": " + head);
            assertEquals("ok", new String(socket.getInputStream().readNBytes(2), UTF_8));
        }
        socket.close();
    }
}

package io.trireme.node.kubelet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynReplyFrame;
import io.netty.handler.codec.spdy.SpdyFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyVersion;
import io.trireme.api.status.ApiStatusException;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.UpgradedConnection;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Streams whose runtime misbehaves. The runtime is a socket that sends prepared bytes. */
@Timeout(60)
final class RuntimeFaultsIT {
    private static final String UPGRADED = "HTTP/1.1 101 Switching Protocols\r\n\r\n";
    private static final int STDOUT_STREAM = 3;
    private static final int ERROR_STREAM = 7;

    private final CompletableFuture<String> requestHead = new CompletableFuture<>();
    private ServerSocket listener;

    /** A client that sends nothing until the WebSocket is closed. */
    private static final class Client extends InputStream implements UpgradedConnection {
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private final CompletableFuture<Integer> end = new CompletableFuture<>();

        @Override
        public int read() {
            return end.join();
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            return read();
        }

        @Override
        public InputStream input() {
            return this;
        }

        @Override
        public void write(byte[] frame) {
            received.writeBytes(frame);
            if (frame[0] == (byte) 0x88) {
                end.complete(-1);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void onClose(Runnable action) {}

        @Override
        public boolean isClientGone() {
            return false;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void listen() throws IOException {
        listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
    }

    /** Returns the URL of a runtime that sends these bytes and then ends its side. */
    private String runtime(String head, SpdyFrame... frames) {
        var response = new ByteArrayOutputStream();
        response.writeBytes(head.getBytes(UTF_8));
        var encoder = new EmbeddedChannel(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
        List.of(frames).forEach(encoder::writeOutbound);
        encoder.outboundMessages()
                .forEach(bytes -> response.writeBytes(ByteBufUtil.getBytes((ByteBuf) bytes)));
        encoder.finishAndReleaseAll();
        Thread.ofVirtual()
                .start(() -> {
                    try (var socket = listener.accept()) {
                        response.writeTo(socket.getOutputStream());
                        socket.shutdownOutput();
                        requestHead.complete(
                                new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
                    } catch (IOException e) {
                        requestHead.completeExceptionally(e);
                    }
                });
        return "http://127.0.0.1:" + listener.getLocalPort() + "/exec/token";
    }

    private static String exec(String url) throws IOException {
        var client = new Client();
        new RemoteCommandTranslator(
                        RuntimeConnection.openSpdy(url, "v4.channel.k8s.io"),
                        new StreamOptions(false, true, false, false))
                .hold(client);
        return client.received.toString(ISO_8859_1);
    }

    @Test
    void runtimeThatDiesGivesTheOutputAndThenAFailure() throws IOException {
        String received =
                exec(
                        runtime(
                                UPGRADED,
                                new DefaultSpdySynReplyFrame(STDOUT_STREAM),
                                new DefaultSpdySynReplyFrame(ERROR_STREAM),
                                new DefaultSpdyDataFrame(
                                        STDOUT_STREAM, Unpooled.copiedBuffer("so far", UTF_8))));
        assertTrue(
                received.matches(
                        "(?s).*\1so far.*\3\\{.*\"Failure\".*runtime broke: it closed the connection.*"),
                received);
    }

    @Test
    void runtimeThatSendsNoStatusIsNoSuccess() throws IOException {
        String received =
                exec(
                        runtime(
                                UPGRADED,
                                new DefaultSpdySynReplyFrame(STDOUT_STREAM),
                                new DefaultSpdySynReplyFrame(ERROR_STREAM),
                                new DefaultSpdyDataFrame(STDOUT_STREAM).setLast(true),
                                new DefaultSpdyDataFrame(ERROR_STREAM).setLast(true)));
        assertTrue(received.contains("runtime broke: it sent no status"), received);
    }

    @Test
    void malformedFramesAreAFailure() throws IOException {
        String received = exec(runtime(UPGRADED + "\0".repeat(8)));
        assertTrue(received.contains("runtime broke: malformed SPDY frame"), received);
    }

    @Test
    void rejectionReachesTheClientAndCredentialsDoNotReachTheRuntime() throws Exception {
        String url = runtime("HTTP/1.1 403 Forbidden\r\nContent-Length: 11\r\n\r\nno protocol");
        var headers = HttpHeaders.of("Authorization", "Bearer secret").and("Upgrade", "SPDY/3.1");
        var status =
                assertThrows(
                                ApiStatusException.class,
                                () -> RuntimeConnection.open(url, "POST", headers))
                        .status();
        assertEquals("403 no protocol", status.code() + " " + status.message());
        assertEquals(
                "POST /exec/token HTTP/1.1\r\nHost: 127.0.0.1:"
                        + listener.getLocalPort()
                        + "\r\nUpgrade: SPDY/3.1\r\n\r\n",
                requestHead.get());
    }
}

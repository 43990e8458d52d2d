package io.trireme.serving.http;

import static io.trireme.serving.http.Wire.LIMIT;
import static io.trireme.serving.http.Wire.LIMITS;
import static io.trireme.serving.http.Wire.ok;
import static io.trireme.serving.http.Wire.readToEnd;
import static io.trireme.serving.http.Wire.text;
import static io.trireme.serving.http.Wire.write;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.apiserver.http.HttpServerConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;

import javax.net.ssl.SSLSocket;

/** A connection without a request ends, whatever trickles in; one with a request does not. */
final class IdleConnectionIT {
    private static final Duration IDLE_MAX = Duration.ofSeconds(1);
    private static final Duration TRICKLE = Duration.ofMillis(100);
    private static final int GOAWAY = 7;

    /** With empty SETTINGS. Frames are in hexadecimal: length, type, flags, stream, payload. */
    private static final String PREFACE =
            HexFormat.of().formatHex("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8))
                    + "000000 04 00 00000000";

    /** What a client begins with, and what it sends again and again. */
    enum Trickle {
        SETTINGS(PREFACE.substring(0, 48) + "003000 04 00 00000000", "00"),
        PINGS(PREFACE, "000008 06 00 00000000 0000000000000000"),
        HEADERS(PREFACE + "003000 01 05 00000001", "82"),
        CONTINUATION(PREFACE + "000003 01 01 00000001 828784" + "003000 09 04 00000001", "82");

        final String first;
        final String again;

        Trickle(String first, String again) {
            this.first = first;
            this.again = again;
        }
    }

    @TempDir Path folder;
    private Wire wire;

    @BeforeEach
    void open() {
        wire = new Wire(folder);
    }

    @AfterEach
    void close() {
        wire.close();
    }

    private void serve(HttpServerConfig.Limits.Builder limits) {
        wire.serve(limits.build(), (_, target) -> target.send(ok(text(1))));
    }

    private SSLSocket http2() throws IOException {
        var socket = wire.socket();
        var parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static void send(Socket socket, String hex) throws IOException {
        socket.getOutputStream().write(HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private void trickleUntilCutOff(Socket socket, String hex) {
        await().atMost(LIMIT)
                .pollInterval(TRICKLE)
                .until(() -> {
                    try {
                        send(socket, hex);
                    } catch (IOException _) {
                        // The server has closed; it must have let go, too.
                    }
                    return wire.connections() == 0;
                });
    }

    /** Its payload: the last stream that was taken, and the error. */
    private static ByteBuffer readGoAway(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == GOAWAY) {
                return ByteBuffer.wrap(payload);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void http2WithoutARequestIsToldToGoAway(Trickle trickle) throws Exception {
        serve(LIMITS.toBuilder().idleMax(IDLE_MAX));
        try (var socket = http2()) {
            send(socket, trickle.first);
            var goAway = new FutureTask<>(() -> readGoAway(socket));
            Thread.ofVirtual().name("frames").start(goAway);
            trickleUntilCutOff(socket, trickle.again);
            assertEquals(0, goAway.get().getInt(0), "no stream was taken: it may be sent again");
            assertEquals(0, goAway.get().getInt(4), "no error");
        }
    }

    /** HTTP/1.1 has no word for "not done, send it again". */
    @Test
    void http1RequestThatHasBegunOutlastsTheIdleLimit() throws Exception {
        serve(LIMITS.toBuilder().idleMax(IDLE_MAX));
        try (var socket = wire.socket()) {
            write(socket, "GET / HT");
            await().atMost(LIMIT)
                    .during(IDLE_MAX.multipliedBy(3))
                    .until(() -> wire.connections() == 1);
            write(socket, "TP/1.1\r\nHost: a\r\n\r\n");
            // To its end, which the idle limit brings.
            assertTrue(readToEnd(socket).startsWith("HTTP/1.1 200 "));
        }
    }

    @Test
    void handshakeThatTricklesIsCutOffAndCounted() throws Exception {
        serve(LIMITS.toBuilder().handshakeMax(Duration.ofMillis(300)));
        var errors = wire.metrics.counter("apiserver_tls_handshake_errors_total");
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), wire.server().address().getPort())) {
            // The head of a record of 4096 bytes.
            send(socket, "16 0301 1000");
            await().atMost(LIMIT).until(() -> wire.connections() == 1 || errors.getCount() > 0);
            trickleUntilCutOff(socket, "01");
            assertEquals(1, errors.getCount());
        }
    }

    @Test
    void http2ClientThatResetsStreamAfterStreamIsCutOff() throws Exception {
        serve(LIMITS.toBuilder().idleMax(Duration.ofHours(1)));
        try (var socket = http2()) {
            var frames = new StringBuilder(PREFACE);
            for (int stream = 1; stream <= 2001; stream += 2) {
                frames.append(
                        "000003 01 05 %1$08x 828784 000004 03 00 %1$08x 00000008"
                                .formatted(stream));
            }

            send(socket, frames.toString());

            assertEquals(2001, readGoAway(socket).getInt(0), "the first 1,000 resets are allowed");
        }
    }
}

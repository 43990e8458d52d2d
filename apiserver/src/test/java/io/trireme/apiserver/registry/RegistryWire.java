package io.trireme.apiserver.registry;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.http.StatusReplies;
import io.trireme.serving.http.HttpServer;
import io.trireme.serving.http.RequestHandler;
import io.trireme.serving.http.TestPki;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;

import javax.net.ssl.SSLContext;

/**
 * A registry's wire: TLS on a free loopback port, and a client that speaks HTTP/1.1 by hand, a
 * connection for each request, so that nothing is sent or read but what stands here.
 */
final class RegistryWire implements AutoCloseable {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final HttpServer server;
    private final SSLContext tls;

    RegistryWire(RequestHandler chain, InstantSource clock) {
        var pki = new TestPki("CN=test-ca");
        tls = pki.clientTls();
        try {
            var folder = Files.createTempDirectory("registry-wire");
            var files = pki.writeServerFiles(folder);
            server =
                    HttpServer.open(
                            new HttpServerConfig(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                    files,
                                    HttpServerConfig.Limits.DEFAULT),
                            chain,
                            new StatusReplies(),
                            clock,
                            new MetricRegistry());
            Files.delete(files.certificate());
            Files.delete(files.key());
            Files.delete(files.clientCa().orElseThrow());
            Files.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The answer when its head is there; the body is read as it is written to a sink. */
    ApiReply.Streaming send(String method, String target, HttpHeaders headers, byte[] body) {
        try {
            var address = server.address();
            var socket =
                    tls.getSocketFactory().createSocket(address.getAddress(), address.getPort());
            socket.setSoTimeout((int) SILENCE_MAX.toMillis());
            var out = socket.getOutputStream();
            out.write(head(method, target, headers, body.length));
            out.write(body);
            out.flush();
            return answer(method, socket);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + target, e);
        }
    }

    private static byte[] head(String method, String target, HttpHeaders headers, int length) {
        var head = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        if (!headers.has("Host")) {
            head.append("Host: 127.0.0.1\r\n");
        }
        if (length > 0) {
            head.append("Content-Length: " + length + "\r\n");
        }
        return head.append("Connection: close\r\n\r\n").toString().getBytes(UTF_8);
    }

    private static ApiReply.Streaming answer(String method, Socket socket) throws IOException {
        var in = new BufferedInputStream(socket.getInputStream());
        int status = Integer.parseInt(line(in).split(" ", 3)[1]);
        var headers = HttpHeaders.builder();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            int colon = line.indexOf(':');
            headers.add(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        var read = headers.build();
        boolean bare = method.equals("HEAD") || status == 204 || status == 304;
        return new ApiReply.Streaming(
                status,
                read,
                sink -> {
                    sink.onClose(() -> end(socket));
                    try (socket) {
                        if (!bare) {
                            copy(in, read, sink);
                        }
                    }
                });
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(InputStream in, HttpHeaders headers, BodySink sink)
            throws IOException {
        if (headers.first("Transfer-Encoding").isEmpty()) {
            int length = Integer.parseInt(headers.first("Content-Length").orElseThrow());
            sink.write(whole(in, length));
            return;
        }
        for (int size = size(in); size > 0; size = size(in)) {
            sink.write(whole(in, size));
            line(in);
        }
        line(in);
    }

    /** Of the next chunk. */
    private static int size(InputStream in) throws IOException {
        return Integer.parseInt(line(in), 16);
    }

    private static byte[] whole(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the connection ended within a body");
        }
        return bytes;
    }

    private static String line(InputStream in) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int one = in.read(); one != '\n'; one = in.read()) {
            if (one < 0) {
                throw new EOFException("the connection ended within a line");
            }
            line.write(one);
        }
        return line.toString(US_ASCII).stripTrailing();
    }

    @Override
    public void close() {
        server.close();
    }
}

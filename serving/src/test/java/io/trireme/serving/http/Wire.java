package io.trireme.serving.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;

import io.trireme.api.codec.Json;
import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.status.StatusObject;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.BodyWriter;
import io.trireme.apiserver.HttpHeaders;
import io.trireme.apiserver.http.HttpServerConfig;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;

import javax.net.ssl.SSLSocket;

/** A server on a free loopback port, and what tests say to it. */
public final class Wire implements AutoCloseable {
    public static final Duration LIMIT = Duration.ofSeconds(20);
    public static final HttpServerConfig.Limits LIMITS = HttpServerConfig.Limits.DEFAULT;

    public final TestPki pki = new TestPki("CN=test-ca");
    public final MetricRegistry metrics = new MetricRegistry();
    private final Path folder;
    private HttpServer server;

    public Wire(Path folder) {
        this.folder = folder;
    }

    /** How many connections are open. */
    public int connections() {
        return (Integer) metrics.getGauges().get("trireme_apiserver_connections").getValue();
    }

    public HttpServer server() {
        return server;
    }

    public void serve(HttpServerConfig.Limits limits, RequestHandler handler) {
        var config =
                new HttpServerConfig(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        pki.writeServerFiles(folder),
                        limits);
        server =
                HttpServer.open(
                        config, handler, new StatusFailures(), InstantSource.system(), metrics);
    }

    public void serve(RequestHandler handler) {
        serve(LIMITS, handler);
    }

    public URI uri(String path) {
        return URI.create("https://127.0.0.1:" + server.address().getPort() + path);
    }

    public HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(uri(path)).timeout(LIMIT);
    }

    public HttpClient client(Version version) {
        return HttpClient.newBuilder().version(version).sslContext(pki.clientTls()).build();
    }

    public static ApiReply ok(byte[] body) {
        return new ApiReply.Full(200, HttpHeaders.of("Content-Type", "text/plain"), body);
    }

    public static ApiReply streaming(BodyWriter writer) {
        return new ApiReply.Streaming(200, HttpHeaders.of("Content-Type", "text/plain"), writer);
    }

    public static byte[] text(int length) {
        byte[] body = new byte[length];
        for (int i = 0; i < length; i++) {
            body[i] = (byte) ('a' + i % 26);
        }
        return body;
    }

    /** A TLS socket that speaks HTTP/1.1 by hand. */
    public SSLSocket socket() throws IOException {
        var socket =
                (SSLSocket)
                        pki.clientTls()
                                .getSocketFactory()
                                .createSocket("127.0.0.1", server.address().getPort());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    public static void write(SSLSocket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(UTF_8));
        socket.getOutputStream().flush();
    }

    public static String head(String... lines) {
        return String.join("\r\n", lines) + "\r\nHost: a\r\n\r\n";
    }

    public static String readToEnd(SSLSocket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }

    /** Failures as Status objects, so that tests see their reasons. */
    private static final class StatusFailures implements FailureReplies {
        @Override
        public ApiReply of(Throwable failure, ApiRequest request) {
            return of(
                    failure instanceof ApiStatusException rejected
                            ? rejected.status()
                            : ApiStatus.internal(failure.toString()),
                    request);
        }

        @Override
        public ApiReply of(ApiStatus status, ApiRequest request) {
            return new ApiReply.Full(
                    status.code(),
                    HttpHeaders.of("Content-Type", "application/json"),
                    Json.write(StatusObject.failure(status)));
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}

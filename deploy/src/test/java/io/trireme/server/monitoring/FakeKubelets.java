package io.trireme.server.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.client.tls.TlsContexts;
import io.trireme.config.pki.CertificateAuthority;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLContext;

/** HTTPS servers on loopback with a certificate of the cluster's CA. */
final class FakeKubelets implements AutoCloseable {
    private final SSLContext tls;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<HttpsServer> servers = new ArrayList<>();

    FakeKubelets(Path ca) throws IOException {
        Path pki = ca.getParent();
        var subject =
                new CertificateAuthority.Subject(
                        "fake", List.of(), List.of("127.0.0.1"), true, false);
        CertificateAuthority.openOrCreate(pki, "ca", Instant.now())
                .issue(pki, "fake", subject, Instant.now());
        tls = TlsContexts.mutual(ca, pki.resolve("fake.crt"), pki.resolve("fake.key"));
    }

    /** Starts a server that responds to every path with a body, and returns its port. */
    int start(Callable<String> body) throws IOException {
        var server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", exchange -> respond(exchange, body));
        server.start();
        servers.add(server);
        return server.getAddress().getPort();
    }

    private static void respond(HttpExchange exchange, Callable<String> body) throws IOException {
        try (exchange) {
            byte[] bytes = body.call().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        servers.forEach(server -> server.stop(0));
    }
}

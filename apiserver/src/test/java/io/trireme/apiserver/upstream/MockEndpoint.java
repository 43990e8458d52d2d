package io.trireme.apiserver.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.serving.http.TestPki;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import javax.net.ssl.SSLPeerUnverifiedException;

/** An HTTPS server on loopback that plays a webhook or an issuer, and records its calls. */
public final class MockEndpoint implements AutoCloseable {
    public final TestPki pki = new TestPki("CN=mock-ca");
    public final List<Call> calls = new CopyOnWriteArrayList<>();

    private final HttpsServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile Responder responder = _ -> new Response(200, "{}");

    /**
     * @param client the subject of the caller's certificate, or empty
     */
    public record Call(String path, String authorization, String client, String body) {}

    /** The body of a redirect is its location. */
    public record Response(int status, String body) {}

    /** Builds the response to a call, and may block. */
    public interface Responder {
        Response respond(Call call) throws InterruptedException;
    }

    public MockEndpoint() throws IOException {
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(pki.serverTls()) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        var tls = getSSLContext().getDefaultSSLParameters();
                        tls.setWantClientAuth(true);
                        parameters.setSSLParameters(tls);
                    }
                });
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    public void respondWith(Responder responder) {
        this.responder = responder;
    }

    public String url() {
        return "https://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Writes a kubeconfig for the path /hook, with the user given as a YAML flow mapping. */
    public Path writeKubeconfig(Path directory, String user) throws IOException {
        return Files.writeString(
                directory.resolve("webhook.kubeconfig"),
                """
                clusters: [{name: c, cluster: {server: "%s/hook", certificate-authority-data: %s}}]
                users: [{name: u, user: %s}]
                contexts: [{name: x, context: {cluster: c, user: u}}]
                current-context: x
                """
                        .formatted(url(), pki.caBundle(), user));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var call =
                    new Call(
                            exchange.getRequestURI().getPath(),
                            requireNonNullElse(
                                    exchange.getRequestHeaders().getFirst("Authorization"), ""),
                            client((HttpsExchange) exchange),
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            calls.add(call);
            var response = responder.respond(call);
            if (response.status / 100 == 3) {
                exchange.getResponseHeaders().set("Location", response.body);
            }
            byte[] body = response.body.getBytes(UTF_8);
            exchange.sendResponseHeaders(response.status, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static String client(HttpsExchange exchange) {
        try {
            return exchange.getSSLSession().getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException _) {
            return "";
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}

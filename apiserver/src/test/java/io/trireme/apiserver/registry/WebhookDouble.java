package io.trireme.apiserver.registry;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.trireme.api.codec.Json;
import io.trireme.serving.http.TestPki;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;

/** A webhook, over TLS on loopback. */
final class WebhookDouble implements AutoCloseable {
    final TestPki pki = new TestPki("CN=webhook-ca");

    /** What it was asked, in order. */
    final List<JsonNode> reviews = new CopyOnWriteArrayList<>();

    final List<String> queries = new CopyOnWriteArrayList<>();

    private final UnaryOperator<ObjectNode> answers;
    private final HttpsServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /**
     * @param answers makes of a review, which it may change, the one that is the answer
     */
    WebhookDouble(UnaryOperator<ObjectNode> answers) {
        this.answers = answers;
        try {
            server =
                    HttpsServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setHttpsConfigurator(new HttpsConfigurator(pki.serverTls()));
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** {@code clientConfig} by URL. */
    String byUrl(String path) {
        return "{\"url\": \"https://127.0.0.1:%d%s\", \"caBundle\": \"%s\"}"
                .formatted(port(), path, pki.caBundle());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var review = (ObjectNode) Json.parse(exchange.getRequestBody().readAllBytes());
            reviews.add(review);
            queries.add(exchange.getRequestURI().getQuery());
            byte[] body = Json.write(answers.apply(review.deepCopy()));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.close();
    }
}

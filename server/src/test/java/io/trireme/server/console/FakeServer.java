package io.trireme.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import javax.net.ssl.SSLContext;

/** A server that responds to every path with its cluster document, repeatedly for a watch. */
final class FakeServer implements AutoCloseable {
    final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
    volatile List<FakeServer> members = List.of();
    volatile boolean quorum = true;
    volatile boolean silent;
    volatile int status = 200;

    /** The server stops, without a response, when it is asked for this path. */
    volatile String fatalPath = "";

    private final String name;
    private final HttpsServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch closed = new CountDownLatch(1);

    FakeServer(String name, SSLContext tls) throws IOException {
        this.name = name;
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    URI address() {
        return URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    }

    private void handle(HttpExchange exchange) throws IOException {
        requests.add(exchange);
        if (exchange.getRequestURI().getPath().equals(fatalPath)) {
            close();
            return;
        }
        try (exchange) {
            if (silent) {
                closed.await();
            }
            exchange.sendResponseHeaders(status, 0);
            do {
                if (!silent) {
                    exchange.getResponseBody().write(document().getBytes(UTF_8));
                    exchange.getResponseBody().flush();
                }
            } while ("watch=true".equals(exchange.getRequestURI().getQuery())
                    && !closed.await(100, TimeUnit.MILLISECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private String document() {
        String servers =
                members.stream()
                        .map(one -> "{\"apiUrl\":\"" + one.address() + "\"}")
                        .collect(Collectors.joining(","));
        return "{\"server\":\"%s\",\"quorum\":{\"available\":%s},\"servers\":[%s]}\n"
                .formatted(name, quorum, servers);
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}

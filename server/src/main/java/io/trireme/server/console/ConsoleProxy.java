package io.trireme.server.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.trireme.apiserver.ApiReply;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.config.ConfigException;
import io.trireme.protection.history.HistoryRoutes;
import io.trireme.server.scheduling.ExplainRoute;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/** The loopback listener of {@code trireme console}. It serves the page and forwards its reads. */
public final class ConsoleProxy implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ConsoleProxy.class);

    /** The paths that are forwarded, each with the silence after which its watch is broken. */
    private static final Map<String, Duration> FORWARDED =
            Map.of(
                    Upstreams.CLUSTER,
                    Duration.ofSeconds(2),
                    "/trireme/v1/events",
                    Duration.ofSeconds(20),
                    HistoryRoutes.HISTORY,
                    Duration.ofSeconds(70),
                    "/api/v1/nodes",
                    Duration.ofSeconds(150));

    /** A node's name begins with a letter or digit, so the path cannot lead elsewhere. */
    private static final Pattern EXPLAIN_NODE =
            Pattern.compile(ExplainRoute.NODE_PREFIX + "[a-z0-9][a-z0-9.-]*");

    private static final Duration EXPLAIN_LIMIT = Duration.ofSeconds(45);
    private static final int FORWARDS_MAX = 128;

    private final ConsolePage page = new ConsolePage();
    private final Semaphore forwards = new Semaphore(FORWARDS_MAX);
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("console-", 0).factory());
    private final HttpServer server;
    private final Upstreams upstreams;
    private final ProxyAccess access;

    private ConsoleProxy(HttpServer server, Upstreams upstreams, ProxyAccess access) {
        this.server = server;
        this.upstreams = upstreams;
        this.access = access;
    }

    /**
     * @param port 0 takes a free one
     */
    public static ConsoleProxy open(int port, Upstreams upstreams, ProxyAccess access)
            throws IOException {
        HttpServer server;
        try {
            var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
            server = HttpServer.create(address, 0);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on 127.0.0.1:%d: %s; leave out --port to take a free one"
                            .formatted(port, e.getMessage()),
                    e);
        }
        var proxy = new ConsoleProxy(server, upstreams, access);
        server.createContext("/", proxy::handle);
        server.setExecutor(proxy.threads);
        server.start();
        return proxy;
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + ConsolePage.PATH);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Optional<ApiReply.Full> own = findOwnReply(exchange);
            if (own.isPresent()) {
                send(exchange, own.get());
            } else if (forwards.tryAcquire()) {
                try {
                    forward(exchange);
                } finally {
                    forwards.release();
                }
            } else {
                send(exchange, error(429, "at most " + FORWARDS_MAX + " requests run at once"));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Empty if the path is not forwarded. */
    private static Optional<Duration> findSilenceMax(String path) {
        return EXPLAIN_NODE.matcher(path).matches()
                ? Optional.of(EXPLAIN_LIMIT)
                : Optional.ofNullable(FORWARDED.get(path));
    }

    /** Returns a file of the page or a rejection, and nothing for a request to forward. */
    private Optional<ApiReply.Full> findOwnReply(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getRawPath();
        boolean data = findSilenceMax(path).isPresent();
        var foreign = ProxyAccess.findForeignOrigin(exchange.getRequestHeaders(), data);
        if (foreign.isPresent()) {
            return Optional.of(error(403, foreign.get()));
        }
        if (!data) {
            return Optional.of(
                    path.equals("/")
                            ? ConsolePage.redirect()
                            : page.find(method, path)
                                    .orElseGet(() -> error(404, "this path is not forwarded")));
        }
        if (!method.equals("GET")) {
            return Optional.of(error(405, "the console is read-only"));
        }
        return access.allows(exchange)
                ? Optional.empty()
                : Optional.of(error(401, "enter the access code that `trireme console` printed"));
    }

    /** Of the browser's headers, only Accept is passed on. A failed server is replaced once. */
    private void forward(HttpExchange exchange) throws IOException, InterruptedException {
        URI uri = exchange.getRequestURI();
        String path = uri.getRawPath();
        String target = uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
        String accept = exchange.getRequestHeaders().getFirst("Accept");
        var call = ApiCall.get(target).withHeader("accept", accept == null ? "*/*" : accept);
        String failure = "";
        for (int attempt = 0; attempt < 2; attempt++) {
            URI upstream;
            try {
                upstream = upstreams.current();
            } catch (IOException e) {
                failure = e.getMessage();
                break;
            }
            try (var transport = upstreams.transport(upstream, findSilenceMax(path).orElseThrow());
                    var response = transport.stream(call)) {
                if (response.status() == 401) {
                    // The page would take a 401 for a wrong access code.
                    failure = upstream + " rejects the kubeconfig's credentials";
                    break;
                }
                relay(response, exchange, upstream);
                return;
            } catch (ApiUnreachableException e) {
                upstreams.failed(upstream);
                failure = e.getMessage();
                if (e.isSuspect()) {
                    break;
                }
            } catch (ConfigException e) {
                failure = e.getMessage();
                break;
            }
        }
        send(exchange, error(502, failure));
    }

    /** Ends the response when its server fails or is replaced. The page then calls again. */
    private void relay(ApiStream response, HttpExchange exchange, URI upstream)
            throws IOException, InterruptedException {
        boolean cluster = exchange.getRequestURI().getRawPath().equals(Upstreams.CLUSTER);
        ConsolePage.SECURITY_HEADERS.forEach(exchange.getResponseHeaders()::add);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(response.status(), 0);
        var body = exchange.getResponseBody();
        body.flush();
        try {
            for (var line = response.nextLine(); line.isPresent(); line = response.nextLine()) {
                body.write(line.get());
                body.write('\n');
                body.flush();
                if (cluster && response.status() != 403) {
                    upstreams.observe(line.get());
                }
                if (cluster && !upstreams.isCurrent(upstream)) {
                    return;
                }
            }
        } catch (ApiUnreachableException e) {
            log.atDebug().addKeyValue("server", upstream).setCause(e).log("watch failed");
            if (cluster) {
                upstreams.failed(upstream);
            }
        }
    }

    private static ApiReply.Full error(int status, String message) {
        var body = JsonNodeFactory.instance.objectNode().put("message", message);
        return new ApiReply.Full(
                status,
                ConsolePage.SECURITY_HEADERS.and("Content-Type", "application/json"),
                body.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void send(HttpExchange exchange, ApiReply.Full reply) throws IOException {
        reply.headers().forEach(exchange.getResponseHeaders()::add);
        boolean head = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(reply.status(), head ? -1 : reply.body().length);
        if (!head) {
            exchange.getResponseBody().write(reply.body());
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}

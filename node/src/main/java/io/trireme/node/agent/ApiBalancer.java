package io.trireme.node.agent;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.http.HttpTransport;
import io.trireme.client.http.HttpTransportConfig;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.agent.ServerConnection.Health;
import io.trireme.node.task.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

import javax.net.ssl.SSLContext;

/**
 * The agent's load balancer for the API. It uses one server at a time and checks its health often
 * while calls wait, rarely while idle, and at once when a call fails. When the server is
 * unreachable or not ready and another is ready, it moves there. Watches then end as if the server
 * had ended them, so informers resume on the new server from their last resourceVersion.
 *
 * <p>A failed call is repeated on the new server only if it certainly had no effect.
 */
final class ApiBalancer implements ApiTransport {
    private static final Logger log = LoggerFactory.getLogger(ApiBalancer.class);

    /**
     * @param interval between two health checks while a call waits for its response
     * @param idleInterval between two health checks otherwise; they are an idle agent's main work
     * @param timeout of a health check on the open connection
     * @param connectTimeout of a health check on a new connection
     * @param stagger the head start of each candidate over the next
     */
    record Timing(
            Duration interval,
            Duration idleInterval,
            Duration timeout,
            Duration connectTimeout,
            Duration stagger) {
        static final Timing DEFAULT =
                new Timing(
                        Duration.ofMillis(500),
                        Duration.ofSeconds(3),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(5),
                        Duration.ofMillis(250));
    }

    private final Supplier<List<URI>> servers;
    private final Timing timing;
    private final Semaphore checkRequests = new Semaphore(0);
    private final BackgroundLoop checker = BackgroundLoop.restarting("api-balancer", this::run);

    /** Held for a whole health check and failover, so a reconnect cannot be overwritten by one. */
    private final ReentrantLock switching = new ReentrantLock();

    private Function<URI, ApiTransport> connector;
    private boolean noServerLogged;

    // Guarded by this.
    private ServerConnection current;
    private long checksStarted;
    private long checksFinished;
    private boolean closed;

    private ApiBalancer(
            Supplier<List<URI>> servers, Function<URI, ApiTransport> connector, Timing timing) {
        this.servers = servers;
        this.connector = connector;
        this.timing = timing;
    }

    /**
     * @param servers the known servers in the order in which to try them; never empty
     * @param connector opens a transport to one server
     */
    static ApiBalancer open(
            Supplier<List<URI>> servers, Function<URI, ApiTransport> connector, Timing timing) {
        var balancer = new ApiBalancer(servers, connector, timing);
        synchronized (balancer) {
            balancer.current = balancer.connect(servers.get().getFirst());
        }
        balancer.checker.start();
        return balancer;
    }

    static Function<URI, ApiTransport> over(SSLContext tls) {
        return server ->
                new ConnectionPool(
                        () -> new HttpTransport(HttpTransportConfig.of(List.of(server), tls)));
    }

    /** Moves to a new connection, as a new client certificate requires. */
    void reconnect(Function<URI, ApiTransport> newConnector) {
        switching.lock();
        try {
            connector = newConnector;
            replace(connect(current().server())).drain();
        } finally {
            switching.unlock();
        }
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        return exchange((_, transport) -> transport.call(call), ApiResponse::status, _ -> {});
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        return exchange(
                (connection, transport) -> new MovingStream(connection, transport.stream(call)),
                ApiStream::status,
                ApiStream::close);
    }

    @FunctionalInterface
    private interface Exchange<R> {
        R run(ServerConnection connection, ApiTransport transport) throws InterruptedException;
    }

    private <R> R exchange(Exchange<R> exchange, ToIntFunction<R> status, Consumer<R> discard)
            throws InterruptedException {
        for (boolean first = true; ; first = false) {
            ServerConnection connection;
            ApiTransport transport;
            synchronized (this) {
                connection = current;
                transport = connection.acquire();
            }
            try {
                R response = exchange.run(connection, transport);
                // A server responds with 503 before it has done anything.
                if (!first || status.applyAsInt(response) != 503 || !awaitMove(connection)) {
                    return response;
                }
                discard.accept(response);
            } catch (ApiUnreachableException e) {
                if (e.outcomeUnknown()) {
                    checkRequests.release();
                    throw e;
                }
                if (!first || !awaitMove(connection)) {
                    throw e;
                }
            } finally {
                connection.release();
            }
        }
    }

    /** Waits for a fresh health check, and returns whether the balancer has left a connection. */
    private synchronized boolean awaitMove(ServerConnection failed) throws InterruptedException {
        long awaited = checksStarted + 1;
        checkRequests.release();
        while (current == failed && checksFinished < awaited && !closed) {
            wait();
        }
        return current != failed && !closed;
    }

    private void run() throws InterruptedException {
        while (true) {
            awaitNextCheck();
            switching.lockInterruptibly();
            try {
                synchronized (this) {
                    checkRequests.drainPermits();
                    checksStarted++;
                }
                check(current());
            } finally {
                switching.unlock();
                synchronized (this) {
                    checksFinished = checksStarted;
                    notifyAll();
                }
            }
        }
    }

    private void awaitNextCheck() throws InterruptedException {
        var due = Deadline.in(timing.idleInterval());
        boolean requested;
        do {
            requested = checkRequests.tryAcquire(timing.interval().toNanos(), TimeUnit.NANOSECONDS);
        } while (!requested && !due.passed() && !current().hasCalls());
    }

    private void check(ServerConnection connection) throws InterruptedException {
        Health health = connection.check(timing.timeout());
        if (health == Health.READY) {
            noServerLogged = false;
            return;
        }
        var others = servers.get().stream().filter(url -> !url.equals(connection.server()));
        Optional<ServerConnection> next = findReady(others.toList());
        if (next.isEmpty() && health == Health.UNREACHABLE) {
            if (connection.check(timing.connectTimeout()) != Health.UNREACHABLE) {
                return; // It was only slow.
            }
            // The connection may be dead although the server is not, as behind a load balancer.
            next = findReady(List.of(connection.server()));
        }
        if (next.isPresent()) {
            moveTo(next.get(), health);
        } else if (!noServerLogged) {
            noServerLogged = true;
            log.atWarn().addKeyValue("servers", servers.get()).log("no API server is ready");
        }
    }

    private void moveTo(ServerConnection next, Health reason) {
        ServerConnection previous = replace(next);
        if (reason == Health.UNREACHABLE) {
            previous.abort();
        } else {
            previous.drain();
        }
        log.atInfo()
                .addKeyValue("from", previous.server())
                .addKeyValue("to", next.server())
                .addKeyValue("reason", reason)
                .log("switched API server");
    }

    /** Races the candidates, so that one that is silent does not delay the others. */
    private Optional<ServerConnection> findReady(List<URI> candidates) throws InterruptedException {
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        var opened = new ConcurrentLinkedQueue<ServerConnection>();
        var attempts = new ArrayList<Callable<ServerConnection>>();
        for (URI server : candidates) {
            Duration delay = timing.stagger().multipliedBy(attempts.size());
            attempts.add(() -> {
                Thread.sleep(delay);
                ServerConnection connection = connect(server);
                opened.add(connection);
                if (connection.check(timing.connectTimeout()) != Health.READY) {
                    throw new IOException(server + " is not ready");
                }
                return connection;
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ServerConnection winner = threads.invokeAny(attempts);
            opened.remove(winner);
            return Optional.of(winner);
        } catch (ExecutionException _) {
            return Optional.empty();
        } finally {
            opened.forEach(ServerConnection::abort);
        }
    }

    private ServerConnection connect(URI server) {
        return new ServerConnection(server, connector.apply(server));
    }

    private synchronized ServerConnection current() {
        return current;
    }

    /** Returns the connection that is no longer used; after a close that is the new one. */
    private synchronized ServerConnection replace(ServerConnection next) {
        if (closed) {
            return next;
        }
        ServerConnection previous = current;
        current = next;
        notifyAll();
        return previous;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        Threads.stop(checker);
        current().abort();
    }

    /** A watch that ends without an error when the balancer leaves its server. */
    private final class MovingStream implements ApiStream {
        private final ServerConnection connection;
        private final ApiStream stream;

        MovingStream(ServerConnection connection, ApiStream stream) {
            this.connection = connection;
            this.stream = stream;
            connection.track(stream);
        }

        @Override
        public int status() {
            return stream.status();
        }

        @Override
        public SortedMap<String, String> headers() {
            return stream.headers();
        }

        @Override
        public Optional<byte[]> nextLine() throws InterruptedException {
            try {
                return stream.nextLine();
            } catch (ApiUnreachableException e) {
                if (awaitMove(connection)) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        @Override
        public void close() {
            connection.forget(stream);
            stream.close();
        }
    }
}

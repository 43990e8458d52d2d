package io.trireme.node.agent;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;
import io.trireme.client.ApiUnreachableException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The HTTP/2 connections to one API server, which allows 250 streams on each. The first carries all
 * calls and some watches, and always has streams left for health checks, the Lease and the Node.
 * Further watches get further connections, which close with their last watch.
 */
final class ConnectionPool implements ApiTransport {
    static final int CALLS_MAX = 64;

    /** Enough for a usual node, which then costs the server one connection. */
    private static final int FIRST_WATCHES_MAX = 100;

    private static final int WATCHES_MAX = 200;
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final List<String> RESERVED_PATHS =
            List.of(
                    "/readyz",
                    "/api/v1/nodes",
                    "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/");

    private static final class Connection {
        final ApiTransport transport;

        /** Has one permit until the first response: the JDK dials for each request before it. */
        final Semaphore opening = new Semaphore(1, true);

        final AtomicBoolean established = new AtomicBoolean();

        /** Guarded by the pool. */
        int watches;

        Connection(ApiTransport transport) {
            this.transport = transport;
        }

        ApiResponse call(ApiCall call) throws InterruptedException {
            ApiResponse response = transport.call(call);
            markEstablished();
            return response;
        }

        void markEstablished() {
            if (!established.getAndSet(true)) {
                opening.release(WATCHES_MAX);
            }
        }
    }

    private final Supplier<ApiTransport> connector;
    private final Connection first;
    private final Semaphore calls = new Semaphore(CALLS_MAX, true);

    /** Guarded by this. */
    private final List<Connection> further = new ArrayList<>();

    private volatile boolean closed;

    ConnectionPool(Supplier<ApiTransport> connector) {
        this.connector = connector;
        this.first = new Connection(connector.get());
    }

    @Override
    public ApiResponse call(ApiCall call) throws InterruptedException {
        if (RESERVED_PATHS.stream().anyMatch(call.pathAndQuery()::startsWith)) {
            return first.call(call);
        }
        acquire(calls, "the agent's limit of " + CALLS_MAX + " concurrent API calls is reached");
        try {
            requireOpen();
            return first.call(call);
        } finally {
            calls.release();
        }
    }

    @Override
    public ApiStream stream(ApiCall call) throws InterruptedException {
        Connection connection = reserveWatch();
        try {
            return new Watch(connection, open(connection, call));
        } catch (InterruptedException | RuntimeException e) {
            releaseWatch(connection);
            throw e;
        }
    }

    private ApiStream open(Connection connection, ApiCall call) throws InterruptedException {
        acquire(connection.opening, "timed out waiting for a connection to the API server");
        try {
            requireOpen();
            ApiStream stream = connection.transport.stream(call);
            connection.markEstablished();
            return stream;
        } finally {
            connection.opening.release();
        }
    }

    private static void acquire(Semaphore permits, String failure) throws InterruptedException {
        if (!permits.tryAcquire(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
            throw ApiUnreachableException.withoutEffect(failure, null);
        }
    }

    private void requireOpen() {
        if (closed) {
            throw ApiUnreachableException.withoutEffect("the connection is closed", null);
        }
    }

    private synchronized Connection reserveWatch() {
        requireOpen();
        Connection connection =
                first.watches < FIRST_WATCHES_MAX
                        ? first
                        : further.stream()
                                .filter(one -> one.watches < WATCHES_MAX)
                                .findFirst()
                                .orElseGet(this::addConnection);
        connection.watches++;
        return connection;
    }

    private Connection addConnection() {
        further.add(new Connection(connector.get()));
        return further.getLast();
    }

    private void releaseWatch(Connection connection) {
        boolean unused;
        synchronized (this) {
            connection.watches--;
            unused = connection.watches == 0 && further.remove(connection);
        }
        if (unused) {
            connection.transport.close();
        }
    }

    @Override
    public void close() {
        List<Connection> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(further);
            further.clear();
        }
        first.transport.close();
        open.forEach(connection -> connection.transport.close());
    }

    private final class Watch implements ApiStream {
        private final Connection connection;
        private final ApiStream stream;
        private final AtomicBoolean released = new AtomicBoolean();

        Watch(Connection connection, ApiStream stream) {
            this.connection = connection;
            this.stream = stream;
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
            return stream.nextLine();
        }

        @Override
        public void close() {
            stream.close();
            if (!released.getAndSet(true)) {
                releaseWatch(connection);
            }
        }
    }
}

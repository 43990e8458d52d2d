package io.trireme.store.ratis.transport;

import io.trireme.store.ratis.config.StoreLimits;

import java.io.IOException;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The connections to one address. A call takes one that is idle, or else waits for the first that
 * is free or new. One is opened at a time, whatever becomes of the call that it was begun for.
 */
final class ConnectionPool implements AutoCloseable {
    /** The entries of a member's two proposers, and its few other calls. */
    static final int CONNECTIONS_MAX = 2 * StoreLimits.PIPELINE_DEPTH_MAX + 8;

    static final int WAITING_MAX = 256;

    private final String address;
    private final PeerTls tls;
    private final int bodyBytesMax;

    /** Each is idle, busy, being opened, or closed and its thread about to see that. */
    private final Set<Connection> all = new HashSet<>();

    private final ArrayDeque<Connection> idle = new ArrayDeque<>();
    private final Map<Connection, Exchange> busy = new HashMap<>();
    private final ArrayDeque<Exchange> waiting = new ArrayDeque<>();
    private Connection opening;
    private boolean closed;

    private record Exchange(OutgoingFrame request, CompletableFuture<Frame> answer) {
        boolean isOver() {
            return answer.isDone();
        }
    }

    ConnectionPool(String address, PeerTls tls, int bodyBytesMax) {
        this.address = address;
        this.tls = tls;
        this.bodyBytesMax = bodyBytesMax;
    }

    /** Who fails the future gives the call up: it is not sent, or its connection is closed. */
    CompletableFuture<Frame> call(OutgoingFrame request) {
        var exchange = new Exchange(request, new CompletableFuture<>());
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException("this member is stopping"));
            }
            waiting.removeIf(Exchange::isOver);
            if (waiting.size() >= WAITING_MAX) {
                return CompletableFuture.failedFuture(
                        new IOException("%d calls wait for %s".formatted(WAITING_MAX, address)));
            }
            waiting.add(exchange);
        }
        sendNext();
        return exchange.answer();
    }

    /** To be called for each call that comes, and each connection that is free or gone. */
    private void sendNext() {
        Exchange exchange;
        Connection connection;
        synchronized (this) {
            waiting.removeIf(Exchange::isOver);
            if (waiting.size() > idle.size()) {
                openAnother();
            }
            if (waiting.isEmpty() || idle.isEmpty()) {
                return;
            }
            exchange = waiting.remove();
            connection = idle.pop();
            busy.put(connection, exchange);
        }
        var _ =
                exchange.answer()
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                abandon(connection, exchange).forEach(Connection::abort);
                            }
                        });
        connection.send(exchange.request());
    }

    /**
     * Returns what is to be closed since a call was given up: its connection, and the idle ones,
     * each of which may else cost another call all its time.
     */
    private synchronized List<Connection> abandon(Connection connection, Exchange exchange) {
        if (!busy.remove(connection, exchange)) {
            return List.of();
        }
        List<Connection> suspect = takeIdle();
        suspect.add(connection);
        return suspect;
    }

    /** Removes the idle connections, which the caller must close. */
    synchronized List<Connection> takeIdle() {
        List<Connection> taken = new ArrayList<>(idle);
        idle.clear();
        return taken;
    }

    private void openAnother() {
        if (opening == null && !closed && all.size() < CONNECTIONS_MAX) {
            var connection = new Connection(new Socket(Proxy.NO_PROXY), bodyBytesMax);
            Thread.ofPlatform().daemon().name("store-to-" + address).start(() -> run(connection));
            opening = connection;
            all.add(connection);
        }
    }

    private void run(Connection connection) {
        try (connection) {
            connection.dial(address, tls);
            opened(connection);
            sendNext();
            while (true) {
                Frame answer = connection.read();
                Exchange exchange = release(connection);
                sendNext();
                exchange.answer().complete(answer);
            }
        } catch (IOException | RuntimeException | Error e) {
            forget(connection).forEach(exchange -> exchange.answer().completeExceptionally(e));
            sendNext();
        }
    }

    private synchronized void opened(Connection connection) {
        opening = null;
        idle.push(connection);
    }

    private synchronized Exchange release(Connection connection) throws ProtocolException {
        Exchange exchange = busy.remove(connection);
        if (exchange == null) {
            throw new ProtocolException(address + " sent an unexpected response");
        }
        idle.push(connection);
        return exchange;
    }

    /** Returns the calls that fail with a connection: if it never stood, all that wait. */
    private synchronized List<Exchange> forget(Connection connection) {
        all.remove(connection);
        idle.remove(connection);
        List<Exchange> failed = new ArrayList<>();
        Optional.ofNullable(busy.remove(connection)).ifPresent(failed::add);
        if (connection.equals(opening) || closed) {
            opening = null;
            failed.addAll(waiting);
            waiting.clear();
        }
        return failed;
    }

    /** Fails the calls that wait or are under way. */
    @Override
    public void close() {
        List<Connection> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(all);
        }
        open.forEach(Connection::abort);
    }
}

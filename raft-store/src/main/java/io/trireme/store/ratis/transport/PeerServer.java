package io.trireme.store.ratis.transport;

import io.trireme.store.ratis.files.Closing;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Takes the calls of other members. */
public final class PeerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    /**
     * Connections whose peer has shown no certificate yet. One more takes the place of the oldest,
     * so that strangers who connect and say nothing cannot keep members out.
     */
    static final int HANDSHAKES_MAX = 64;

    /** Of all members together; more are closed at once. */
    private static final int CONNECTIONS_MAX = 512;

    private static final Duration ACCEPT_RETRY = Duration.ofSeconds(1);

    private final ServerSocket listener;
    private final PeerTls tls;
    private final int messageBytesMax;
    private final Supplier<Routes> routes;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Queue<Connection> handshakes = new ArrayBlockingQueue<>(HANDSHAKES_MAX);
    private final Thread acceptor;

    private PeerServer(
            ServerSocket listener, PeerTls tls, int messageBytesMax, Supplier<Routes> routes) {
        this.listener = listener;
        this.tls = tls;
        this.messageBytesMax = messageBytesMax;
        this.routes = routes;
        this.acceptor =
                Thread.ofPlatform().daemon().name("store-peer-accept").start(this::acceptAll);
    }

    /**
     * Listens.
     *
     * @param messageBytesMax a larger request ends its connection
     * @param routes makes those of a connection
     */
    public static PeerServer open(
            InetSocketAddress address, PeerTls tls, int messageBytesMax, Supplier<Routes> routes)
            throws IOException {
        var listener =
                new ServerSocket(
                        address.getPort(),
                        CONNECTIONS_MAX,
                        InetAddress.getByName(address.getHostString()));
        return new PeerServer(listener, tls, messageBytesMax, routes);
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                admit(new Connection(listener.accept(), messageBytesMax));
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    LOG.atWarn().setCause(e).log("cannot accept peer connections");
                    LockSupport.parkNanos(ACCEPT_RETRY.toNanos());
                }
            }
        }
        connections.forEach(Connection::abort);
    }

    private void admit(Connection connection) throws IOException {
        if (connections.size() >= CONNECTIONS_MAX) {
            LOG.atWarn()
                    .addKeyValue("peer", connection)
                    .addKeyValue("limit", CONNECTIONS_MAX)
                    .log("peer connection limit reached");
            connection.abort();
            return;
        }
        while (!handshakes.offer(connection)) {
            Optional.ofNullable(handshakes.poll()).ifPresent(Connection::abort);
        }
        connections.add(connection);
        try {
            Thread.ofPlatform()
                    .daemon()
                    .name("store-from-" + connection)
                    .start(() -> run(connection));
        } catch (OutOfMemoryError e) {
            handshakes.remove(connection);
            connections.remove(connection);
            connection.abort();
            throw new IOException("cannot create a thread for a peer connection", e);
        }
    }

    private void run(Connection connection) {
        try (connection) {
            try {
                connection.handshake(tls.serverEngine());
            } finally {
                handshakes.remove(connection);
            }
            serve(connection, routes.get());
        } catch (ProtocolException | RuntimeException e) {
            LOG.atWarn()
                    .addKeyValue("peer", connection)
                    .setCause(e)
                    .log("closing a peer connection");
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("peer", connection).setCause(e).log("peer connection closed");
        } finally {
            connections.remove(connection);
        }
    }

    private void serve(Connection connection, Routes served) throws IOException {
        try {
            Frame request = connection.read();
            while (true) {
                CompletableFuture<OutgoingFrame> answer = served.answer(request);
                var _ = answer.thenAccept(connection::send);
                request = connection.read();
                if (!answer.isDone()) {
                    throw new ProtocolException(
                            "received a call before the previous one completed");
                }
            }
        } finally {
            if (!listener.isClosed()) {
                served.ended();
            }
        }
    }

    /** Ends all connections; afterwards the address is free. */
    @Override
    public void close() {
        Closing.logged(listener);
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

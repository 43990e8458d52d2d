package io.trireme.machine.localnodes;

import io.trireme.config.HostPort;
import io.trireme.config.wait.Wait;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * One port of the {@link PortRelay}. It refuses connections while its target does. Otherwise every
 * retry of every client would generate TLS keys, and take CPU time from the restarting server.
 */
final class RelayedPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RelayedPort.class);
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int BACKLOG = 1024;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

    private final HostPort outside;
    private final HostPort inside;
    private final Wait.Attempt<SocketChannel, IOException> sockets;
    private final Semaphore capacity;
    private final Thread thread;
    private volatile ServerSocketChannel listener;

    private RelayedPort(
            HostPort outside,
            HostPort inside,
            Wait.Attempt<SocketChannel, IOException> sockets,
            Semaphore capacity) {
        this.outside = outside;
        this.inside = inside;
        this.sockets = sockets;
        this.capacity = capacity;
        this.thread =
                Thread.ofVirtual().name("relay-accept-" + outside.port()).unstarted(this::run);
    }

    /**
     * @param sockets creates a socket that can reach {@code inside}
     * @param capacity has a permit for each connection
     * @throws IOException if the port is in use
     */
    static RelayedPort open(
            HostPort outside,
            HostPort inside,
            Wait.Attempt<SocketChannel, IOException> sockets,
            Semaphore capacity)
            throws IOException {
        var port = new RelayedPort(outside, inside, sockets, capacity);
        port.listen();
        port.thread.start();
        return port;
    }

    private void listen() throws IOException {
        listener = ServerSocketChannel.open(StandardProtocolFamily.INET);
        try {
            listener.bind(outside.socketAddress(), BACKLOG);
        } catch (IOException e) {
            listener.close();
            throw new IOException("cannot listen on " + outside + ": " + e.getMessage(), e);
        }
        log.atInfo().addKeyValue("from", outside).addKeyValue("to", inside).log("forwarding");
    }

    private void run() {
        try {
            while (true) {
                if (listener.isOpen()) {
                    accept(listener);
                } else {
                    listenIfTargetDoes();
                }
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private void listenIfTargetDoes() throws InterruptedException {
        Thread.sleep(PAUSE);
        try (var probe = sockets.run()) {
            probe.connect(inside.socketAddress());
            listen();
        } catch (ConnectException _) {
            // The target is still down.
        } catch (IOException e) {
            log.atWarn().addKeyValue("reason", e.getMessage()).log("cannot resume forwarding");
            Thread.sleep(FAILURE_PAUSE);
        }
    }

    private void accept(ServerSocketChannel from) throws InterruptedException {
        try {
            SocketChannel client = from.accept();
            if (capacity.tryAcquire()) {
                Thread.ofVirtual().name("relay-up").start(() -> serve(client, from));
            } else {
                log.atWarn().addKeyValue("port", outside).log("connection limit reached");
                client.close();
            }
        } catch (IOException e) {
            if (from.isOpen()) {
                log.atWarn().setCause(e).log("cannot accept a connection");
                Thread.sleep(PAUSE);
            }
        }
    }

    private void serve(SocketChannel client, ServerSocketChannel from) {
        try (client;
                var server = sockets.run()) {
            try {
                server.connect(inside.socketAddress());
            } catch (ConnectException e) {
                from.close();
                throw e;
            }
            Thread down = Thread.ofVirtual().name("relay-down").start(() -> copy(server, client));
            copy(client, server);
            down.join();
        } catch (IOException e) {
            log.atDebug().addKeyValue("to", inside).setCause(e).log("cannot connect");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            capacity.release();
        }
    }

    /** Copies one direction to its end. A reset closes both directions. */
    private static void copy(SocketChannel from, SocketChannel to) {
        try {
            to.setOption(StandardSocketOptions.TCP_NODELAY, true);
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (from.read(buffer.clear()) >= 0) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    to.write(buffer);
                }
            }
            to.shutdownOutput();
        } catch (IOException reset) {
            try (from;
                    to) {
                log.atDebug().setCause(reset).log("connection reset");
            } catch (IOException e) {
                log.atDebug().setCause(e).log("cannot close a connection");
            }
        }
    }

    /** The interrupt also closes a listener that the thread is just opening. */
    @Override
    public void close() throws IOException {
        thread.interrupt();
        listener.close();
    }
}

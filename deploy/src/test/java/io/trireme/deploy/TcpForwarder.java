package io.trireme.deploy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A second address for a server, which a test can kill or silence as if it were a machine. */
final class TcpForwarder implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final URI target;
    private volatile boolean silent;

    TcpForwarder(URI target) throws IOException {
        this.target = target;
        Thread.ofVirtual().name("forwarder").start(this::accept);
    }

    URI address() {
        return URI.create("https://127.0.0.1:" + listener.getLocalPort());
    }

    boolean hasConnections() {
        return sockets.stream().anyMatch(socket -> !socket.isClosed());
    }

    /** Keeps the connections open and drops all bytes. */
    void silence() {
        silent = true;
    }

    /** Closes the connections that have lost bytes, and forwards new ones. */
    void resume() throws IOException {
        silent = false;
        closeConnections();
    }

    private void accept() {
        try {
            while (true) {
                forward(listener.accept());
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void forward(Socket client) throws IOException {
        try {
            var server = new Socket(target.getHost(), target.getPort());
            sockets.addAll(List.of(client, server));
            if (listener.isClosed()) {
                // It was accepted before a kill, and must not survive it.
                closeConnections();
                return;
            }
            Thread.ofVirtual().start(() -> copy(client, server));
            Thread.ofVirtual().start(() -> copy(server, client));
        } catch (ConnectException _) {
            // The target does not listen yet.
            client.close();
        }
    }

    private void copy(Socket from, Socket to) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16384];
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                if (!silent) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            }
        } catch (IOException _) {
            // One end closed, and now both are.
        }
    }

    /** Closes the port and all connections. */
    void kill() throws IOException {
        listener.close();
        closeConnections();
    }

    private void closeConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        kill();
    }
}

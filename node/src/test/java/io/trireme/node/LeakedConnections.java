package io.trireme.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;

/** The connections of a pod that opens many, sends nothing, and never closes one first. */
public final class LeakedConnections implements AutoCloseable {
    private final InetSocketAddress server;
    private final Deque<Socket> sockets = new ArrayDeque<>();

    public LeakedConnections(InetSocketAddress server) {
        this.server = server;
    }

    /** Fails unless the server keeps at most its limit of them, by closing the oldest. */
    public void openTenTimes(int limit) throws IOException {
        for (int i = 0; i < 10 * limit; i++) {
            sockets.add(new Socket(server.getAddress(), server.getPort()));
            if (sockets.size() > limit) {
                try (Socket oldest = sockets.remove()) {
                    oldest.setSoTimeout(60_000);
                    assertEquals(-1, oldest.getInputStream().read());
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}

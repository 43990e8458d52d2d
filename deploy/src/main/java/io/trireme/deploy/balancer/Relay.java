package io.trireme.deploy.balancer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A client's connection and the one to its backend. Bytes pass both ways until both sides have
 * ended; when one ends, the other may finish what it is saying, for a limited time: an end must not
 * cut off the last answer.
 */
final class Relay {
    private static final int BUFFER_BYTES = 32 * 1024;
    private static final Duration HALF_OPEN_MAX = Duration.ofSeconds(10);

    private final Socket client;
    private final Socket server;
    private final InFlightTracker conversation = new InFlightTracker(System.nanoTime());

    Relay(Socket client, Socket server) {
        this.client = client;
        this.server = server;
    }

    /** Returns when nothing passes any more; the sockets are closed by who opened them. */
    void run() throws IOException, InterruptedException {
        tune(client);
        tune(server);
        var oneEnded = new CountDownLatch(1);
        var bothEnded = new CountDownLatch(2);
        Runnable ended =
                () -> {
                    oneEnded.countDown();
                    bothEnded.countDown();
                };
        Thread.ofVirtual()
                .name("balancer-up-" + client.getPort())
                .start(() -> pass(client, server, conversation::clientSpeaks, ended));
        Thread.ofVirtual()
                .name("balancer-down-" + client.getPort())
                .start(() -> pass(server, client, conversation::serverSpeaks, ended));
        oneEnded.await();
        var _ = bothEnded.await(HALF_OPEN_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Is told when something was said. */
    private interface Listener {
        void speaks(long now);
    }

    private static void pass(Socket from, Socket to, Listener listener, Runnable ended) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                listener.speaks(System.nanoTime());
                out.write(buffer, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException _) {
            // One side broke off; there is nobody left to finish for.
            closeQuietly(from);
            closeQuietly(to);
        } finally {
            ended.run();
        }
    }

    /** A peer whose machine is gone never says so: the system asks for it now and then. */
    private static void tune(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
    }

    /** Whether its client may be sent to a better backend and loses no answer. */
    boolean mayEnd(long now, Health health, long outdoneSince) {
        return conversation.mayEnd(now, health, outdoneSince);
    }

    /** Breaks off. */
    void end() {
        closeQuietly(server);
    }

    static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing is lost: both ends are given up.
        }
    }
}

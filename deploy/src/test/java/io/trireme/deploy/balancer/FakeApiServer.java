package io.trireme.deploy.balancer;

import static org.awaitility.Awaitility.await;

import io.trireme.config.HostPort;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/** Answers {@code /readyz} as it is told to, and repeats all other lines after its name. */
final class FakeApiServer implements AutoCloseable {
    /** Lines that begin so are answered by {@link #answerSlowOne}. */
    static final String SLOW = "slow";

    private final String name;
    private final SSLServerSocket listener;
    private final Thread acceptor;
    private volatile boolean ready = true;
    private volatile boolean silent;
    private volatile String headers = "";
    private final Semaphore slowAnswers = new Semaphore(0);
    private final List<Socket> unanswered = new ArrayList<>();

    FakeApiServer(String name, SSLContext tls) throws IOException {
        this.name = name;
        this.listener =
                (SSLServerSocket)
                        tls.getServerSocketFactory()
                                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        this.acceptor = Thread.ofVirtual().name("fake-" + name).start(this::accept);
    }

    HostPort address() {
        return new HostPort("127.0.0.1", listener.getLocalPort());
    }

    void becomeReady(boolean now) {
        ready = now;
    }

    /** From now on accepts connections and says nothing, like a stopped process. */
    void becomeSilent() {
        silent = true;
    }

    void reportUnhealthyPeer() {
        headers = "trireme-unhealthy-servers: 1\r\n";
    }

    void answerSlowOne() {
        slowAnswers.release();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                if (silent) {
                    unanswered.add(socket);
                    continue;
                }
                Thread.ofVirtual().name("fake-" + name + "-connection").start(() -> serve(socket));
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private void serve(Socket socket) {
        try (socket;
                var reader =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.US_ASCII))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (line.startsWith("GET /readyz")) {
                    write(socket, ready ? "HTTP/1.1 200 OK\r\n" + headers : "HTTP/1.1 503 No\r\n");
                    return;
                }
                if (line.startsWith(SLOW)) {
                    slowAnswers.acquire();
                }
                write(socket, name + ":" + line + "\n");
            }
            write(socket, name + ":end\n");
        } catch (IOException _) {
            // The balancer or the client broke off, as some tests want it to.
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().flush();
    }

    /**
     * Returns when connections are refused. A process that another test is starting holds a copy of
     * the listening socket for a moment, and the kernel accepts connections until it closes that.
     */
    @Override
    public void close() throws IOException {
        listener.close();
        try {
            acceptor.join();
            for (Socket socket : unanswered) {
                socket.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(30)).until(this::refuses);
    }

    private boolean refuses() throws IOException {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort())) {
            return false;
        } catch (ConnectException _) {
            return true;
        }
    }
}

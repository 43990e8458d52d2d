package io.trireme.store.ratis.transport;

import io.trireme.store.ratis.files.Closing;

import jdk.net.ExtendedSocketOptions;

import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.function.CheckedRunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** One end of a connection. One thread opens, reads and closes it; any may send or abort. */
final class Connection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Long enough for TCP's second try, and short, since its later ones come ever more rarely. */
    private static final Duration CONNECT_LIMIT = Duration.ofMillis(1_500);

    /** The first handshake of a process runs in cold code, beside all else that starts. */
    private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);

    /** A connection whose other machine is gone ends after four times this. */
    private static final int KEEPALIVE_SECONDS = 10;

    private static final int KEEPALIVE_PROBES = 3;

    private final Socket socket;
    private final int bodyBytesMax;
    private final Executor longWrites = OnDemandThread.named("store-peer-write");
    private TlsStream secure;

    /** A body up to this size fits into the socket's empty buffer with room to spare. */
    private int shortBytesMax;

    Connection(Socket socket, int bodyBytesMax) {
        this.socket = socket;
        this.bodyBytesMax = bodyBytesMax;
    }

    /**
     * @param address {@code HOST:PORT}; a name is looked up each time
     */
    void dial(String address, PeerTls tls) throws IOException {
        InetSocketAddress target = NetUtils.createSocketAddr(address);
        within(CONNECT_LIMIT, SocketTimeoutException::new, () -> socket.connect(target));
        handshake(tls.engineFor(target));
    }

    void handshake(SSLEngine engine) throws IOException {
        secure = new TlsStream(socket, engine);
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_PROBES);
        shortBytesMax = socket.getSendBufferSize() / 2;
        within(
                HANDSHAKE_LIMIT,
                TimeoutIOException::new,
                () -> {
                    if (!PeerTls.PROTOCOL.equals(secure.handshake())) {
                        throw new SSLException("the peer does not speak " + PeerTls.PROTOCOL);
                    }
                });
    }

    /** A socket's own timeout is for each read, so who sends a byte now and then never meets it. */
    private void within(
            Duration limit, Function<String, IOException> late, CheckedRunnable<IOException> step)
            throws IOException {
        var done = Deadlines.limit(new CompletableFuture<Void>(), limit.toNanos());
        var _ =
                done.exceptionally(_ -> {
                    abort();
                    return null;
                });
        try {
            step.run();
        } catch (IOException e) {
            throw done.isDone()
                    ? late.apply("not connected in %d ms".formatted(limit.toMillis()))
                    : e;
        } finally {
            done.complete(null);
        }
    }

    Frame read() throws IOException {
        return Frame.read(secure, bodyBytesMax);
    }

    /**
     * Never waits for the peer, provided that it has read the frame before. A write that fails
     * closes the connection, of which its reader learns.
     */
    void send(OutgoingFrame frame) {
        if (frame.body().sizeBytes() <= shortBytesMax) {
            write(frame);
        } else {
            longWrites.execute(() -> write(frame));
        }
    }

    private void write(OutgoingFrame frame) {
        try {
            secure.send(frame::write);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("peer", this).setCause(e).log("a message was not sent");
            abort();
        }
    }

    /** Without TLS's farewell, which would wait for a write that is stuck. */
    void abort() {
        Closing.logged(socket);
    }

    /** For the reading thread, once. */
    @Override
    public void close() {
        abort();
        if (secure != null) {
            secure.close();
        }
    }

    @Override
    public String toString() {
        return String.valueOf(socket.getRemoteSocketAddress());
    }
}

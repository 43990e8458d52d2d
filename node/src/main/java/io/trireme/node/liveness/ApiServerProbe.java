package io.trireme.node.liveness;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.trireme.common.loop.BackgroundLoop;
import io.trireme.node.ApiEndpoints;
import io.trireme.node.task.Deadline;
import io.trireme.serving.client.ClientTls;
import io.trireme.serving.client.HttpConnection;
import io.trireme.serving.client.UpstreamException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The probes of one API server's {@code /readyz}. They share a connection and wait on it, so the
 * end of the server's process is noticed at once.
 */
final class ApiServerProbe {

    private static final int HEADER_BYTES_MAX = 8192;

    /** The least time between two connections, for a server that closes each at once. */
    private static final Duration RECONNECT_MIN = Duration.ofMillis(100);

    enum State {
        READY,
        NOT_READY,
        /** Its connections fail at once. */
        DOWN,
        /** Nothing responds, so its clients cannot tell that they should leave. */
        SILENT;

        boolean responds() {
            return this == READY || this == NOT_READY;
        }
    }

    private final InetSocketAddress address;
    private final ClientTls tls;
    private final Duration timeout;
    private final Supplier<Duration> interval;
    private final Consumer<State> listener;

    ApiServerProbe(
            InetSocketAddress address,
            ClientTls tls,
            Duration timeout,
            Supplier<Duration> interval,
            Consumer<State> listener) {
        this.address = address;
        this.tls = tls;
        this.timeout = timeout;
        this.interval = interval;
        this.listener = listener;
    }

    /** The work of a {@link BackgroundLoop}. */
    void run() throws InterruptedException {
        while (true) {
            var earliest = Deadline.in(RECONNECT_MIN);
            var due = Deadline.in(timeout);
            try (var connection = new HttpConnection(HEADER_BYTES_MAX, timeout, () -> {})) {
                connection.connect(address, Optional.of(due.nanos()));
                connection.startTls(
                        socket -> tls.handshake(socket, List.of(ApiEndpoints.SERVER_NAME)),
                        Optional.of(due.nanos()));
                probe(connection);
                probeUntilClosed(connection);
            } catch (UpstreamException | IOException e) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                listener.accept(isSilence(e) ? State.SILENT : State.DOWN);
                earliest = Deadline.in(interval.get());
            }
            Thread.sleep(earliest.left());
        }
    }

    /** A connection that ends says nothing yet: the server may have closed only this one. */
    private void probeUntilClosed(HttpConnection connection) {
        try {
            while (staysOpen(connection)) {
                probe(connection);
            }
        } catch (IOException _) {
            // The next connection shows the server's state.
        }
    }

    private boolean staysOpen(HttpConnection connection) throws IOException {
        try {
            var _ = connection.readBytes(interval.get());
            return false;
        } catch (SocketTimeoutException _) {
            return true;
        }
    }

    private void probe(HttpConnection connection) throws IOException {
        var due = Optional.of(Deadline.in(timeout).nanos());
        var request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/readyz");
        request.headers().set(HttpHeaderNames.HOST, ApiEndpoints.SERVER_NAME);
        connection.send(request);
        int status = connection.readHead(due).status().code();
        while (connection.readBody(due).isPresent()) {
            // Only the status counts.
        }
        // A 4xx is about this anonymous client, and no server would differ.
        listener.accept(status < 500 ? State.READY : State.NOT_READY);
    }

    private static boolean isSilence(Exception failure) {
        return failure instanceof UpstreamException e
                && (e.reason() == UpstreamException.Reason.NO_REPLY
                        || e.getCause() instanceof SocketTimeoutException
                        || e.getCause() instanceof NoRouteToHostException);
    }
}

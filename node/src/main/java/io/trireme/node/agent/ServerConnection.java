package io.trireme.node.agent;

import io.trireme.client.ApiCall;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The transport to one API server, with the calls and streams that use it. */
final class ServerConnection {
    /** The result of a health check. */
    enum Health {
        READY,
        NOT_READY,
        UNREACHABLE
    }

    private final URI server;
    private final ApiTransport transport;
    private final Set<ApiStream> streams = new HashSet<>();
    private int calls;
    private boolean draining;

    ServerConnection(URI server, ApiTransport transport) {
        this.server = server;
        this.transport = transport;
    }

    URI server() {
        return server;
    }

    /** Counts a call, which keeps the connection open until {@link #release}. */
    synchronized ApiTransport acquire() {
        calls++;
        return transport;
    }

    synchronized boolean hasCalls() {
        return calls > 0;
    }

    void release() {
        boolean last;
        synchronized (this) {
            calls--;
            last = draining && calls == 0;
        }
        if (last) {
            transport.close();
        }
    }

    /** Registers a stream, so that {@link #drain} can end it. */
    void track(ApiStream stream) {
        synchronized (this) {
            if (!draining) {
                streams.add(stream);
                return;
            }
        }
        stream.close();
    }

    synchronized void forget(ApiStream stream) {
        streams.remove(stream);
    }

    /** Asks {@code /readyz}, and waits for at most the timeout. */
    Health check(Duration timeout) throws InterruptedException {
        var probe = new FutureTask<>(() -> transport.call(ApiCall.get("/readyz")));
        Thread.ofVirtual().name("api-health-check").start(probe);
        try {
            // A 4xx is about this client, such as an expired certificate; no server would differ.
            int status = probe.get(timeout.toNanos(), TimeUnit.NANOSECONDS).status();
            return status < 500 ? Health.READY : Health.NOT_READY;
        } catch (ExecutionException | TimeoutException _) {
            return Health.UNREACHABLE;
        } finally {
            probe.cancel(true);
        }
    }

    /** Ends the streams now, and closes the connection after the last call. */
    void drain() {
        List<ApiStream> open;
        synchronized (this) {
            draining = true;
            calls++;
            open = List.copyOf(streams);
        }
        open.forEach(ApiStream::close);
        release();
    }

    /** Ends the streams and fails the calls. */
    void abort() {
        drain();
        transport.close();
    }
}

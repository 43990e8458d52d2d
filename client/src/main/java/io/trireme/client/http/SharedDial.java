package io.trireme.client.http;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets concurrent first calls to a server share one connection. The JDK's client dials for each
 * call until a connection is open, so every watch that fails over would cost a TLS handshake. Here
 * one call goes ahead, and the others wait for its response. Any thread may use it.
 */
@SuppressWarnings("ReferenceEquality") // A future identifies one attempt.
final class SharedDial {
    /** Sends a request and waits for the response's headers, within a time limit. */
    interface Call<R> {
        R send() throws IOException, InterruptedException;
    }

    private final Duration connectLimit;

    // Guarded by this.
    private int server = -1;
    private CompletableFuture<Void> first = CompletableFuture.completedFuture(null);

    /**
     * @param connectLimit the longest wait; by then the first call is connected, and only slow
     */
    SharedDial(Duration connectLimit) {
        this.connectLimit = connectLimit;
    }

    /**
     * @param index of the call's server
     * @throws ConnectException without sending, if the call that went ahead could not connect
     */
    <R> R send(int index, Call<R> call) throws IOException, InterruptedException {
        var own = new CompletableFuture<Void>();
        var ahead = join(index, own);
        if (ahead != own) {
            await(ahead);
        }
        try {
            return call.send();
        } catch (IOException e) {
            if (HttpTransport.neverSent(e)) {
                forget(ahead);
                own.completeExceptionally(e);
            }
            throw e;
        } finally {
            own.complete(null);
        }
    }

    private synchronized CompletableFuture<Void> join(int index, CompletableFuture<Void> own) {
        if (server != index) {
            server = index;
            first = own;
        }
        return first;
    }

    private synchronized void forget(CompletableFuture<Void> failed) {
        if (first == failed) {
            server = -1;
        }
    }

    private void await(CompletableFuture<Void> ahead)
            throws ConnectException, InterruptedException {
        try {
            ahead.get(connectLimit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            ahead.complete(null); // Later calls need not wait either.

        } catch (ExecutionException e) {
            var failure = new ConnectException(e.getCause().getMessage());
            failure.initCause(e.getCause());
            throw failure;
        }
    }
}

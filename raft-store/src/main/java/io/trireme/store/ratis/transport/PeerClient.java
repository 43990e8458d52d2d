package io.trireme.store.ratis.transport;

import io.trireme.store.ratis.config.StoreConfig;

import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.IOUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Calls other members. It knows addresses only, so a member that moved is called where it is. */
public final class PeerClient implements AutoCloseable {
    private final PeerTls tls;
    private final int messageBytesMax;

    /** One for each address that a member has had while this process runs. */
    private final Map<String, ConnectionPool> pools = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /**
     * @param messageBytesMax a larger answer fails its call
     */
    public PeerClient(PeerTls tls, int messageBytesMax) {
        this.tls = tls;
        this.messageBytesMax = messageBytesMax;
    }

    /** With a member's limit on messages. */
    public PeerClient(PeerTls tls, StoreConfig config) {
        this(tls, PeerProtocol.messageBytesMax(config.limits()));
    }

    /**
     * Begins a call, and never waits for the network.
     *
     * @param address {@code HOST:PORT}
     * @return is completed by the connection's thread or a timer's, which must not be held up.
     *     Fails with a {@link TimeoutException} after the limit; cancelling gives the call up.
     */
    public <Q, A> CompletableFuture<A> begin(
            String address, Call<Q, A> call, Q request, Duration limit) {
        ConnectionPool pool =
                pools.computeIfAbsent(
                        address, _ -> new ConnectionPool(address, tls, messageBytesMax));
        if (closed) {
            pool.close();
        }
        CompletableFuture<Frame> answer = pool.call(call.request().encode(call.kind(), request));
        CompletableFuture<A> reply = answer.thenApply(frame -> decode(call, frame));
        var _ = reply.whenComplete((_, _) -> answer.cancel(false));
        return Deadlines.limit(reply, limit.toNanos());
    }

    /** Closes the idle connections to an address, so that the next call needs a new one. */
    public void closeIdle(String address) {
        ConnectionPool pool = pools.get(address);
        if (pool != null) {
            pool.takeIdle().forEach(Connection::abort);
        }
    }

    /**
     * As {@link #begin}, and waits for the answer.
     *
     * @throws TimeoutIOException after the limit
     */
    public <Q, A> A call(String address, Call<Q, A> call, Q request, Duration limit)
            throws IOException {
        CompletableFuture<A> reply = begin(address, call, request, limit);
        try {
            return reply.get();
        } catch (InterruptedException e) {
            // The call goes on: Ratis so leaves the last voter of an election, whose connection is
            // fine.
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("interrupted while calling " + address, e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TimeoutException
                    ? new TimeoutIOException(
                            "no response from %s in %d ms".formatted(address, limit.toMillis()))
                    : IOUtils.toIOException(e);
        }
    }

    private static <A> A decode(Call<?, A> call, Frame answer) {
        try {
            if (answer.kind() != Frame.REPLY) {
                throw Failures.decode(answer);
            }
            return call.reply().decode(answer);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Fails the calls that are under way, and all later ones. */
    @Override
    public void close() {
        closed = true;
        pools.values().forEach(ConnectionPool::close);
    }
}

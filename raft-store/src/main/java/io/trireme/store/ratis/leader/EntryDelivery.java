package io.trireme.store.ratis.leader;

import io.trireme.store.StoreException;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.transport.Deadlines;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Brings one entry to whoever leads, again and again until it is answered or out of time. That is
 * safe, since the state answers a repeated entry without applying it again.
 */
public record EntryDelivery(
        LeaderChannel channel, EntryDelivery.OwnReplies own, StoreTimeouts timeouts) {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** An attempt that has waited this long starts to check for another leader. */
    private static final long LEADER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final String LAGS = "this member does not hold the entry yet";

    /** The replies that this member's own state holds. */
    public interface OwnReplies {
        /**
         * The reply to an entry, as soon as the state holds what the log has at an index.
         *
         * @return none if that takes longer than the limit, or the member stops
         */
        Optional<EntryReply> await(Entry entry, long index, long limitNanos)
                throws InterruptedException;
    }

    /** The cause of a failure if the state has forgotten the entry's session. */
    static final class SessionExpiredException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Delivers an entry.
     *
     * @return an outcome for each of its commands
     * @throws StoreException.Unavailable if it certainly was not applied
     * @throws StoreException.OutcomeUnknown if it may have been
     */
    List<CommandOutcome> deliver(Entry entry, long deadlineNanos) throws InterruptedException {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(EntryCodec.encodeToBuffer(entry));
        boolean mayBeApplied = false;
        Throwable cause = null;
        long leaderless =
                Math.min(deadlineNanos, System.nanoTime() + timeouts.leaderless().toNanos());
        long left;
        while ((left = deadlineNanos - System.nanoTime()) > 0) {
            long seen = channel.signal().changes();
            Optional<RaftPeerId> leader = leader(mayBeApplied);
            if (leader.isEmpty()) {
                if (System.nanoTime() > leaderless && !mayBeApplied) {
                    break;
                }
                channel.signal().await(seen, Math.min(left, RETRY_NANOS));
                continue;
            }
            leaderless = System.nanoTime() + timeouts.leaderless().toNanos();
            long limit = Math.min(left, timeouts.attemptNanos(bytes.size()));
            try {
                if (attempt(leader.get(), entry, bytes, limit)
                        instanceof EntryReply.Applied(var outcomes)) {
                    return outcomes;
                }
                throw failure(
                        mayBeApplied,
                        "the session of this member expired",
                        new SessionExpiredException());
            } catch (ExecutionException e) {
                cause = e.getCause();
            }
            mayBeApplied |= !isRefusal(cause);
            if (GroupCommit.isOverload(cause) && !mayBeApplied) {
                throw new StoreException.Overloaded(
                        "the leader is overloaded: " + cause.getCause().getMessage());
            }
            channel.signal().await(seen, Math.min(left, RETRY_NANOS));
        }
        throw failure(
                mayBeApplied,
                mayBeApplied
                        ? "no response from the leader in time"
                        : "no leader responded in time",
                cause);
    }

    private static StoreException failure(boolean mayBeApplied, String why, Throwable cause) {
        return mayBeApplied
                ? new StoreException.OutcomeUnknown(why, cause)
                : new StoreException.Unavailable(why, cause);
    }

    private Optional<RaftPeerId> leader(boolean mayBeApplied) {
        try {
            return channel.leader();
        } catch (IOException e) {
            throw failure(
                    mayBeApplied,
                    mayBeApplied
                            ? "this member stopped before the response arrived"
                            : "this member is stopping",
                    e);
        }
    }

    private EntryReply attempt(RaftPeerId leader, Entry entry, ByteString bytes, long limitNanos)
            throws InterruptedException, ExecutionException {
        Committed done = await(leader, channel.write(leader, bytes), limitNanos);
        return (done.reply().isPresent()
                        ? done.reply()
                        : own.await(entry, done.index(), limitNanos))
                .orElseThrow(() -> new ExecutionException(new TimeoutException(LAGS)));
    }

    /**
     * Waits until another leader is known, since a silent one never responds. Beyond the timeout of
     * a small entry it waits only while this leader is known.
     */
    private Committed await(RaftPeerId leader, CompletableFuture<Committed> answer, long limitNanos)
            throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        long wait = Math.min(limitNanos, LEADER_CHECK_NANOS);
        while (true) {
            try {
                // A copy: the channel goes on to wait for the answer.
                return Deadlines.limit(answer.copy(), wait).get();
            } catch (ExecutionException e) {
                if (answer.isDone()) {
                    return answer.get();
                }
                long waited = System.nanoTime() - start;
                wait = Math.min(limitNanos - waited, RETRY_NANOS);
                if (wait <= 0
                        || !leader(true)
                                .map(leader::equals)
                                .orElse(waited < timeouts.attempt().toNanos())) {
                    throw e;
                }
            }
        }
    }

    /**
     * A leader that steps down answers what it has appended with the same exception as what it has
     * not, so only these are sure.
     */
    private static boolean isRefusal(Throwable cause) {
        return cause instanceof LeaderNotReadyException
                || cause instanceof LeaderSteppingDownException
                || GroupCommit.isOverload(cause);
    }
}

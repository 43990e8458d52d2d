package io.trireme.store.ratis.leader;

import io.trireme.store.StoreException;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.ratis.config.StoreTimeouts;
import io.trireme.store.ratis.transport.Deadlines;

import org.apache.ratis.protocol.RaftClientReply;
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
public final class EntryDelivery {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** An attempt that has waited this long starts to check for another leader. */
    private static final long LEADER_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final String LAGS = "this member does not hold the entry yet";

    private final LeaderChannel channel;
    private final OwnReplies own;
    private final long attemptNanos;
    private final long leaderlessNanos;

    public EntryDelivery(LeaderChannel channel, OwnReplies own, StoreTimeouts timeouts) {
        this.channel = channel;
        this.own = own;
        this.attemptNanos = timeouts.attempt().toNanos();
        // Three elections may fail; a group without a leader for longer has no quorum.
        this.leaderlessNanos = timeouts.electionTimeoutMax().multipliedBy(3).toNanos();
    }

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

    /** The state forgot this client's session, so the entry was not applied by this attempt. */
    static final class SessionExpiredException extends Exception {
        private static final long serialVersionUID = 1L;
        private final boolean mayBeApplied;

        SessionExpiredException(boolean mayBeApplied) {
            super("the session of this member expired");
            this.mayBeApplied = mayBeApplied;
        }

        StoreException forCaller() {
            return mayBeApplied
                    ? new StoreException.OutcomeUnknown(getMessage(), this)
                    : new StoreException.Unavailable(getMessage(), this);
        }
    }

    /** What came of one attempt. */
    private sealed interface Attempt {}

    private record Answered(EntryReply reply) implements Attempt {}

    /**
     * @param mayBeApplied whether the leader may have appended the entry before it failed
     */
    private record Failed(boolean mayBeApplied, Throwable cause) implements Attempt {}

    /**
     * Delivers an entry.
     *
     * @return an outcome for each of its commands
     * @throws StoreException.Unavailable if it certainly was not applied
     * @throws StoreException.OutcomeUnknown if it may have been
     */
    List<CommandOutcome> deliver(Entry entry, long deadlineNanos)
            throws InterruptedException, SessionExpiredException {
        ByteString bytes = UnsafeByteOperations.unsafeWrap(EntryCodec.encodeToBuffer(entry));
        boolean mayBeApplied = false;
        Throwable cause = null;
        long leaderless = Math.min(deadlineNanos, System.nanoTime() + leaderlessNanos);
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
            leaderless = System.nanoTime() + leaderlessNanos;
            long limit = Math.min(left, AttemptLimit.nanos(attemptNanos, bytes.size()));
            switch (attempt(leader.get(), entry, bytes, limit)) {
                case Answered(EntryReply.Applied(var outcomes)) -> {
                    return outcomes;
                }
                case Answered(EntryReply.Expired _) ->
                        throw new SessionExpiredException(mayBeApplied);
                case Failed(boolean maybe, var failure) -> {
                    mayBeApplied |= maybe;
                    cause = failure;
                    if (GroupCommit.isOverload(failure) && !mayBeApplied) {
                        throw new StoreException.Overloaded(
                                "the leader is overloaded: " + failure.getCause().getMessage());
                    }
                    channel.signal().await(seen, Math.min(left, RETRY_NANOS));
                }
            }
        }
        if (mayBeApplied) {
            throw new StoreException.OutcomeUnknown("no response from the leader in time", cause);
        }
        throw new StoreException.Unavailable("no leader responded in time", cause);
    }

    private Optional<RaftPeerId> leader(boolean mayBeApplied) {
        try {
            return channel.leader();
        } catch (IOException e) {
            throw mayBeApplied
                    ? new StoreException.OutcomeUnknown(
                            "this member stopped before the response arrived", e)
                    : new StoreException.Unavailable("this member is stopping", e);
        }
    }

    private Attempt attempt(RaftPeerId leader, Entry entry, ByteString bytes, long limitNanos)
            throws InterruptedException {
        CompletableFuture<RaftClientReply> answer = channel.write(leader, bytes);
        try {
            RaftClientReply reply = await(leader, answer, limitNanos);
            if (!reply.isSuccess()) {
                return failed(reply.getException());
            }
            Optional<EntryReply> sent = Replies.find(reply.getMessage());
            return (sent.isPresent() ? sent : own.await(entry, reply.getLogIndex(), limitNanos))
                    .<Attempt>map(Answered::new)
                    .orElseGet(() -> new Failed(true, new TimeoutException(LAGS)));
        } catch (ExecutionException e) {
            return failed(e.getCause());
        }
    }

    /**
     * Waits until another leader is known, since a silent one never responds. Beyond the timeout of
     * a small entry it waits only while this leader is known.
     */
    private RaftClientReply await(
            RaftPeerId leader, CompletableFuture<RaftClientReply> answer, long limitNanos)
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
                if (wait <= 0 || !leader(true).map(leader::equals).orElse(waited < attemptNanos)) {
                    throw e;
                }
            }
        }
    }

    /**
     * A leader that steps down answers what it has appended with the same exception as what it has
     * not, so only these are sure.
     */
    private static Failed failed(Throwable cause) {
        boolean refused =
                cause instanceof LeaderNotReadyException
                        || cause instanceof LeaderSteppingDownException
                        || GroupCommit.isOverload(cause);
        return new Failed(!refused, cause);
    }
}

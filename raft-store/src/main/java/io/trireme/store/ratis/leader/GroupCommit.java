package io.trireme.store.ratis.leader;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.trireme.store.Bytes;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.Invariant;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.log.StoreLog;
import io.trireme.store.ratis.transport.Deadlines;
import io.trireme.store.ratis.transport.OnDemandThread;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Group commit: the entries of all members that reach the leader while others are on their way
 * through the log go together as its next one. What an entry of the log costs, two messages and a
 * flush on each member, is so shared by all that wait.
 *
 * <p>On a member that does not lead, Ratis refuses them. While the leader's disk stalls, one group
 * waits for it, and callers rely on their own deadlines.
 */
public final class GroupCommit {
    private final RaftGroupId group;
    private final ClientId client = ClientId.randomId();
    private final Executor sender;
    private final int inFlightMax;
    private final int groupBytesMax;
    private final long waitingBytesMax;
    private final long limitMillis;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
    private final CommitDelay delay = new CommitDelay(lock, waiting::size);
    private long waitingBytes;
    private int inFlight;

    private record Proposal(
            RaftClientRequest request,
            long arrivedNanos,
            CompletableFuture<RaftClientReply> answer) {
        int sizeBytes() {
            return request.getMessage().size() + EntryCodec.GROUP_OVERHEAD_BYTES;
        }

        int commandCount() {
            var entry = request.getMessage().getContent();
            var header =
                    entry.substring(0, Math.min(entry.size(), EntryCodec.ENTRY_OVERHEAD_BYTES));
            return EntryCodec.commandCount(Bytes.wrap(header.toByteArray()));
        }
    }

    /**
     * @param limitMillis an answer that is not there after so long is not waited for; the entries
     *     may be applied nevertheless. One that has waited for so long does not go any more: its
     *     member has asked again. Large entries get more time ({@link AttemptLimit}).
     */
    public GroupCommit(RaftGroupId group, StoreLimits limits, long limitMillis) {
        this(group, limits, limitMillis, System::nanoTime, ownThread());
    }

    GroupCommit(
            RaftGroupId group,
            StoreLimits limits,
            long limitMillis,
            LongSupplier nanoTime,
            Executor sender) {
        this.nanoTime = nanoTime;
        this.group = group;
        this.sender = sender;
        this.inFlightMax = limits.groupsInFlightMax();
        this.groupBytesMax = limits.entryBytesMax();
        this.waitingBytesMax = limits.waitingBytesMax();
        this.limitMillis = limitMillis;
    }

    /**
     * Groups are handed to Ratis by a thread that does nothing else, and ends when it has nothing
     * to do. Ratis may make it wait for its lock or a slow disk, which the applying thread and
     * timers must not; and it stops the member if that thread is interrupted, as a caller's may be.
     */
    private static Executor ownThread() {
        return OnDemandThread.named("store-group");
    }

    /** Whether an answer says that there was no room to wait, and the entry is in no log. */
    static boolean isOverload(Throwable answer) {
        return answer instanceof StateMachineException refusal
                && refusal.getCause() instanceof ResourceUnavailableException;
    }

    /** Brings an entry to the log of this member, if it leads, and answers as Ratis would. */
    CompletableFuture<RaftClientReply> submit(RaftServer server, RaftClientRequest request) {
        var proposal = new Proposal(request, nanoTime.getAsLong(), new CompletableFuture<>());
        List<Proposal> next;
        lock.lock();
        try {
            if (waitingBytes + proposal.sizeBytes() > waitingBytesMax) {
                return CompletableFuture.completedFuture(
                        refusal(
                                server,
                                request,
                                new ResourceUnavailableException(
                                        "%d bytes of entries are queued".formatted(waitingBytes))));
            }
            waiting.add(proposal);
            waitingBytes += proposal.sizeBytes();
            delay.joined();
            next = take(server);
        } finally {
            lock.unlock();
        }
        if (!next.isEmpty()) {
            sender.execute(() -> send(server, next));
        }
        return proposal.answer();
    }

    /**
     * As {@link #submit}, for another member. In place of a reply that is too large for a message
     * it gets an empty one: its own state has the reply when it holds the entry of that index.
     */
    public CompletableFuture<RaftClientReply> serve(RaftServer server, RaftClientRequest request)
            throws GroupMismatchException {
        if (!request.getRaftGroupId().equals(group)) {
            throw new GroupMismatchException("the entry is for another cluster");
        }
        return submit(server, request)
                .thenApply(reply -> {
                    if (!reply.isSuccess()) {
                        return reply;
                    }
                    Message encoded = Replies.message(reply.getMessage().getContent());
                    return success(
                            request,
                            encoded.size() > groupBytesMax ? Message.EMPTY : encoded,
                            reply);
                });
    }

    private static RaftClientReply success(
            RaftClientRequest request, Message message, RaftClientReply logged) {
        return RaftClientReply.newBuilder()
                .setRequest(request)
                .setSuccess()
                .setMessage(message)
                .setLogIndex(logged.getLogIndex())
                .build();
    }

    /**
     * Of the exceptions that a reply can carry, this one can tell of a cause.
     *
     * @param cause with a message
     */
    private RaftClientReply refusal(RaftServer server, RaftClientRequest request, Throwable cause) {
        return RaftClientReply.newBuilder()
                .setRequest(request)
                .setException(
                        new StateMachineException(
                                RaftGroupMemberId.valueOf(server.getId(), group), cause))
                .build();
    }

    /** The next group, if one may go now; else none. Holds the lock. */
    private List<Proposal> take(RaftServer server) {
        dropLate(server);
        List<Proposal> taken = new ArrayList<>();
        if (waiting.isEmpty() || inFlight >= inFlightMax) {
            return taken;
        }
        int size = 0;
        while (!waiting.isEmpty()
                && (taken.isEmpty() || size + waiting.peek().sizeBytes() <= groupBytesMax)) {
            Proposal proposal = waiting.remove();
            size += proposal.sizeBytes();
            taken.add(proposal);
        }
        waitingBytes -= size;
        inFlight++;
        return taken;
    }

    private void dropLate(RaftServer server) {
        long now = nanoTime.getAsLong();
        while (!waiting.isEmpty()
                && now - waiting.peek().arrivedNanos() >= limitNanos(waiting.peek().sizeBytes())) {
            Proposal late = waiting.remove();
            waitingBytes -= late.sizeBytes();
            RaftClientReply answer =
                    refusal(server, late.request(), new TimeoutException("the leader is slow"));
            // Elsewhere, since what the answer sets off must not run under the lock.
            var _ = late.answer().completeAsync(() -> answer);
        }
    }

    private void send(RaftServer server, List<Proposal> sent) {
        if (sent.isEmpty()) {
            return;
        }
        long begun = nanoTime.getAsLong();
        long sizeBytes = sent.stream().mapToLong(Proposal::sizeBytes).sum();
        BiConsumer<RaftClientReply, Throwable> onEnd =
                (reply, failure) -> {
                    boolean committed = failure == null && reply.isSuccess();
                    sendNext(server, committed ? sent : List.of(), begun);
                    answer(server, sent, reply, failure);
                };
        // The followers get the entry first, and the deadline runs while the disk may stall.
        var _ =
                StoreLog.syncAfter(() ->
                        Deadlines.limit(ask(server, sent), limitNanos(sizeBytes))
                                .whenComplete(onEnd));
    }

    private long limitNanos(long sizeBytes) {
        return AttemptLimit.nanos(MILLISECONDS.toNanos(limitMillis), sizeBytes);
    }

    private void sendNext(RaftServer server, List<Proposal> committed, long begunNanos) {
        lock.lock();
        try {
            if (committed.size() <= 1 && waiting.isEmpty()) {
                inFlight--;
                return;
            }
        } finally {
            lock.unlock();
        }
        sender.execute(() -> send(server, next(server, committed, begunNanos)));
    }

    private List<Proposal> next(RaftServer server, List<Proposal> committed, long begunNanos) {
        int[] writes = committed.stream().mapToInt(Proposal::commandCount).toArray();
        lock.lock();
        try {
            if (inFlightMax == 1) {
                delay.await(
                        CommitDelay.expectedBack(writes),
                        Arrays.stream(writes).sum(),
                        nanoTime.getAsLong() - begunNanos);
            }
            inFlight--;
            return take(server);
        } finally {
            lock.unlock();
        }
    }

    private CompletableFuture<RaftClientReply> ask(RaftServer server, List<Proposal> sent) {
        try {
            // The server would hand it to yet another thread.
            var division = (RaftClientAsynchronousProtocol) server.getDivision(group);
            return division.submitClientRequestAsync(request(server, sent));
        } catch (IOException | RuntimeException | Error e) {
            // An error too: who waits behind this group would else wait for ever.
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A single entry is its own group, and needs no copy. */
    private static Message grouped(List<Proposal> sent) {
        if (sent.size() == 1) {
            return Replies.message(sent.getFirst().request().getMessage().getContent());
        }
        List<ByteBuffer> entries =
                sent.stream()
                        .map(one -> one.request().getMessage().getContent().asReadOnlyByteBuffer())
                        .toList();
        return Replies.message(UnsafeByteOperations.unsafeWrap(EntryCodec.group(entries)));
    }

    private RaftClientRequest request(RaftServer server, List<Proposal> sent) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(group)
                .setCallId(CallId.getAndIncrement())
                .setMessage(grouped(sent))
                .setType(RaftClientRequest.writeRequestType())
                .setTimeoutMs(limitMillis)
                .build();
    }

    private void answer(
            RaftServer server, List<Proposal> sent, RaftClientReply reply, Throwable failure) {
        if (failure != null) {
            var cause =
                    failure.getMessage() == null
                            ? new TimeoutException("the log has not accepted the entries in time")
                            : failure;
            sent.forEach(one -> one.answer().complete(refusal(server, one.request(), cause)));
        } else if (reply.isSuccess()) {
            answer(sent, reply);
        } else {
            for (Proposal one : sent) {
                one.answer()
                        .complete(
                                RaftClientReply.newBuilder()
                                        .setRequest(one.request())
                                        .setException(reply.getException())
                                        .build());
            }
        }
    }

    private static void answer(List<Proposal> sent, RaftClientReply reply) {
        List<Message> replies;
        try {
            replies = Replies.split(reply.getMessage());
            Invariant.check(replies.size() == sent.size(), "each entry has a reply");
        } catch (Invariant.BrokenInvariantException e) {
            sent.forEach(one -> one.answer().completeExceptionally(e));
            return;
        }
        for (int i = 0; i < sent.size(); i++) {
            Proposal one = sent.get(i);
            one.answer().complete(success(one.request(), replies.get(i), reply));
        }
    }
}

package io.trireme.store.ratis.leader;

import io.trireme.store.Bytes;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;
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
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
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

    /**
     * Hands groups to Ratis, and does nothing else. Ratis may make it wait for its lock or a slow
     * disk, and stops the member if it is interrupted, as a caller's thread may be.
     */
    private final Executor sender;

    private final IntSupplier depth;
    private final int groupBytesMax;
    private final long waitingBytesMax;
    private final StoreTimeouts timeouts;
    private final LongSupplier nanoTime;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<Proposal> waiting = new ArrayDeque<>();
    private final CommitDelay delay = new CommitDelay(lock, waiting::size);
    private long waitingBytes;
    private int inFlight;

    private record Proposal(
            ByteString entry, long arrivedNanos, CompletableFuture<Committed> answer) {
        int sizeBytes() {
            return entry.size() + EntryCodec.GROUP_OVERHEAD_BYTES;
        }

        int commandCount() {
            var header =
                    entry.substring(0, Math.min(entry.size(), EntryCodec.ENTRY_OVERHEAD_BYTES));
            return EntryCodec.commandCount(Bytes.wrap(header.toByteArray()));
        }
    }

    /**
     * @param depth how many groups may be in flight
     * @param timeouts a response is awaited for one attempt; the entries may be applied
     *     nevertheless. An entry that has waited for so long does not go any more: its member has
     *     asked again.
     */
    public GroupCommit(
            RaftGroupId group, StoreLimits limits, IntSupplier depth, StoreTimeouts timeouts) {
        this(group, limits, depth, timeouts, System::nanoTime, OnDemandThread.named("store-group"));
    }

    GroupCommit(
            RaftGroupId group,
            StoreLimits limits,
            IntSupplier depth,
            StoreTimeouts timeouts,
            LongSupplier nanoTime,
            Executor sender) {
        this.nanoTime = nanoTime;
        this.group = group;
        this.sender = sender;
        this.depth = depth;
        this.groupBytesMax = limits.entryBytesMax();
        this.waitingBytesMax = limits.waitingBytesMax();
        this.timeouts = timeouts;
    }

    /** Whether an answer says that there was no room to wait, and the entry is in no log. */
    static boolean isOverload(Throwable answer) {
        return answer instanceof StateMachineException refusal
                && refusal.getCause() instanceof ResourceUnavailableException;
    }

    /** A request for a leader to log an entry. It never prints the entry, which may be secret. */
    public static RaftClientRequest request(
            ClientId client, RaftPeerId leader, RaftGroupId group, ByteString entry) {
        return RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(leader)
                .setGroupId(group)
                .setCallId(CallId.getAndIncrement())
                .setMessage(message(entry))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private static Message message(ByteString content) {
        return Message.valueOf(content, () -> "kv");
    }

    /**
     * Brings an entry to the log of this member, if it leads. It fails with a {@link
     * RaftException}.
     */
    CompletableFuture<Committed> submit(RaftServer server, ByteString entry) {
        var proposal = new Proposal(entry, nanoTime.getAsLong(), new CompletableFuture<>());
        lock.lock();
        try {
            if (waitingBytes + proposal.sizeBytes() > waitingBytesMax) {
                var full =
                        new ResourceUnavailableException(
                                "%d bytes of entries are queued".formatted(waitingBytes));
                return CompletableFuture.failedFuture(refusal(server, full));
            }
            waiting.add(proposal);
            waitingBytes += proposal.sizeBytes();
            delay.joined();
            if (inFlight >= depth.getAsInt()) {
                dropLate(server);
                return proposal.answer();
            }
            inFlight++;
        } finally {
            lock.unlock();
        }
        // The sender forms the group, so that all that comes during a sync shares the next one.
        sender.execute(() -> send(server, next(server, List.of(), 0)));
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
        var response = RaftClientReply.newBuilder().setRequest(request);
        return submit(server, request.getMessage().getContent())
                .handle((done, failure) -> {
                    if (failure != null) {
                        return response.setException((RaftException) failure).build();
                    }
                    Bytes reply = EntryCodec.encode(done.reply().orElseThrow());
                    return response.setSuccess()
                            .setLogIndex(done.index())
                            .setMessage(
                                    reply.sizeBytes() > groupBytesMax
                                            ? Message.EMPTY
                                            : message(
                                                    UnsafeByteOperations.unsafeWrap(reply.array())))
                            .build();
                });
    }

    /** Of the exceptions that a response can carry, this one can tell of a cause with a message. */
    private RaftException refusal(RaftServer server, Throwable cause) {
        return new StateMachineException(RaftGroupMemberId.valueOf(server.getId(), group), cause);
    }

    /** The next group, if one may go now; else none. Holds the lock. */
    private List<Proposal> take(RaftServer server) {
        dropLate(server);
        List<Proposal> taken = new ArrayList<>();
        if (waiting.isEmpty() || inFlight >= depth.getAsInt()) {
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
                && now - waiting.peek().arrivedNanos()
                        >= timeouts.attemptNanos(waiting.peek().sizeBytes())) {
            Proposal late = waiting.remove();
            waitingBytes -= late.sizeBytes();
            RaftException slow = refusal(server, new TimeoutException("the leader is slow"));
            // Elsewhere, since what the failure sets off must not run under the lock.
            Thread.startVirtualThread(() -> late.answer().completeExceptionally(slow));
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
                        Deadlines.limit(ask(server, sent), timeouts.attemptNanos(sizeBytes))
                                .whenComplete(onEnd));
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
            if (depth.getAsInt() == 1) {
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
            return division.submitClientRequestAsync(
                    request(client, server.getId(), group, grouped(sent)));
        } catch (IOException | RuntimeException | Error e) {
            // An error too: who waits behind this group would else wait for ever.
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A single entry is its own group, and needs no copy. */
    private static ByteString grouped(List<Proposal> sent) {
        return sent.size() == 1
                ? sent.getFirst().entry()
                : UnsafeByteOperations.unsafeWrap(
                        EntryCodec.group(
                                sent.stream()
                                        .map(one -> one.entry().asReadOnlyByteBuffer())
                                        .toList()));
    }

    private void answer(
            RaftServer server, List<Proposal> sent, RaftClientReply response, Throwable failure) {
        if (failure == null && response.getMessage() instanceof Replies(var replies)) {
            for (int i = 0; i < sent.size(); i++) {
                sent.get(i)
                        .answer()
                        .complete(
                                new Committed(response.getLogIndex(), Optional.of(replies.get(i))));
            }
            return;
        }
        RaftException why =
                failure == null && !response.isSuccess()
                        ? response.getException()
                        : refusal(
                                server,
                                failure == null || failure.getMessage() == null
                                        ? new TimeoutException(
                                                "the log has not accepted the entries in time")
                                        : failure);
        sent.forEach(one -> one.answer().completeExceptionally(why));
    }
}

package io.trireme.store.ratis.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.core.Command;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.ratis.config.StoreLimits;
import io.trireme.store.ratis.config.StoreTimeouts;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

class GroupCommitTest {
    private static final RaftPeerId SELF = RaftPeerId.valueOf("m1");
    private static final RaftGroupId GROUP = RaftGroupId.randomId();
    private static final ClientId MEMBER = ClientId.randomId();
    private static final long LIMIT_MILLIS = 30_000;

    /** What reached the log, in order, with what is to be answered. */
    private final List<Logged> log = new CopyOnWriteArrayList<>();

    private final RaftServer server =
            (RaftServer)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {RaftServer.class, RaftServer.Division.class},
                            (proxy, method, arguments) ->
                                    switch (method.getName()) {
                                        case "getId" -> SELF;
                                        case "getDivision" -> proxy;
                                        case "submitClientRequestAsync" ->
                                                append((RaftClientRequest) arguments[0]);
                                        default -> throw new AssertionError(method.getName());
                                    });
    private final AtomicLong now = new AtomicLong(7);
    private final GroupCommit commits = commits(LIMIT_MILLIS);
    private int depth = 1;
    private Executor sender = Runnable::run;

    private record Logged(
            RaftClientRequest request, CompletableFuture<RaftClientReply> answer, Thread thread) {
        List<Long> sequences() {
            byte[] bytes = request.getMessage().getContent().toByteArray();
            return EntryCodec.decodeEntries(Bytes.wrap(bytes)).stream()
                    .map(Entry::sequence)
                    .toList();
        }

        /** Those with an even number are refused, so that replies can be told apart. */
        void commit() {
            List<EntryReply> replies =
                    sequences().stream()
                            .<EntryReply>map(sequence ->
                                    sequence % 2 == 0
                                            ? new EntryReply.Expired()
                                            : new EntryReply.Applied(List.of()))
                            .toList();
            answer.complete(
                    RaftClientReply.newBuilder()
                            .setRequest(request)
                            .setSuccess()
                            .setMessage(new Replies(replies))
                            .build());
        }
    }

    private GroupCommit commits(long limitMillis) {
        return new GroupCommit(
                GROUP,
                StoreLimits.DEFAULT,
                () -> depth,
                timeouts(limitMillis),
                now::get,
                task -> sender.execute(task));
    }

    private static StoreTimeouts timeouts(long attemptMillis) {
        var attempt = Duration.ofMillis(attemptMillis);
        return new StoreTimeouts(
                Duration.ofSeconds(1), Duration.ofSeconds(2), attempt, attempt, attempt);
    }

    private CompletableFuture<RaftClientReply> append(RaftClientRequest request) {
        var logged = new Logged(request, new CompletableFuture<>(), Thread.currentThread());
        log.add(logged);
        return logged.answer();
    }

    private CompletableFuture<Committed> propose(long sequence) {
        return propose(commits, EntryCodec.encode(new Entry(new UUID(1, 1), sequence, List.of())));
    }

    private CompletableFuture<Committed> propose(GroupCommit to, Bytes entry) {
        return to.submit(server, ByteString.copyFrom(entry.array()));
    }

    private static RaftClientRequest request(RaftGroupId group, Bytes entry) {
        return GroupCommit.request(MEMBER, SELF, group, ByteString.copyFrom(entry.array()));
    }

    private Logged awaitLogged(int count) {
        await().until(() -> log.size() == count);
        return log.getLast();
    }

    @Test
    void whatComesWhileAnEntryIsOnItsWayGoesTogetherAsTheNext() throws Exception {
        var first = propose(1);
        var second = propose(2);
        var third = propose(3);
        assertEquals(1, log.size());
        assertEquals(List.of(1L), log.getFirst().sequences());
        log.getFirst().commit();
        assertEquals(new EntryReply.Applied(List.of()), reply(first));
        assertEquals(List.of(2L, 3L), awaitLogged(2).sequences());
        assertFalse(second.isDone());
        log.getLast().commit();
        assertEquals(new EntryReply.Expired(), reply(second));
        assertEquals(new EntryReply.Applied(List.of()), reply(third));
    }

    @Test
    void aRefusalReachesAllOfTheGroupAndTheNextGoesOn() throws Exception {
        var _ = propose(1);
        var second = propose(2);
        var third = propose(3);
        log.getFirst().commit();
        Logged group = awaitLogged(2);
        var why = new LeaderNotReadyException(RaftGroupMemberId.valueOf(SELF, GROUP));
        var fourth = propose(4);
        group.answer()
                .complete(
                        RaftClientReply.newBuilder()
                                .setRequest(group.request())
                                .setException(why)
                                .build());
        assertEquals(why, failure(second));
        assertEquals(why, failure(third));
        awaitLogged(3).commit();
        assertEquals(new EntryReply.Expired(), reply(fourth));
    }

    @Test
    void anAnswerThatNeverComesHoldsBackTheNextForItsTimeOnly() throws Exception {
        var impatient = commits(1_000);
        Bytes entry = EntryCodec.encode(new Entry(new UUID(1, 1), 1, List.of()));
        assertTimedOut(propose(impatient, entry));
        var next = propose(impatient, entry);
        awaitLogged(2).commit();
        assertEquals(new EntryReply.Applied(List.of()), reply(next));
    }

    @Test
    void whatHasWaitedForTooLongGoesNoMore() throws Exception {
        var _ = propose(1);
        var late = propose(2);
        now.addAndGet(MILLISECONDS.toNanos(LIMIT_MILLIS - 1));
        var inTime = propose(3);
        now.addAndGet(MILLISECONDS.toNanos(1));
        log.getFirst().commit();
        assertTimedOut(late);
        assertEquals(List.of(3L), awaitLogged(2).sequences());
        log.getLast().commit();
        assertEquals(new EntryReply.Applied(List.of()), reply(inTime));
    }

    @Test
    void onlyAnotherMembersReplyIsEncoded() throws Exception {
        Bytes entry = EntryCodec.encode(new Entry(new UUID(1, 1), 1, List.of()));
        var applied = new EntryReply.Applied(List.of());
        var own = propose(commits, entry);
        var request = request(GROUP, entry);
        var forwarded = commits.serve(server, request);

        for (int count = 1; count <= 2; count++) {
            Logged logged = awaitLogged(count);
            var reply = RaftClientReply.newBuilder().setRequest(logged.request()).setSuccess();
            logged.answer().complete(reply.setMessage(new Replies(List.of(applied))).build());
        }

        assertSame(applied, reply(own));
        assertArrayEquals(
                EntryCodec.encode(applied).array(),
                forwarded.get().getMessage().getContent().toByteArray());
        assertEquals(request.getCallId(), forwarded.get().getCallId());
        assertEquals(MEMBER, forwarded.get().getClientId());
    }

    @Test
    void aRequestOfAnotherGroupIsRefused() {
        var request = request(RaftGroupId.randomId(), Bytes.EMPTY);

        assertThrows(GroupMismatchException.class, () -> commits.serve(server, request));
        assertEquals(List.of(), log);
    }

    /** Ratis stops a member whose log is appended to by an interrupted thread. */
    @Test
    void theLogIsNotAppendedToByTheCallersThread() {
        var _ =
                propose(
                        new GroupCommit(
                                GROUP, StoreLimits.DEFAULT, () -> 1, timeouts(LIMIT_MILLIS)),
                        Bytes.EMPTY);

        assertEquals("store-group", awaitLogged(1).thread().getName());
    }

    @Test
    void groupsKeepToTheSizeOfAnEntryAndWhatWaitsIsBounded() throws Exception {
        var _ = propose(0);
        var half = Bytes.wrap(new byte[StoreLimits.DEFAULT.entryBytesMax() / 2]);
        long fit = StoreLimits.DEFAULT.waitingBytesMax() / half.sizeBytes() - 1;
        List<CompletableFuture<Committed>> waiting = new ArrayList<>();
        for (int i = 0; i < fit; i++) {
            waiting.add(propose(commits, half));
        }
        var refused = propose(commits, Bytes.wrap(new byte[2 * half.sizeBytes()]));
        assertTrue(GroupCommit.isOverload(failure(refused)));
        log.getFirst().commit();
        int size = awaitLogged(2).request().getMessage().size();
        assertTrue(size <= StoreLimits.DEFAULT.entryBytesMax(), size + " bytes");
        assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
    }

    private static void assertTimedOut(CompletableFuture<Committed> answer) {
        var refusal = failure(answer);
        assertInstanceOf(TimeoutException.class, refusal.getCause());
        assertFalse(GroupCommit.isOverload(refusal));
    }

    private static EntryReply reply(CompletableFuture<Committed> answer) throws Exception {
        return answer.get(60, SECONDS).reply().orElseThrow();
    }

    private static Throwable failure(CompletableFuture<Committed> answer) {
        return assertThrows(ExecutionException.class, () -> answer.get(60, SECONDS)).getCause();
    }

    @Test
    void anotherMemberGetsARefusalInItsResponse() throws Exception {
        var forwarded = commits.serve(server, request(GROUP, Bytes.EMPTY));
        var why = new LeaderNotReadyException(RaftGroupMemberId.valueOf(SELF, GROUP));

        log.getFirst()
                .answer()
                .complete(
                        RaftClientReply.newBuilder()
                                .setRequest(log.getFirst().request())
                                .setException(why)
                                .build());

        assertSame(why, failure(forwarded.thenApply(Committed::of)));
        assertFalse(forwarded.get().isSuccess());
    }

    @Test
    void overALongRoundTripSeveralGroupsAreInFlight() {
        depth = 2;
        List.of(1L, 2L, 3L, 4L)
                .forEach(sequence -> {
                    var _ = propose(sequence);
                });
        assertEquals(2, log.size());

        log.getFirst().commit();

        assertEquals(List.of(3L, 4L), awaitLogged(3).sequences());
    }

    @Test
    void whatComesDuringASyncSharesOneGroupAlsoInAPipeline() {
        depth = 4;
        var queued = new ArrayList<Runnable>();
        sender = queued::add;
        for (long sequence = 1; sequence <= 3; sequence++) {
            var _ = propose(sequence);
        }

        queued.forEach(Runnable::run);

        assertEquals(List.of(List.of(1L, 2L, 3L)), log.stream().map(Logged::sequences).toList());
    }

    @Test
    void aLargeEntryHasMoreTimeInTheLogThanASmallOne() {
        var put = Transaction.put(Bytes.utf8("/a"), Bytes.wrap(new byte[4 << 20]));
        var entry = new Entry(new UUID(1, 1), 1, List.of(new Command.Commit(put)));
        var large = propose(commits(20), EntryCodec.encode(entry));
        var small =
                propose(commits(20), EntryCodec.encode(new Entry(new UUID(1, 2), 1, List.of())));
        assertTimedOut(small);

        log.getFirst().commit();

        assertTrue(large.join().reply().isPresent());
    }
}

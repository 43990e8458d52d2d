package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.Fakes.fake;
import static io.trireme.store.ratis.rpc.TestFollower.success;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.log.LogDisk;
import io.trireme.store.ratis.log.SimulatedLogDisk;
import io.trireme.store.ratis.log.SimulatedLogDisk.Operation;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.util.LifeCycle.State;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A follower of Ratis, to which this test speaks as its leader. */
@Timeout(60)
final class AppendGuardTest {
    @TempDir Path folder;

    private final CountDownLatch goOn = new CountDownLatch(1);
    private final CountDownLatch stalled = new CountDownLatch(1);
    private final SimulatedLogDisk disk = new SimulatedLogDisk();
    private final TestFollower.Machine onSimulatedDisk =
            new TestFollower.Machine() {
                @Override
                LogDisk disk(RaftStorage storage) {
                    return disk;
                }
            };
    private TestFollower follower;

    @BeforeEach
    void choosePeers() {
        follower = new TestFollower(folder);
    }

    @AfterEach
    void stop() throws IOException {
        goOn.countDown();
        follower.close();
    }

    @Test
    void theThreadThatBringsEntriesSyncsThem() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        Set<Thread> writers = ConcurrentHashMap.newKeySet();
        disk.beforeEach((operation, file) -> {
            if (file.startsWith("log_")) {
                writers.add(Thread.currentThread());
            }
        });

        var reply = guarded.appendEntries(follower.entries(1, 1));

        assertEquals(1, log().getFlushIndex());
        assertEquals(Set.of(Thread.currentThread()), writers);
        assertEquals(1, success(reply).getMatchIndex());
    }

    @Test
    void entriesSentAgainAreAcknowledgedWhenTheLogHoldsThem() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        stallAt(Operation.SYNC);
        var first = sendUntilItWaits(guarded, follower.entries(1, 1));
        var again = follower.server().appendEntriesAsync(follower.entries(1, 1));
        var longer = sendUntilItWaits(guarded, follower.entries(1, 2));

        await().during(Duration.ofMillis(100)).until(() -> !again.isDone());
        assertEquals(-1, log().getFlushIndex());
        goOn.countDown();

        assertEquals(1, success(first).getMatchIndex());
        assertEquals(1, success(again).getMatchIndex());
        assertEquals(2, success(longer).getMatchIndex());
        assertEquals(TermIndex.valueOf(1, 2), log().getTermIndex(2));
        assertEquals(2, log().getFlushIndex());
    }

    @Test
    void entriesOfALaterTermTakeThePlaceOfThoseThatWait() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        stallAt(Operation.SYNC);
        var _ = sendUntilItWaits(guarded, follower.entries(1, 1));
        var later = sendUntilItWaits(guarded, follower.entries(2, 4));
        goOn.countDown();
        assertEquals(4, success(later).getMatchIndex());
        assertEquals(TermIndex.valueOf(2, 0), log().getTermIndex(0));
        assertEquals(TermIndex.valueOf(2, 4), log().getTermIndex(4));
        assertEquals(4, log().getFlushIndex());
    }

    @Test
    void entriesSentAgainAreNotAcknowledgedWhileThoseThatTheyReplaceAreOnDisk() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        success(guarded.appendEntries(follower.entries(1, 1)));
        stallAt(Operation.DELETE);

        var first = sendUntilItWaits(guarded, follower.entries(2, 1));
        var again = sendUntilItWaits(guarded, follower.entries(2, 1));

        assertFalse(again.isDone(), "acknowledged before it was written");
        assertEquals(-1, log().getFlushIndex());
        goOn.countDown();
        assertEquals(1, success(first).getMatchIndex());
        assertEquals(1, success(again).getMatchIndex());
    }

    @Test
    void entriesThatWaitShareAFlushAndHoldUpNoneThatReplaceThem() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        stallAt(Operation.SYNC);
        var _ = sendUntilItWaits(guarded, follower.entries(1, 0));
        var _ = sendUntilItWaits(guarded, follower.entries(1, 20));
        var _ = sendUntilItWaits(guarded, follower.entries(1, 40));
        var replacing = sendUntilItWaits(guarded, follower.entries(2, 9));
        goOn.countDown();

        assertEquals(9, success(replacing).getMatchIndex());
        assertEquals(
                3,
                LongStream.of(onSimulatedDisk.metrics.logSync().counts()).sum(),
                "of 0, 1 to 40, and 0 to 9");
        assertEquals(9, log().getFlushIndex());
        assertEquals(12, success(guarded.appendEntries(follower.entries(2, 12))).getMatchIndex());
    }

    @Test
    void heartbeatsAreAnsweredWhileTheDiskStalls() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        stallAt(Operation.SYNC);
        var entries = sendUntilItWaits(guarded, follower.entries(1, 1));

        success(guarded.appendEntries(follower.entries(1, -1)));

        assertFalse(entries.isDone());
        await().until(() -> onSimulatedDisk.metrics.logProgress().stallMillis() > 0);
    }

    @Test
    void aFollowerWhoseDiskHasStalledTakesHeartbeatsButNoEntries() throws Exception {
        var _ = startOnSimulatedDisk();
        var guarded = new AppendGuard(follower.server(), TestFollower.LIMIT, () -> true);

        success(guarded.appendEntries(follower.entries(1, -1)));
        assertThrows(IOException.class, () -> guarded.appendEntries(follower.entries(1, 1)));

        assertEquals(0, log().getNextIndex());
    }

    /** Ratis does so with chained appends, its default, which the store does not use. */
    @Test
    void whatRatisAcknowledgesWithoutHavingItIsRefused() throws Exception {
        var accepted = success(startOnSimulatedDisk().appendEntries(follower.entries(1, 1)));

        assertRefused(acknowledging(accepted).appendEntries(follower.entries(1, 2)));
    }

    /** Ratis checked the term before the vote, and appended after it. */
    @Test
    void entriesThatALaterTermOvertookAreRefused() throws Exception {
        AppendGuard guarded = startOnSimulatedDisk();
        var accepted = success(guarded.appendEntries(follower.entries(1, 1)));
        success(acknowledging(accepted).appendEntries(follower.entries(1, 1)));

        success(guarded.appendEntries(follower.entries(2, -1)));

        assertRefused(acknowledging(accepted).appendEntries(follower.entries(1, 1)));
    }

    private AppendGuard acknowledging(AppendEntriesReplyProto reply) throws IOException {
        var answers = new HashMap<String, Object>();
        answers.put("getDivision", follower.division());
        answers.put("appendEntriesAsync", CompletableFuture.completedFuture(reply));
        return new AppendGuard(fake(RaftServer.class, answers), TestFollower.LIMIT, () -> false);
    }

    private static void assertRefused(CompletableFuture<AppendEntriesReplyProto> reply) {
        var refused = assertThrows(ExecutionException.class, reply::get);
        assertInstanceOf(IOException.class, refused.getCause());
    }

    /** Ratis would refuse, too, and log an error for each heartbeat. */
    @Test
    void whatComesWhileTheMemberStartsIsRefused() throws Exception {
        var opening =
                new TestFollower.Machine() {
                    @Override
                    public void initialize(RaftServer server, RaftGroupId id, RaftStorage storage)
                            throws IOException {
                        super.initialize(server, id, storage);
                        try {
                            goOn.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    }
                };
        AppendGuard guarded = follower.build(follower.properties(), opening);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var started = threads.submit(this::startFollower);
            var info = follower.division().getInfo();
            await().until(() -> info.getLifeCycleState() == State.STARTING);
            var refused =
                    assertThrows(
                            ServerNotReadyException.class,
                            () -> guarded.appendEntries(follower.entries(1, 1)));
            assertTrue(refused.getMessage().endsWith(" is still starting"), refused::getMessage);
            goOn.countDown();
            started.get();
        }
        assertEquals(1, success(guarded.appendEntries(follower.entries(1, 1))).getMatchIndex());
    }

    /** As one that was restarted in the midst of a change of members. */
    @Test
    void aMemberThatIsNotAmongItsOwnMembersTakesEntries() throws Exception {
        var request = follower.entries(1, 1);
        follower.beginWith(List.of());

        assertEquals(
                1,
                success(follower.start(follower.properties()).appendEntries(request))
                        .getMatchIndex());
    }

    private Void startFollower() throws IOException {
        follower.server().start();
        return null;
    }

    private RaftLog log() throws IOException {
        return follower.division().getRaftLog();
    }

    private AppendGuard startOnSimulatedDisk() throws IOException {
        AppendGuard guarded = follower.build(follower.properties(), onSimulatedDisk);
        follower.server().start();
        return guarded;
    }

    /** Holds up that operation on a segment until {@link #goOn}. */
    private void stallAt(Operation slow) {
        disk.beforeEach((operation, file) -> {
            if (operation == slow && file.startsWith("log_")) {
                stalled.countDown();
                Uninterruptibles.awaitUninterruptibly(goOn);
            }
        });
    }

    /**
     * Sends entries as a connection of their own would, and returns when they wait for the disk.
     */
    private CompletableFuture<AppendEntriesReplyProto> sendUntilItWaits(
            AppendGuard guarded, AppendEntriesRequestProto request) throws InterruptedException {
        var reply = new CompletableFuture<CompletableFuture<AppendEntriesReplyProto>>();
        Thread connection =
                Thread.ofPlatform()
                        .start(() -> {
                            try {
                                reply.complete(guarded.appendEntries(request));
                            } catch (IOException | RuntimeException e) {
                                reply.completeExceptionally(e);
                            }
                        });
        stalled.await();
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        Stream.of(connection.getStackTrace())
                                .anyMatch(frame ->
                                        frame.getClassName().endsWith(".LogQueue")
                                                && frame.getMethodName().equals("sync")));
        return reply.thenCompose(answer -> answer);
    }
}

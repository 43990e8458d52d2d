package io.trireme.store.ratis.rpc;

import static io.trireme.store.ratis.Fakes.fake;
import static io.trireme.store.ratis.rpc.TestFollower.success;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle.State;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;

/** A follower of Ratis, to which this test speaks as its leader. */
@Timeout(60)
final class AppendGuardTest {
    @TempDir Path folder;

    private final CountDownLatch goOn = new CountDownLatch(1);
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
    void entriesSentAgainAreAcknowledgedWhenTheLogHoldsThem() throws Exception {
        AppendGuard guarded = follower.start(follower.properties());
        occupyCommonPool();
        var first = guarded.appendEntries(follower.entries(1, 1));
        var longer = guarded.appendEntries(follower.entries(1, 2));
        goOn.countDown();
        assertEquals(1, success(first).getMatchIndex());
        assertEquals(2, success(longer).getMatchIndex());
        assertEquals(TermIndex.valueOf(1, 2), log().getTermIndex(2));
        assertEquals(2, log().getFlushIndex());
    }

    @Test
    void entriesOfALaterTermTakeThePlaceOfThoseThatWait() throws Exception {
        AppendGuard guarded = follower.start(follower.properties());
        occupyCommonPool();
        var _ = guarded.appendEntries(follower.entries(1, 1));
        var later = guarded.appendEntries(follower.entries(2, 4));
        goOn.countDown();
        assertEquals(4, success(later).getMatchIndex());
        assertEquals(TermIndex.valueOf(2, 0), log().getTermIndex(0));
        assertEquals(TermIndex.valueOf(2, 4), log().getTermIndex(4));
        assertEquals(4, log().getFlushIndex());
    }

    @Test
    void entriesSentAgainAreNotAcknowledgedWhileThoseThatTheyReplaceAreOnDisk() throws Exception {
        var cutOff = new CompletableFuture<Void>();
        var slowToCut =
                new BaseStateMachine() {
                    @Override
                    public CompletableFuture<Void> truncate(long index) {
                        return cutOff;
                    }
                };
        AppendGuard guarded = follower.build(follower.properties(), slowToCut);
        follower.server().start();
        success(guarded.appendEntries(follower.entries(1, 1)));

        var first = guarded.appendEntries(follower.entries(2, 1));
        var again = guarded.appendEntries(follower.entries(2, 1));
        success(follower.server().appendEntriesAsync(follower.entries(2, 1)));
        boolean early = again.isDone();
        cutOff.complete(null);

        assertFalse(early, "acknowledged before it was written");
        assertEquals(1, success(first).getMatchIndex());
        assertEquals(1, success(again).getMatchIndex());
    }

    @Test
    void entriesThatWaitShareAFlushAndHoldUpNoneThatReplaceThem() throws Exception {
        var disk = new CompletableFuture<Void>();
        var flushes = new CopyOnWriteArrayList<Long>();
        var slowDisk =
                new BaseStateMachine() {
                    @Override
                    public CompletableFuture<Void> flush(long index) {
                        flushes.add(index);
                        return disk;
                    }
                };
        AppendGuard guarded = follower.build(follower.properties(), slowDisk);
        follower.server().start();
        var _ = guarded.appendEntries(follower.entries(1, 0));
        await().until(() -> !flushes.isEmpty());
        var _ = guarded.appendEntries(follower.entries(1, 40));
        var replacing = guarded.appendEntries(follower.entries(2, 9));
        disk.complete(null);

        assertEquals(9, success(replacing).getMatchIndex());
        assertEquals(List.of(0L, 40L, 9L), flushes);
        assertEquals(9, log().getFlushIndex());
        assertEquals(12, success(guarded.appendEntries(follower.entries(2, 12))).getMatchIndex());
    }

    @Test
    void entriesBehindASnapshotDoNotWaitForThoseThatItDropped() throws Exception {
        var accepted =
                success(
                        follower.start(follower.properties())
                                .appendEntries(follower.entries(1, 1)));
        var installed =
                InstallSnapshotReplyProto.newBuilder().setResult(InstallSnapshotResult.SUCCESS);
        var answers = new HashMap<String, Object>();
        answers.put("getDivision", follower.division());
        answers.put("installSnapshot", installed.build());
        var guarded = new AppendGuard(fake(RaftServer.class, answers), TestFollower.LIMIT_MILLIS);
        answers.put("appendEntriesAsync", new CompletableFuture<>());
        var _ = guarded.appendEntries(follower.entries(1, 1));
        answers.put("appendEntriesAsync", CompletableFuture.completedFuture(accepted));

        var _ = guarded.installSnapshot(chunk(false));
        var before = guarded.appendEntries(follower.entries(1, 1));
        var _ = guarded.installSnapshot(chunk(true));
        var behind = guarded.appendEntries(follower.entries(1, 1));

        assertFalse(before.isDone());
        assertEquals(accepted, behind.getNow(null));
    }

    private static InstallSnapshotRequestProto chunk(boolean last) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(SnapshotChunkProto.newBuilder().setDone(last))
                .build();
    }

    /** Ratis' default, which the store does not use. */
    @Test
    void whatRatisAcknowledgesWithoutHavingItIsRefused() throws Exception {
        var properties = follower.properties();
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, true);
        AppendGuard guarded = follower.start(properties);
        occupyCommonPool();
        var first = guarded.appendEntries(follower.entries(1, 1));
        var bare = follower.server().appendEntriesAsync(follower.entries(1, 2));
        var longer = guarded.appendEntries(follower.entries(1, 2));
        goOn.countDown();
        success(first);
        assertEquals(2, success(bare).getMatchIndex());
        assertEquals(1, log().getLastEntryTermIndex().getIndex());
        var refused = assertThrows(ExecutionException.class, longer::get);
        assertInstanceOf(IOException.class, refused.getCause());
    }

    /** Ratis would refuse, too, and log an error for each heartbeat. */
    @Test
    void whatComesWhileTheMemberStartsIsRefused() throws Exception {
        var opening =
                new BaseStateMachine() {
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

    /** Until {@link #goOn}; what Ratis chains waits as long. */
    private void occupyCommonPool() {
        var pool = ForkJoinPool.commonPool();
        for (int i = 0; i < pool.getParallelism(); i++) {
            pool.execute(() -> {
                try {
                    goOn.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
        }
    }
}

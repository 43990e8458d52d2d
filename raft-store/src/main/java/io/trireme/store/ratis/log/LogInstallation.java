package io.trireme.store.ratis.log;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.trireme.common.io.Durable;
import io.trireme.store.ratis.metrics.StoreMetrics;
import io.trireme.store.ratis.reflect.PrivateMember;
import io.trireme.store.ratis.transport.OnDemandThread;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.MemoizedSupplier;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The one place where {@link StoreLog} meets Ratis 3.3, which has no factory for a log. */
public final class LogInstallation {
    private LogInstallation() {}

    /**
     * Opens a member's log, and gives it to Ratis in place of its own. This must be the last step
     * of the state machine's initialization: the checkpoint is known, and Ratis has no log yet.
     */
    public static void install(RaftServer.Division division, LogDisk disk, StoreMetrics metrics)
            throws IOException {
        RaftStorage storage = division.getRaftStorage();
        Path group = storage.getStorageDir().getRoot().toPath();
        // Ratis syncs none of the directories that it creates.
        Durable.sync(group);
        Durable.sync(group.getParent());
        Durable.sync(group.getParent().getParent());

        Executor background = OnDemandThread.named("store-log");
        var log =
                new StoreLog(
                        division.getMemberId(),
                        division.getRaftServer().getProperties(),
                        new StoreLog.Parts(
                                disk,
                                storage.getMetadataFile(),
                                (index, tail) -> TornTails.keep(group, index, tail),
                                () -> checkpoint(division),
                                metrics,
                                background,
                                CompletableFuture.delayedExecutor(1, SECONDS, background),
                                () -> PrivateMember.UPDATE_COMMIT.call(division),
                                fault ->
                                        division.getStateMachine()
                                                .event()
                                                .notifyLogFailed(fault, null)));
        Object state = PrivateMember.SERVER_STATE.get(division);
        log.open(
                log.getSnapshotIndex(),
                members ->
                        PrivateMember.SET_MEMBERS.call(
                                state, LogProtoUtils.toRaftConfiguration(members)));
        PrivateMember.LOG_SUPPLIER.set(state, MemoizedSupplier.<RaftLog>valueOf(() -> log));
    }

    private static long checkpoint(RaftServer.Division division) {
        SnapshotInfo latest = division.getStateMachine().getLatestSnapshot();
        return latest == null ? RaftLog.INVALID_LOG_INDEX : latest.getIndex();
    }
}

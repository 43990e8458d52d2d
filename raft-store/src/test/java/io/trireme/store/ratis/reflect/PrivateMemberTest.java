package io.trireme.store.ratis.reflect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

/** If this fails, follow "Upgrading Ratis" in docs/development/ratis.md. */
final class PrivateMemberTest {
    @Test
    void membersAreDeclaredAsTheirCallersExpect() {
        assertEquals(
                """
                private final JvmPauseMonitor pauseMonitor
                private final ServerState state
                RoleInfo getRole()
                synchronized void changeToCandidate(boolean)
                private final MemoizedSupplier<RaftLog> log
                private final MemoizedSupplier<StateMachineUpdater> stateMachineUpdater
                private volatile StateMachineUpdater$State state
                private final AtomicReference<Long> stopIndex
                private final AtomicReference<Timestamp> transitionTime
                Optional<FollowerState> getFollowerState()
                void catchUp()
                private final RaftStorage storage
                private final SegmentedRaftLogCache cache
                private final AwaitToRun cacheEviction
                private final SegmentedRaftLogWorker fileLogWorker
                protected CompletableFuture<Long> purgeImpl(long)
                private final RaftLogIndex flushIndex
                private final SegmentedRaftLogMetrics raftLogMetrics
                private volatile SegmentedRaftLogOutputStream out
                private final PureJavaCrc32C checksum
                void closeLogSegment(LogSegment)
                LogSegment getOpenSegment()
                void rollOpenSegment(boolean)
                boolean hasEntries()
                """
                        .lines()
                        .toList(),
                Stream.of(PrivateMember.values()).map(PrivateMemberTest::declaration).toList());
    }

    @Test
    void electionTimerIsAThread() throws Exception {
        assertTrue(Thread.class.isAssignableFrom(PrivateMember.load("impl.FollowerState")));
    }

    @Test
    void logWorkerHasTheTasksAfterWhichTheStoreSyncs() throws Exception {
        Class<?> task = PrivateMember.load("raftlog.segmented.SegmentedRaftLog$Task");
        Class<?> worker = PrivateMember.load("raftlog.segmented.SegmentedRaftLogWorker");

        assertEquals(
                List.of(
                        "FinalizeLogSegment",
                        "PurgeLog",
                        "StartLogSegment",
                        "TruncateLog",
                        "WriteLog"),
                Stream.of(worker.getDeclaredClasses())
                        .filter(task::isAssignableFrom)
                        .map(Class::getSimpleName)
                        .sorted()
                        .toList());
    }

    private static String declaration(PrivateMember used) {
        String full =
                used.member instanceof Field field
                        ? field.toGenericString()
                        : ((Method) used.member).toGenericString();
        return full.replaceAll("\\w+\\.", "");
    }
}

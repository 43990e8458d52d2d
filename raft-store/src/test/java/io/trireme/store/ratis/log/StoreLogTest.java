package io.trireme.store.ratis.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.log.SimulatedLogDisk.Operation;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

final class StoreLogTest {
    private final TestLogs logs = new TestLogs();
    private final SimulatedLogDisk disk = new SimulatedLogDisk();

    /** Release 0.4.0 has Ratis' log, and an upgrade can be rolled back. */
    @Test
    void ratisOwnLogAndThisOneContinueEachOthersFiles(@TempDir Path group) throws IOException {
        List<LogEntryProto> expected = new ArrayList<>();
        for (int turn = 0; turn < 6; turn++) {
            try (RaftLog log =
                    turn % 2 == 0 ? openRatis(group) : logs.open(LogDirectory.of(group), -1)) {
                assertEquals(expected, entries(log));
                for (int term = 3 * turn + 1; term <= 3 * turn + 3; term++) {
                    // Only the first term of a turn replaces entries, so a segment can hold two.
                    int first = Math.max(0, expected.size() - (term % 3 == 1 ? 7 : 0));
                    expected.subList(first, expected.size()).clear();
                    List<LogEntryProto> more = entries(term, first, 11);
                    expected.addAll(more);
                    append(log, more).forEach(CompletableFuture::join);
                }
            }
        }
    }

    private static RaftLog openRatis(Path group) throws IOException {
        var option =
                RaftFiles.exist(group)
                        ? RaftStorage.StartupOption.RECOVER
                        : RaftStorage.StartupOption.FORMAT;
        var storage =
                StorageImplUtils.newRaftStorage(
                        group.toFile(), SizeInBytes.ZERO, option, CorruptionPolicy.EXCEPTION);
        storage.initialize();
        RaftLog log =
                SegmentedRaftLog.newBuilder()
                        .setMemberId(TestLogs.MEMBER)
                        .setStorage(storage)
                        .setProperties(TestLogs.PROPERTIES)
                        .build();
        log.open(-1, null);
        return log;
    }

    @Test
    void aStartTellsRatisOfTheConfigurationsInTheLog() throws IOException {
        var members =
                LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(2)
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build();
        try (StoreLog log = logs.open(disk, -1)) {
            append(log, entries(1, 0, 2));
            append(log, List.of(members));
        }

        logs.open(disk, -1).close();

        assertEquals(List.of(members), logs.configurations);
    }

    @Test
    void afterAFailedSyncNothingIsWrittenOrAcknowledged() throws IOException {
        var broken = new IOException("broken");
        try (StoreLog log = logs.open(disk, -1)) {
            append(log, entries(1, 0, 1));
            disk.beforeEach((operation, _) -> {
                if (operation == Operation.SYNC) {
                    throw broken;
                }
            });
            var failed = append(log, entries(1, 1, 1)).getFirst();
            List<Operation> later = new ArrayList<>();
            disk.beforeEach((operation, _) -> later.add(operation));

            var again = append(log, entries(1, 1, 2));

            assertTrue(failed.isCompletedExceptionally());
            assertTrue(again.stream().allMatch(CompletableFuture::isCompletedExceptionally));
            assertThrows(IOException.class, () -> log.persistMetadata(vote(2)));
            assertEquals(0, log.getFlushIndex());
            assertEquals(List.of(), later);
            assertEquals(List.of(broken), logs.faults);
        }
    }

    @Test
    void aNewVoteIsSyncedOnce() throws IOException {
        try (StoreLog log = logs.open(disk, -1)) {
            List<Operation> operations = new ArrayList<>();
            disk.beforeEach((operation, _) -> operations.add(operation));

            log.persistMetadata(vote(2));
            log.persistMetadata(vote(2));

            assertEquals(vote(2), log.loadMetadata());
            assertEquals(List.of(Operation.SYNC_NAMES), operations);
        }
    }

    @Test
    void aCommitTakesOneSyncAndTheMarkIsSyncedLater() throws IOException {
        try (StoreLog log = logs.open(disk, -1)) {
            append(log, entries(1, 0, 1));
            List<String> synced = new ArrayList<>();
            disk.beforeEach((operation, file) -> {
                if (operation != Operation.WRITE) {
                    synced.add(file);
                }
            });

            append(log, entries(1, 1, 3));

            assertEquals(List.of("log_inprogress_0"), synced);
            assertEquals(new FlushMark(3), FlushMark.read(disk));
            TestLogs.runAll(logs.timers);
            assertEquals(List.of("log_inprogress_0", FlushMark.FILE), synced);
        }
    }

    @Test
    void anEntryThatWasDamagedOnTheDiskIsNotReturned() throws IOException {
        try (StoreLog log = logs.open(disk, -1);
                LogDisk.File file = disk.open("log_inprogress_0")) {
            append(log, entries(1, 0, 7));

            file.write(100, new byte[] {1}, 1);

            assertThrows(RaftLogIOException.class, () -> log.get(0));
            assertEquals(entries(1, 1, 1).getFirst(), log.get(1));
        }
    }

    @Test
    void entriesThatWaitAtTheCloseFailWithoutAFault() throws IOException {
        StoreLog log = logs.open(disk, -1);
        var waiting = log.append(entries(1, 0, 1)).getFirst();
        assertFalse(waiting.isDone());

        log.close();

        assertTrue(waiting.isCompletedExceptionally());
        assertEquals(List.of(), logs.faults);
    }

    private static RaftStorageMetadata vote(long term) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("m2"));
    }

    private static List<CompletableFuture<Long>> append(RaftLog log, List<LogEntryProto> entries) {
        return StoreLog.syncAfter(() -> log.append(entries));
    }

    private static List<LogEntryProto> entries(long term, long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(index -> TestLogs.entry(term, index, new byte[900]))
                .toList();
    }

    private static List<LogEntryProto> entries(RaftLog log) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (long index = 0; index < log.getNextIndex(); index++) {
            entries.add(log.get(index));
        }
        return entries;
    }
}

package io.trireme.store.ratis.log;

import com.codahale.metrics.MetricRegistry;

import io.trireme.store.ratis.files.DiskSpace;
import io.trireme.store.ratis.metrics.StoreMetrics;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;

/** Logs with small segments, whose threads and checkpoint a test controls. */
final class TestLogs implements RaftStorageMetadataFile {
    static final RaftGroupMemberId MEMBER =
            RaftGroupMemberId.valueOf(
                    RaftPeerId.valueOf("m1"), RaftGroupId.valueOf(new UUID(1, 1)));
    static final RaftProperties PROPERTIES = new RaftProperties();

    static {
        RaftServerConfigKeys.Log.setSegmentSizeMax(PROPERTIES, SizeInBytes.valueOf(8 << 10));
    }

    final Queue<Runnable> background = new ArrayDeque<>();
    final Queue<Runnable> timers = new ArrayDeque<>();
    final List<Throwable> faults = new ArrayList<>();
    final List<LogEntryProto> configurations = new ArrayList<>();
    long checkpoint = -1;
    int tornTails;

    private final StoreMetrics metrics =
            new StoreMetrics(new MetricRegistry(), () -> 0, () -> new DiskSpace(0, 0));
    private RaftStorageMetadata vote = RaftStorageMetadata.getDefault();

    static LogEntryProto entry(long term, long index, byte[] data) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(data)))
                .build();
    }

    /** Checks and opens a log, as a member's start does. */
    StoreLog open(LogDisk disk, long applied) throws IOException {
        background.clear();
        timers.clear();
        faults.clear();
        new LogRecovery(disk, checkpoint).check(applied);
        var parts =
                new StoreLog.Parts(
                        disk,
                        this,
                        (_, _) -> Path.of("tail-" + ++tornTails),
                        () -> checkpoint,
                        metrics,
                        background::add,
                        timers::add,
                        () -> {},
                        faults::add);
        var log = new StoreLog(MEMBER, PROPERTIES, parts);
        log.open(checkpoint, configurations::add);
        return log;
    }

    static void runAll(Queue<Runnable> tasks) {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public RaftStorageMetadata getMetadata() {
        return vote;
    }

    @Override
    public void persist(RaftStorageMetadata next) {
        vote = next;
    }
}

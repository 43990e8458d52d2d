package io.trireme.store.ratis.files;

import io.trireme.store.ratis.reflect.PrivateMember;

import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.UncheckedAutoCloseable;
import org.apache.ratis.util.function.CheckedRunnable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The calls from Ratis 3.3's log to {@link DurableLog}. Ratis has no extension point between a file
 * operation and its acknowledgement, so three private fields are replaced by reflection.
 */
final class LogHooks {
    private final DurableLog durable;
    private final Consumer<Throwable> onFault;

    /** A sync that is repeated after a failure may succeed without the data, so none is. */
    private volatile IOException failure;

    LogHooks(DurableLog durable, Consumer<Throwable> onFault) {
        this.durable = durable;
        this.onFault = onFault;
    }

    /** Opens the log one step before Ratis would. */
    static RaftLog openLog(RaftServer.Division division) {
        return (RaftLog)
                ((Supplier<?>)
                                PrivateMember.LOG_SUPPLIER.get(
                                        PrivateMember.SERVER_STATE.get(division)))
                        .get();
    }

    /** The log worker is idle, and its queue publishes the new values with the first task. */
    void install(RaftServer.Division division, RaftStorage storage) {
        RaftLog log = division.getRaftLog();
        Object worker = PrivateMember.LOG_WORKER.get(log);
        PrivateMember.FLUSH_INDEX.set(worker, new FlushIndex(log.getFlushIndex()));
        PrivateMember.WORKER_METRICS.set(worker, new TaskTimers(division.getMemberId(), worker));
        PrivateMember.LOG_STORAGE.set(log, new VoteStorage(storage));
    }

    private void run(CheckedRunnable<IOException> step) {
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
        try {
            step.run();
        } catch (IOException e) {
            failure = e;
            onFault.accept(e);
            throw new UncheckedIOException(e);
        }
    }

    /** The index that every acknowledgement and commit waits for. */
    private final class FlushIndex extends RaftLogIndex {
        FlushIndex(long index) {
            super("flushIndex", index);
        }

        @Override
        public boolean updateIncreasingly(long index, Consumer<Object> trace) {
            run(() -> durable.flushed(index));
            return super.updateIncreasingly(index, trace);
        }
    }

    /** The timer that the log worker starts before each task and stops after it. */
    private final class TaskTimers extends SegmentedRaftLogMetrics {
        private final Object worker;

        TaskTimers(RaftGroupMemberId member, Object worker) {
            super(member);
            this.worker = worker;
        }

        @Override
        public UncheckedAutoCloseable startTaskExecutionTimer(Class<?> task) {
            return switch (task.getSimpleName()) {
                case "WriteLog" -> {
                    replaceChecksum();
                    yield super.startTaskExecutionTimer(task);
                }
                case "StartLogSegment" ->
                        followedBy(task, List.of(durable::syncDirectory, durable::syncMark));
                case "FinalizeLogSegment", "PurgeLog" ->
                        followedBy(task, List.of(durable::syncDirectory));
                case "TruncateLog" -> {
                    runTimed(task, durable::truncating);
                    yield followedBy(
                            task,
                            List.of(
                                    durable::syncLastSegment,
                                    durable::syncDirectory,
                                    durable::syncMark));
                }
                default -> throw new IllegalStateException("unknown task of Ratis' log: " + task);
            };
        }

        /** Each segment has a new stream, which resets its checksum before each entry. */
        private void replaceChecksum() {
            Object stream = PrivateMember.SEGMENT_STREAM.get(worker);
            if (stream != null
                    && !(PrivateMember.STREAM_CHECKSUM.get(stream) instanceof LogChecksum)) {
                PrivateMember.STREAM_CHECKSUM.set(stream, new LogChecksum());
            }
        }

        private UncheckedAutoCloseable followedBy(
                Class<?> task, List<CheckedRunnable<IOException>> syncs) {
            UncheckedAutoCloseable timer = super.startTaskExecutionTimer(task);
            return () -> {
                timer.close();
                syncs.forEach(sync -> runTimed(task, sync));
            };
        }

        /** Times each sync alone, or the health model would take several slow ones for a stall. */
        private void runTimed(Class<?> task, CheckedRunnable<IOException> sync) {
            try (var _ = super.startTaskExecutionTimer(task)) {
                run(sync);
            }
        }
    }

    /** The storage to which the log writes the term and vote, and which it closes last. */
    private final class VoteStorage implements RaftStorage, RaftStorageMetadataFile {
        private final RaftStorage storage;

        VoteStorage(RaftStorage storage) {
            this.storage = storage;
        }

        @Override
        public void persist(RaftStorageMetadata vote) throws IOException {
            boolean changed = !vote.equals(getMetadata());
            storage.getMetadataFile().persist(vote);
            if (changed || failure != null) {
                run(durable::syncDirectory);
            }
        }

        @Override
        public RaftStorageMetadata getMetadata() throws IOException {
            return storage.getMetadataFile().getMetadata();
        }

        @Override
        public RaftStorageMetadataFile getMetadataFile() {
            return this;
        }

        @Override
        public void initialize() throws IOException {
            storage.initialize();
        }

        @Override
        public RaftStorageDirectory getStorageDir() {
            return storage.getStorageDir();
        }

        @Override
        public CorruptionPolicy getLogCorruptionPolicy() {
            return storage.getLogCorruptionPolicy();
        }

        @Override
        public void close() throws IOException {
            Closing.logged(durable);
            storage.close();
        }
    }
}

package io.trireme.store.ratis.rpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trireme.store.ratis.transport.OnDemandThread;

import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.function.CheckedSupplier;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The follower's end of a snapshot transfer, in three stages that overlap: the connection's thread
 * receives a chunk, a second thread writes the one before, and a third syncs what was written. Each
 * stage waits for the next, so at most two chunks are in memory and little is unsynced.
 *
 * <p>The response to a chunk in the middle reports on the chunk before it. The leader counts
 * nothing until the last response, which is sent when every chunk is written, verified and synced.
 */
final class SnapshotReceiver {
    /** The log's syncs queue behind this much on the disk. */
    static final long SYNC_BYTES = 4 << 20;

    private final Target target;
    private final Executor writer = OnDemandThread.named("store-snapshot-write");
    private final Executor syncer = OnDemandThread.named("store-snapshot-sync");

    /** Guards the fields below; a transfer's chunks may come by different connections. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Of the transfer whose first chunk was last accepted; null once that has ended. */
    private String transferId;

    private LogEntryProto members;
    private CompletableFuture<InstallSnapshotReplyProto> written = completedFuture(null);

    /** Changed by the writer's thread, and by others only while {@link #written} is done. */
    private volatile CompletableFuture<?> synced = completedFuture(null);

    /** The member that takes the chunks. */
    interface Target {
        /** Writes a chunk. The last one also syncs all files and installs the snapshot. */
        InstallSnapshotReplyProto write(InstallSnapshotRequestProto chunk) throws IOException;

        /** Syncs a file that {@link #write} wrote to; runs beside the next write. */
        void sync(InstallSnapshotRequestProto chunk, FileChunkProto part) throws IOException;
    }

    SnapshotReceiver(Target target) {
        this.target = target;
    }

    /**
     * @throws IOException if this chunk or an earlier one could not be written or synced
     */
    InstallSnapshotReplyProto receive(InstallSnapshotRequestProto chunk) throws IOException {
        lock.lock();
        try {
            return chunk.getSnapshotChunk().getRequestIndex() == 0 ? first(chunk) : later(chunk);
        } finally {
            lock.unlock();
        }
    }

    /** A first chunk that is rejected, as a deposed leader's is, leaves the transfer running. */
    private InstallSnapshotReplyProto first(InstallSnapshotRequestProto chunk) throws IOException {
        // Their failures belong to the earlier transfer.
        written.handle((_, _) -> null).join();
        synced.handle((_, _) -> null).join();
        // A write that throws may have deleted the earlier transfer's files.
        String earlier = transferId;
        transferId = null;
        InstallSnapshotReplyProto reply = target.write(chunk);
        if (isSuccess(reply)) {
            var head = chunk.getSnapshotChunk();
            transferId = head.getDone() ? null : head.getRequestId();
            members = chunk.getLastRaftConfigurationLogEntryProto();
            written = completedFuture(reply);
            synced = completedFuture(null);
        } else {
            transferId = earlier;
        }
        return reply;
    }

    private InstallSnapshotReplyProto later(InstallSnapshotRequestProto chunk) throws IOException {
        var head = chunk.getSnapshotChunk();
        // Ratis checks only the index, which a late chunk of an abandoned transfer may match.
        if (!head.getRequestId().equals(transferId)) {
            throw new IOException("snapshot transfer %s has ended".formatted(head.getRequestId()));
        }
        InstallSnapshotReplyProto previous = await(written);
        if (!isSuccess(previous)) {
            return previous;
        }
        if (head.getDone()) {
            // The kernel reports a failed write-back to one sync only.
            await(synced);
            transferId = null;
            return target.write(chunk);
        }
        InstallSnapshotRequestProto slim = withoutKnownMembers(chunk);
        written = start(writer, () -> write(slim));
        return previous.toBuilder().setRequestIndex(head.getRequestIndex()).build();
    }

    /** Ratis would rewrite and sync its file of the members for every chunk that names them. */
    private InstallSnapshotRequestProto withoutKnownMembers(InstallSnapshotRequestProto chunk) {
        LogEntryProto known = members;
        members = chunk.getLastRaftConfigurationLogEntryProto();
        return members.equals(known)
                ? chunk.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
                : chunk;
    }

    private InstallSnapshotReplyProto write(InstallSnapshotRequestProto chunk) throws IOException {
        InstallSnapshotReplyProto reply = target.write(chunk);
        for (FileChunkProto part : chunk.getSnapshotChunk().getFileChunksList()) {
            if (isSuccess(reply) && isSyncDue(part)) {
                await(synced);
                synced =
                        start(
                                syncer,
                                () -> {
                                    target.sync(chunk, part);
                                    return null;
                                });
            }
        }
        return reply;
    }

    private static boolean isSyncDue(FileChunkProto part) {
        long end = part.getOffset() + part.getData().size();
        return part.getDone() || end / SYNC_BYTES > part.getOffset() / SYNC_BYTES;
    }

    private static boolean isSuccess(InstallSnapshotReplyProto reply) {
        return reply.getResult() == InstallSnapshotResult.SUCCESS;
    }

    private static <T> CompletableFuture<T> start(
            Executor thread, CheckedSupplier<T, IOException> step) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return step.get();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                thread);
    }

    private static <T> T await(CompletableFuture<T> step) throws IOException {
        try {
            return step.join();
        } catch (CompletionException e) {
            throw IOUtils.asIOException(e.getCause());
        }
    }
}

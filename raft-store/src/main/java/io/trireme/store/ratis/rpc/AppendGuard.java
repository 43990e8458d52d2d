package io.trireme.store.ratis.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets a follower acknowledge entries only when its log holds and has flushed them, which is what
 * Raft's safety rests on.
 *
 * <p>Ratis 3.3 answers too early when a leader sends entries again: those that are in the
 * follower's log already are acknowledged though their first write may still wait for its turn. A
 * leader that counts them would lose acknowledged writes with that follower's process. The flush
 * index alone does not tell: it counts entries that were replaced until they are cut off on disk.
 */
final class AppendGuard {
    private static final Executor SOON = CompletableFuture.delayedExecutor(1, MILLISECONDS);

    private final RaftServer server;
    private final long limitNanos;
    private final ReentrantLock appending = new ReentrantLock();
    private final ElectionPause elections = new ElectionPause();

    /**
     * Done when the log has ended its work on all entries so far. Guarded by {@link #appending}.
     */
    private CompletableFuture<?> written = CompletableFuture.completedFuture(null);

    /**
     * @param limitMillis an acknowledgement that cannot be given for so long fails, and the leader
     *     sends the entries again
     */
    AppendGuard(RaftServer server, long limitMillis) {
        this.server = server;
        this.limitNanos = MILLISECONDS.toNanos(limitMillis);
    }

    /** What the server answers to a leader, but not before it is true. */
    CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        RaftServer.Division division =
                RunningDivision.require(
                        server,
                        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        if (request.getEntriesCount() == 0) {
            var heard = server.appendEntriesAsync(request);
            elections.adjust(division, request.getInitializing());
            return heard;
        }
        if (request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
            LearnerTimer.end(division, Duration.ofNanos(limitNanos));
        }
        var answer = appendAlone(request);
        elections.adjust(division, request.getInitializing());
        LogEntryProto last = request.getEntries(request.getEntriesCount() - 1);
        RaftLog log = division.getRaftLog();
        return answer.thenCompose(reply ->
                reply.getResult() == AppendResult.SUCCESS
                        ? awaitFlush(log, TermIndex.valueOf(last), reply, System.nanoTime())
                        : CompletableFuture.completedFuture(reply));
    }

    /**
     * Ratis looks whether entries fit under its lock, and appends them outside of it. Those of two
     * connections, as of an old leader and a new one, must not come between each other.
     *
     * @return not before those that came earlier are written, too
     */
    private CompletableFuture<AppendEntriesReplyProto> appendAlone(
            AppendEntriesRequestProto request) throws IOException {
        appending.lock();
        try {
            var answer = server.appendEntriesAsync(request);
            var inTurn = written.thenCompose(_ -> answer);
            // A failure is told to the one whose entries they were.
            written = inTurn.handle((_, _) -> null);
            return inTurn;
        } finally {
            appending.unlock();
        }
    }

    /**
     * Takes a chunk of a snapshot. With the last one Ratis drops the entries that wait for the disk
     * and never tells what became of them, so later ones must not wait for those.
     */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto chunk)
            throws IOException {
        appending.lock();
        try {
            InstallSnapshotReplyProto reply = server.installSnapshot(chunk);
            if (chunk.getSnapshotChunk().getDone()
                    && reply.getResult() == InstallSnapshotResult.SUCCESS) {
                written = CompletableFuture.completedFuture(null);
            }
            return reply;
        } finally {
            appending.unlock();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> awaitFlush(
            RaftLog log, TermIndex last, AppendEntriesReplyProto reply, long since) {
        if (holds(log, last)) {
            return CompletableFuture.completedFuture(reply);
        }
        if (System.nanoTime() - since > limitNanos) {
            return CompletableFuture.failedFuture(
                    new IOException("entry %s is not in the log of %s".formatted(last, server)));
        }
        return CompletableFuture.runAsync(() -> {}, SOON)
                .thenCompose(_ -> awaitFlush(log, last, reply, since));
    }

    private static boolean holds(RaftLog log, TermIndex last) {
        // What was purged was applied, so it was committed, by a leader that had counted it.
        return log.getFlushIndex() >= last.getIndex()
                && (log.getStartIndex() > last.getIndex()
                        || last.equals(log.getTermIndex(last.getIndex())));
    }
}

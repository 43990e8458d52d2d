package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.log.StoreLog;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * A follower's handling of entries. The thread that received them appends and syncs them.
 *
 * <p>Ratis 3.3 checks under its monitor whether entries fit, and appends them outside of it. The
 * entries of another leader, a snapshot or a vote could come in between.
 */
final class AppendGuard {
    private final RaftServer server;
    private final Duration limit;
    private final BooleanSupplier diskStalls;
    private final ReentrantLock appending = new ReentrantLock();
    private final ElectionPause elections = new ElectionPause();

    /**
     * @param limit for the end of a learner's election timer
     * @param diskStalls whether the log has been waiting for its disk for long
     */
    AppendGuard(RaftServer server, Duration limit, BooleanSupplier diskStalls) {
        this.diskStalls = diskStalls;
        this.server = server;
        this.limit = limit;
    }

    /** What the server answers to a leader, but not before it is true. */
    CompletableFuture<AppendEntriesReplyProto> appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        RaftServer.Division division =
                OwnDivision.requireRunning(
                        server,
                        ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        if (request.getEntriesCount() == 0) {
            var heard = server.appendEntriesAsync(request);
            elections.adjust(division, request.getInitializing());
            return heard;
        }
        // Each repeated message would hold a thread and its entries until the disk returns.
        if (diskStalls.getAsBoolean()) {
            throw new IOException("the disk of " + server.getId() + " has stalled");
        }
        if (request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
            LearnerTimer.end(division, limit);
        }
        return StoreLog.syncAfter(() -> append(division, request));
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
        appending.lock();
        try {
            var answer = server.appendEntriesAsync(request);
            elections.adjust(division, request.getInitializing());
            if (counts(division, request)) {
                return answer;
            }
            var refusal = new IOException("the entries did not reach the log in their term");
            return answer.thenCompose(reply ->
                    reply.getResult() == AppendResult.SUCCESS
                            ? CompletableFuture.failedFuture(refusal)
                            : CompletableFuture.completedFuture(reply));
        } finally {
            appending.unlock();
        }
    }

    /**
     * Whether the log has got the entries before any vote in a later term. Such a vote may have
     * elected a leader without them, so their own leader must not count this member.
     */
    private static boolean counts(RaftServer.Division division, AppendEntriesRequestProto request) {
        var last = TermIndex.valueOf(request.getEntriesList().getLast());
        RaftLog log = division.getRaftLog();
        // Ratis compares the logs and takes the new term under this monitor.
        synchronized (division) {
            return division.getInfo().getCurrentTerm() == request.getLeaderTerm()
                    && (last.equals(log.getTermIndex(last.getIndex()))
                            || log.getStartIndex() > last.getIndex());
        }
    }

    /** Takes a chunk of a snapshot. */
    InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto chunk)
            throws IOException {
        appending.lock();
        try {
            return server.installSnapshot(chunk);
        } finally {
            appending.unlock();
        }
    }
}

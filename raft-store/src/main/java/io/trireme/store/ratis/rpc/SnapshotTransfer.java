package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The sender of snapshots to one follower. It reads and digests a chunk while the previous one is
 * in flight. Only one is in flight, because Ratis needs them in order and two connections would not
 * keep it; {@link SnapshotReceiver} responds before it writes, so the connection is rarely idle.
 */
final class SnapshotTransfer {
    /**
     * After a partition TCP resends a chunk much later than a new transfer would. A follower that
     * only paused responds to the chunk and to heartbeats at about the same time, and keeps its
     * transfer. So a chunk counts as lost when, after a failed heartbeat, this many succeed.
     */
    static final int HEARTBEATS_UNTIL_LOST = 8;

    private final LogAppender appender;
    private final long term;
    private final PeerClient peers;
    private final Duration chunkLimit;

    private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

    /** The chunk that was in flight when a heartbeat last failed. Guarded by this. */
    private CompletableFuture<?> suspect = inFlight;

    private int heartbeatsSinceFailure;

    /**
     * @param term in which this member leads
     */
    SnapshotTransfer(LogAppender appender, long term, PeerClient peers, Duration chunkLimit) {
        this.appender = appender;
        this.term = term;
        this.peers = peers;
        this.chunkLimit = chunkLimit;
    }

    /**
     * Returns when the follower has all that the snapshot holds.
     *
     * <p>Must not run on the appender's thread: Ratis builds each chunk under the member's monitor,
     * and a leader that steps down holds that monitor while it waits for the appender to end.
     *
     * @throws IOException if the follower rejects a chunk or does not respond, or this member has
     *     stepped down; the next transfer starts from the first chunk
     */
    void send(SnapshotInfo snapshot) throws IOException {
        Iterator<InstallSnapshotRequestProto> chunks =
                appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)
                        .iterator();
        InstallSnapshotRequestProto next = chunks.next();
        while (next != null) {
            var response = begin(next);
            next = chunks.hasNext() ? chunks.next() : null;
            InstallSnapshotReplyProto reply = await(response);
            if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                return;
            }
            if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the snapshot was rejected: " + reply.getResult());
            }
        }
    }

    private CompletableFuture<InstallSnapshotReplyProto> begin(InstallSnapshotRequestProto chunk)
            throws IOException {
        // Ratis gives a chunk the latest term that it knows of. A follower that got one with a
        // successor's would take this member for that term's leader, and reject the real one.
        if (chunk.getLeaderTerm() != term || !appender.isRunning()) {
            throw new IOException("this member is no longer the leader of term " + term);
        }
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcSendTime(false);
        var response =
                peers.begin(
                        follower.getPeer().getAddress(), Calls.INSTALL_SNAPSHOT, chunk, chunkLimit);
        inFlight = response;
        return response;
    }

    private InstallSnapshotReplyProto await(CompletableFuture<InstallSnapshotReplyProto> response)
            throws IOException {
        try {
            InstallSnapshotReplyProto reply = response.join();
            appender.getFollower().updateLastRpcResponseTime();
            return reply;
        } catch (CancellationException e) {
            throw new IOException("a snapshot chunk was lost with its connection", e);
        } catch (CompletionException e) {
            throw new IOException("a snapshot chunk failed: " + e.getCause(), e.getCause());
        }
    }

    synchronized void heartbeatFailed() {
        suspect = inFlight;
        heartbeatsSinceFailure = 0;
    }

    void heartbeatAnswered() {
        CompletableFuture<?> lost;
        synchronized (this) {
            if (suspect.isDone() || ++heartbeatsSinceFailure < HEARTBEATS_UNTIL_LOST) {
                return;
            }
            lost = suspect;
        }
        lost.cancel(false);
    }
}

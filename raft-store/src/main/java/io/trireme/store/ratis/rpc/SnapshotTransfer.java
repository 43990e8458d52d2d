package io.trireme.store.ratis.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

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
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/** Sends a snapshot to a follower, one chunk after the other, so that only one is in memory. */
final class SnapshotTransfer {
    /**
     * After a chunk, disk and processors are left to clients for as long as it took; but chunks
     * stand in for heartbeats.
     */
    private static final long PAUSE_NANOS_MAX = MILLISECONDS.toNanos(100);

    private final LogAppender appender;
    private final long term;
    private final PeerClient peers;
    private final Duration chunkLimit;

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
     * @throws IOException if it refuses or does not answer, or this member leads no longer; the
     *     next transfer begins anew
     */
    void send(SnapshotInfo snapshot) throws IOException {
        for (var chunk :
                appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
            // Ratis gives a chunk the latest term that it knows of. Who got one with a successor's
            // would take this member for that term's leader, and refuse the real one.
            if (chunk.getLeaderTerm() != term || !appender.isRunning()) {
                throw new IOException("this member is no longer the leader of term " + term);
            }
            long begun = System.nanoTime();
            InstallSnapshotReplyProto reply = send(chunk);
            if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                break;
            }
            if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the snapshot was rejected: " + reply.getResult());
            }
            LockSupport.parkNanos(Math.min(System.nanoTime() - begun, PAUSE_NANOS_MAX));
        }
    }

    private InstallSnapshotReplyProto send(InstallSnapshotRequestProto chunk) throws IOException {
        FollowerInfo follower = appender.getFollower();
        follower.updateLastRpcSendTime(false);
        var reply =
                peers.call(
                        follower.getPeer().getAddress(), Calls.INSTALL_SNAPSHOT, chunk, chunkLimit);
        follower.updateLastRpcResponseTime();
        return reply;
    }
}

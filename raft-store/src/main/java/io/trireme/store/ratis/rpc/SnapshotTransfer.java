package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.rows.Pace;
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

/** Sends a snapshot to a follower, one chunk after the other, so that only one is in memory. */
final class SnapshotTransfer {
    private final LogAppender appender;
    private final PeerClient peers;
    private final Duration chunkLimit;

    SnapshotTransfer(LogAppender appender, PeerClient peers, Duration chunkLimit) {
        this.appender = appender;
        this.peers = peers;
        this.chunkLimit = chunkLimit;
    }

    /**
     * Returns when the follower has all that the snapshot holds.
     *
     * @throws IOException if it refuses or does not answer; the next transfer begins anew
     */
    void send(SnapshotInfo snapshot) throws IOException {
        var pace = new Pace(1);
        for (var chunk :
                appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
            pace.nextStep();
            InstallSnapshotReplyProto reply = send(chunk);
            if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                break;
            }
            if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
                appender.onFollowerTerm(reply.getTerm());
                throw new IOException("the snapshot was refused: " + reply.getResult());
            }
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

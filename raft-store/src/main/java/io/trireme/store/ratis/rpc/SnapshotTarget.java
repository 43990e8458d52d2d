package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.files.Closing;
import io.trireme.store.ratis.files.ReceivedSnapshot;
import io.trireme.store.ratis.leader.LeaderHistory;

import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;

/** Ratis' server as the target of a snapshot, with the syncs and the cleanup that it omits. */
record SnapshotTarget(RaftServer server, AppendGuard guard, LeaderHistory history)
        implements SnapshotReceiver.Target {
    @Override
    public InstallSnapshotReplyProto write(InstallSnapshotRequestProto chunk) throws IOException {
        InstallSnapshotReplyProto reply = install(chunk);
        if (reply.getResult() != InstallSnapshotResult.NOT_LEADER) {
            history.contact(Duration.ZERO);
        }
        var head = chunk.getSnapshotChunk();
        if (head.getRequestIndex() == 0 && reply.getResult() == InstallSnapshotResult.SUCCESS) {
            ReceivedSnapshot.deleteOthers(storage(chunk), head.getRequestId());
        }
        return reply;
    }

    /** If abandoned transfers have filled the disk, the next attempt finds room. */
    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto chunk)
            throws IOException {
        try {
            return guard.installSnapshot(chunk);
        } catch (IOException e) {
            var head = chunk.getSnapshotChunk();
            if (head.getRequestIndex() == 0) {
                Closing.after(
                        e,
                        () -> ReceivedSnapshot.deleteOthers(storage(chunk), head.getRequestId()));
            }
            throw e;
        }
    }

    @Override
    public void sync(InstallSnapshotRequestProto chunk, FileChunkProto part) throws IOException {
        ReceivedSnapshot.syncFile(
                storage(chunk), chunk.getSnapshotChunk().getRequestId(), part.getFilename());
    }

    private RaftStorage storage(InstallSnapshotRequestProto chunk) throws IOException {
        return server.getDivision(
                        ProtoUtils.toRaftGroupId(chunk.getServerRequest().getRaftGroupId()))
                .getRaftStorage();
    }
}

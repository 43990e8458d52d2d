package io.trireme.deploy.life.raft;

import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.store.ratis.rpc.RpcParts;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** A leader's replication to one server, with one call at a time. */
final class ModelAppender {
    private static final Duration HEARTBEAT = Duration.ofMillis(500);
    private static final int ENTRIES_MAX = 32;
    private final Scheduler scheduler = Scheduler.current();
    private final ModelMember member;
    private final ModelLeader leader;
    private final ModelLog log;
    private final RpcParts parts;
    private final RaftPeer first;
    private long nextIndex;
    private long matchIndex = -1;
    private long toldCommit = -1;
    private long heardNanos;
    private boolean compared;

    ModelAppender(ModelMember member, ModelLeader leader, RaftPeer peer) {
        this.member = member;
        this.leader = leader;
        this.log = member.log;
        this.parts = member.server.parts;
        this.first = peer;
        this.nextIndex = log.getFlushIndex();
        this.heardNanos =
                scheduler.nanos() - parts.config().timeouts().electionTimeoutMax().toNanos();
    }

    long matchIndex() {
        return matchIndex;
    }

    ServerRpcProto describe() {
        return ServerRpcProto.newBuilder()
                .setId(peer().getRaftPeerProto())
                .setLastRpcElapsedTimeMs((scheduler.nanos() - heardNanos) / 1_000_000)
                .build();
    }

    private RaftPeer peer() {
        return member.findPeer(first.getId()).orElse(first);
    }

    private boolean isUsed() {
        return leader.uses(first.getId(), this);
    }

    void run() throws InterruptedException {
        while (isUsed()) {
            try {
                send();
                scheduler.await(
                        HEARTBEAT,
                        () ->
                                nextIndex <= log.getFlushIndex()
                                        || toldCommit < log.getLastCommittedIndex());
            } catch (IOException _) {
                compared = false;
                scheduler.sleep(HEARTBEAT);
            }
        }
    }

    private void send() throws IOException {
        if (!compared) {
            compared =
                    parts.histories()
                            .requireSame(
                                    parts.peers(),
                                    first.getId().toString(),
                                    peer().getAddress(),
                                    parts.config().timeouts().attempt());
        }
        if (isUsed() && nextIndex < log.getStartIndex()) {
            sendCheckpoint();
        }
        if (isUsed()) {
            sendEntries();
        }
    }

    private void sendEntries() throws IOException {
        toldCommit = log.getLastCommittedIndex();
        var request =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(member.headTo(first.getId()))
                        .setLeaderTerm(member.term)
                        .setLeaderCommit(toldCommit)
                        .setInitializing(member.findPeer(first.getId()).isEmpty())
                        .addAllCommitInfos(member.commitInfos())
                        .addAllEntries(log.from(nextIndex, ENTRIES_MAX));
        if (nextIndex > 0) {
            request.setPreviousLog(log.at(nextIndex - 1).toProto());
        }
        AppendEntriesReplyProto reply = call(Calls.APPEND_ENTRIES, request.build());
        member.seeTerm(reply.getTerm());
        if (!isUsed() || reply.getResult() == AppendResult.NOT_LEADER) {
            throw member.notLeader();
        }
        nextIndex = reply.getNextIndex();
        if (reply.getResult() == AppendResult.SUCCESS) {
            matchIndex = nextIndex - 1;
            member.noteCommit(first.getId(), reply.getFollowerCommit());
            leader.advance();
        }
    }

    private void sendCheckpoint() throws IOException {
        SnapshotInfo checkpoint = member.machine.getLatestSnapshot();
        var request =
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(member.headTo(first.getId()))
                        .setLeaderTerm(member.term)
                        .setLastRaftConfigurationLogEntryProto(
                                LogProtoUtils.toLogEntryProto(
                                        log.members(), null, log.members().getLogEntryIndex()));
        request.getSnapshotChunkBuilder()
                .setTermIndex(checkpoint.getTermIndex().toProto())
                .addFileChunksBuilder()
                .setData(
                        ByteString.copyFrom(
                                Files.readAllBytes(checkpoint.getFiles().getFirst().getPath())));
        var _ = call(Calls.INSTALL_SNAPSHOT, request.build());
        nextIndex = checkpoint.getIndex() + 1;
    }

    private <Q, A> A call(Call<Q, A> call, Q request) throws IOException {
        A reply =
                parts.peers()
                        .call(
                                peer().getAddress(),
                                call,
                                request,
                                parts.config().timeouts().attempt());
        heardNanos = scheduler.nanos();
        return reply;
    }
}

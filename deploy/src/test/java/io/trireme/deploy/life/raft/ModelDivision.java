package io.trireme.deploy.life.raft;

import org.apache.ratis.proto.RaftProtos.LogInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * A member as the store sees it. The public methods are those of {@link RaftServer.Division} and
 * {@link DivisionInfo}.
 */
record ModelDivision(ModelMember member) {
    public RaftGroupMemberId getMemberId() {
        return member.id;
    }

    public DivisionInfo getInfo() {
        return (DivisionInfo) member.division;
    }

    public RaftServer getRaftServer() {
        return member.server.proxy;
    }

    public RaftConfiguration getRaftConf() {
        return member.log.members();
    }

    public StateMachine getStateMachine() {
        return member.machine;
    }

    public RaftLog getRaftLog() {
        return member.logProxy;
    }

    public RaftStorage getRaftStorage() {
        return member.storage;
    }

    public RaftPeerRole getCurrentRole() {
        return member.role;
    }

    public long getCurrentTerm() {
        return member.term;
    }

    public RaftPeerId getLeaderId() {
        return member.leader.orElse(null);
    }

    public boolean isLeaderReady() {
        return member.leading.filter(ModelLeader::isReady).isPresent();
    }

    public LifeCycle.State getLifeCycleState() {
        return member.stopped ? LifeCycle.State.CLOSED : LifeCycle.State.RUNNING;
    }

    public long[] getFollowerMatchIndices() {
        return member.leading.stream()
                .flatMap(ModelLeader::appenders)
                .mapToLong(ModelAppender::matchIndex)
                .toArray();
    }

    public CompletableFuture<RaftClientReply> submitClientRequestAsync(RaftClientRequest request)
            throws IOException {
        try {
            return member.requireLeading().submit(request);
        } catch (RaftException e) {
            return CompletableFuture.completedFuture(
                    RaftClientReply.newBuilder().setRequest(request).setException(e).build());
        }
    }

    public RoleInfoProto getRoleInfoProto() {
        var info =
                RoleInfoProto.newBuilder()
                        .setRole(member.role)
                        .setSelf(
                                member.findPeer(member.self())
                                        .orElse(member.group.getPeer(member.self()))
                                        .getRaftPeerProto());
        if (member.leading.isPresent()) {
            info.getLeaderInfoBuilder()
                    .setTerm(member.term)
                    .addAllFollowerInfo(
                            member.leading.get().appenders().map(ModelAppender::describe).toList());
        } else {
            member.leader
                    .flatMap(member::findPeer)
                    .ifPresent(peer ->
                            info.getFollowerInfoBuilder()
                                    .getLeaderInfoBuilder()
                                    .setId(peer.getRaftPeerProto()));
        }
        return info.build();
    }

    GroupInfoReply describe(GroupInfoRequest request) {
        var log = LogInfoProto.newBuilder();
        if (member.log.getFlushIndex() >= 0) {
            log.setLastEntry(member.log.last().toProto());
        }
        return new GroupInfoReply(
                request,
                member.commitInfos(),
                member.group,
                getRoleInfoProto(),
                true,
                LogProtoUtils.toRaftConfigurationProtoBuilder(getRaftConf()).build(),
                log.build());
    }
}

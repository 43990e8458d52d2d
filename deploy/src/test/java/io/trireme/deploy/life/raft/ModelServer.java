package io.trireme.deploy.life.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.ratis.rpc.RpcParts;
import io.trireme.store.ratis.rpc.StoreRpcType;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListReply;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A server with at most one group. Its public methods are those of {@link RaftServer}. */
final class ModelServer {
    final RaftServer proxy = Reflection.implement(this, RaftServer.class);
    final SimulatedProcess process = SimulatedProcess.current();
    final RpcParts parts;
    final RaftServerRpc rpc;
    private final StateMachine machine;
    private final Optional<RaftGroup> first;
    private Optional<ModelMember> member = Optional.empty();

    ModelServer(Parameters parameters, StateMachine machine, Optional<RaftGroup> first) {
        this.parts = parameters.getNonNull(RpcParts.class.getName(), RpcParts.class);
        this.rpc =
                ServerFactory.cast(new StoreRpcType().newFactory(parameters))
                        .newRaftServerRpc(proxy);
        this.machine = machine;
        this.first = first;
    }

    public void start() throws IOException {
        process.onExit(this::stop);
        if (first.isPresent()) {
            join(first.get());
        }
        rpc.start();
    }

    private void join(RaftGroup group) throws IOException {
        member = Optional.of(new ModelMember(this, group, machine));
        member.get().start();
    }

    public RaftClientReply groupManagement(GroupManagementRequest request) throws IOException {
        join(request.getAdd().getGroup());
        return success(request);
    }

    public RaftPeerId getId() {
        return RaftPeerId.valueOf(parts.config().self());
    }

    public RaftServerRpc getServerRpc() {
        return rpc;
    }

    public RaftServer.Division getDivision(RaftGroupId group) throws IOException {
        return require(group).division;
    }

    public CompletableFuture<GroupListReply> getGroupListAsync(GroupListRequest request) {
        return completedFuture(
                new GroupListReply(
                        request, member.stream().map(one -> one.id.getGroupId()).toList()));
    }

    public GroupInfoReply getGroupInfo(GroupInfoRequest request) throws IOException {
        return new ModelDivision(require(request.getRaftGroupId())).describe(request);
    }

    public CompletableFuture<GroupInfoReply> getGroupInfoAsync(GroupInfoRequest request)
            throws IOException {
        return completedFuture(getGroupInfo(request));
    }

    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
            AppendEntriesRequestProto request) throws IOException {
        return completedFuture(require(request.getServerRequest()).append(request));
    }

    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        require(request.getServerRequest()).install(request);
        return InstallSnapshotReplyProto.getDefaultInstance();
    }

    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return require(request.getServerRequest()).election.vote(request);
    }

    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        require(request.getServerRequest()).election.force();
        return StartLeaderElectionReplyProto.getDefaultInstance();
    }

    public RaftClientReply leaderElectionManagement(LeaderElectionManagementRequest request)
            throws IOException {
        require(request.getRaftGroupId()).election.setPaused(request.getPause() != null);
        return success(request);
    }

    public CompletableFuture<RaftClientReply> setConfigurationAsync(
            SetConfigurationRequest request) {
        return process.submit(() -> {
            require(request.getRaftGroupId())
                    .requireLeading()
                    .changeMembers(request.getArguments());
            return success(request);
        });
    }

    public RaftClientReply transferLeadership(TransferLeadershipRequest request)
            throws IOException {
        boolean done =
                require(request.getRaftGroupId())
                        .requireLeading()
                        .transfer(
                                Optional.ofNullable(request.getNewLeader()),
                                Duration.ofMillis(request.getTimeoutMs()));
        return RaftClientReply.newBuilder().setRequest(request).setSuccess(done).build();
    }

    public CompletableFuture<RaftClientReply> transferLeadershipAsync(
            TransferLeadershipRequest request) {
        return process.submit(() -> transferLeadership(request));
    }

    public void close() throws IOException {
        stop();
        machine.close();
    }

    private void stop() {
        PeerNetwork.close(process);
        member.ifPresent(ModelMember::stop);
    }

    private ModelMember require(RaftRpcRequestProto head) throws IOException {
        return require(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
    }

    private ModelMember require(RaftGroupId group) throws IOException {
        ModelMember found =
                member.filter(one -> one.id.getGroupId().equals(group))
                        .orElseThrow(
                                () -> new GroupMismatchException(getId() + " is not in " + group));
        if (found.stopped) {
            throw new IOException(getId() + " has stopped");
        }
        return found;
    }

    private static RaftClientReply success(RaftClientRequest request) {
        return RaftClientReply.newBuilder().setRequest(request).setSuccess().build();
    }
}

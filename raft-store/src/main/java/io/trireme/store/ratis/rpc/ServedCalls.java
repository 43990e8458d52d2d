package io.trireme.store.ratis.rpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trireme.store.ratis.history.HistoryGuard;
import io.trireme.store.ratis.leader.LeaderHistory;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.leader.ReadIndexResponse;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.Routes;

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
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Answers the calls that come by one connection, on its thread. */
final class ServedCalls {
    private final RaftServer server;
    private final AppendGuard guard;
    private final SnapshotReceiver snapshots;
    private final RpcParts parts;

    /** Who has spoken as a leader on this connection; null if nobody has. */
    private RaftPeerId leader;

    ServedCalls(RaftServer server, AppendGuard guard, SnapshotReceiver snapshots, RpcParts parts) {
        this.server = server;
        this.guard = guard;
        this.snapshots = snapshots;
        this.parts = parts;
    }

    Routes routes() {
        return new Routes(this::ended)
                .add(Calls.APPEND_ENTRIES, this::appendEntries)
                .add(Calls.REQUEST_VOTE, this::requestVote)
                .add(Calls.INSTALL_SNAPSHOT, this::installSnapshot)
                .add(Calls.START_ELECTION, this::startElection)
                .add(Calls.PROPOSE, request -> parts.commits().serve(server, request))
                .add(ReadIndexResponse.CALL, this::standing)
                .add(Calls.VERSION, member -> completedFuture(parts.versions().report(member)))
                .add(Calls.REPORT, request -> completedFuture(parts.reports().report(request)))
                .add(Calls.HEALTH, request -> completedFuture(parts.monitor().respond(request)))
                .add(Calls.HISTORY, request -> completedFuture(parts.histories().respond(request)))
                .add(Calls.LIST_GROUPS, this::groups)
                .add(Calls.DESCRIBE_GROUP, this::describe)
                .add(Calls.CHANGE_MEMBERS, request -> parts.changes().change(server, request))
                .add(Calls.TRANSFER_LEADERSHIP, server::transferLeadershipAsync);
    }

    private CompletableFuture<AppendEntriesReplyProto> appendEntries(
            AppendEntriesRequestProto request) throws IOException {
        requireAddressee(request.getServerRequest());
        // Ratis has a role before its start is complete, and would log an error for each request.
        if (parts.joining().get()) {
            throw new ServerNotReadyException(server.getId() + " is still starting");
        }
        requireEligible(request.getServerRequest(), request.getLeaderTerm());
        var offered = new ArrayList<TermIndex>();
        if (request.hasPreviousLog()) {
            offered.add(TermIndex.valueOf(request.getPreviousLog()));
        }
        request.getEntriesList().forEach(entry -> offered.add(TermIndex.valueOf(entry)));
        requireContinuation(request.getServerRequest(), request.getLeaderTerm(), offered);
        leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        return guard.appendEntries(request).thenApply(this::recordContact);
    }

    private CompletableFuture<RequestVoteReplyProto> requestVote(RequestVoteRequestProto request)
            throws IOException {
        requireAddressee(request.getServerRequest());
        requireEligible(request.getServerRequest(), request.getCandidateTerm());
        parts.histories().requireRunning();
        return completedFuture(server.requestVote(request));
    }

    private void requireContinuation(RaftRpcRequestProto head, long term, List<TermIndex> entries)
            throws IOException {
        var offer =
                new HistoryGuard.Offer(RaftPeerId.valueOf(head.getRequestorId()), term, entries);
        RaftGroupId group = ProtoUtils.toRaftGroupId(head.getRaftGroupId());
        parts.histories()
                .requireContinuation(
                        parts.peers(), OwnDivision.requireRunning(server, group), offer);
    }

    /**
     * Rejects an unhealthy leader or candidate, which is safe because Raft allows any message to be
     * lost. A request of an earlier term passes, so that its sender learns the current one.
     */
    private void requireEligible(RaftRpcRequestProto request, long term) throws IOException {
        String sender = request.getRequestorId().toStringUtf8();
        if (parts.monitor().excludes(sender)) {
            RaftGroupId group = ProtoUtils.toRaftGroupId(request.getRaftGroupId());
            if (term >= server.getDivision(group).getInfo().getCurrentTerm()) {
                throw new IOException(sender + " is unhealthy and must not lead");
            }
        }
    }

    private AppendEntriesReplyProto recordContact(AppendEntriesReplyProto reply) {
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            parts.history().contact(Duration.ZERO);
        }
        return reply;
    }

    private CompletableFuture<StartLeaderElectionReplyProto> startElection(
            StartLeaderElectionRequestProto request) throws IOException {
        requireAddressee(request.getServerRequest());
        String from = request.getServerRequest().getRequestorId().toStringUtf8();
        parts.history().ended(from, LeaderHistory.Cause.TRANSFER);
        return completedFuture(server.startLeaderElection(request));
    }

    private CompletableFuture<InstallSnapshotReplyProto> installSnapshot(
            InstallSnapshotRequestProto chunk) throws IOException {
        requireAddressee(chunk.getServerRequest());
        requireContinuation(
                chunk.getServerRequest(),
                chunk.getLeaderTerm(),
                List.of(TermIndex.valueOf(chunk.getSnapshotChunk().getTermIndex())));
        return completedFuture(snapshots.receive(chunk));
    }

    /** A leader sees to it that the asker can read as far as the response says. */
    private CompletableFuture<ReadIndexResponse> standing(RaftRpcRequestProto request)
            throws IOException {
        requireAddressee(request);
        RaftGroupId group = ProtoUtils.toRaftGroupId(request.getRaftGroupId());
        var standing = ReadIndexResponse.of(OwnDivision.requireRunning(server, group));
        if (standing.leads()) {
            parts.followers().announceRead(standing.committed());
        }
        return completedFuture(standing);
    }

    /**
     * A server that looks for another group is told this member's, also while that waits to take
     * part. No groups at all would pass for a new member of the asker's cluster.
     */
    private CompletableFuture<GroupListReply> groups(GroupListRequest request) throws IOException {
        RaftGroupId own = PeerProtocol.groupId(parts.config());
        return request.getRaftGroupId().equals(own)
                ? server.getGroupListAsync(request)
                : completedFuture(new GroupListReply(request, List.of(own)));
    }

    private CompletableFuture<GroupInfoReply> describe(GroupInfoRequest request)
            throws IOException {
        OwnDivision.requireRunning(server, request.getRaftGroupId());
        return server.getGroupInfoAsync(request);
    }

    /** A member that has another's old address must not be counted for both. */
    private void requireAddressee(RaftRpcRequestProto request) throws IOException {
        if (!request.getReplyId().equals(server.getId().toByteString())) {
            throw new IOException(
                    "this is member %s, not %s"
                            .formatted(server.getId(), request.getReplyId().toStringUtf8()));
        }
    }

    private void ended() {
        if (leader != null) {
            parts.leaderLoss().connectionEnded(leader);
        }
    }
}

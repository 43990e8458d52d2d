package io.trireme.store.ratis.membership;

import io.trireme.store.core.Command;
import io.trireme.store.core.CommandOutcome;
import io.trireme.store.core.Entry;
import io.trireme.store.core.EntryCodec;
import io.trireme.store.core.EntryReply;
import io.trireme.store.ratis.leader.Committed;
import io.trireme.store.ratis.leader.GroupCommit;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;

import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.GroupInfoRequest;
import org.apache.ratis.protocol.GroupListRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Ratis' administrative calls, in process or to another server. */
public final class GroupAdmin {
    private final RaftServer server;
    private final RaftGroupId group;
    private final MemberChangeGuard changes;
    private final ClientId client = ClientId.randomId();
    private final PeerClient peers;
    private final Duration attempt;

    /**
     * @param attempt for a call to another server
     */
    public GroupAdmin(
            RaftServer server,
            RaftGroupId group,
            MemberChangeGuard changes,
            PeerClient peers,
            Duration attempt) {
        this.server = server;
        this.group = group;
        this.changes = changes;
        this.peers = peers;
        this.attempt = attempt;
    }

    /** For a caller without a Raft server: every call goes over the network. */
    GroupAdmin(RaftGroupId group, PeerClient peers, Duration attempt) {
        this(null, group, null, peers, attempt);
    }

    private boolean isLocal(RaftPeer peer) {
        return server != null && peer.getId().equals(server.getId());
    }

    /** What a server knows of itself and the group. */
    GroupInfoReply info(RaftPeer peer) throws IOException {
        var request = new GroupInfoRequest(client, peer.getId(), group, CallId.getAndIncrement());
        if (isLocal(peer)) {
            return server.getGroupInfo(request);
        }
        return send(peer, Calls.DESCRIBE_GROUP, request);
    }

    /** The groups that a server takes part in. */
    List<RaftGroupId> groups(RaftPeer peer) throws IOException {
        var request = new GroupListRequest(client, peer.getId(), group, CallId.getAndIncrement());
        return send(peer, Calls.LIST_GROUPS, request).getGroupIds();
    }

    /**
     * Commits an enrollment through another server, which should lead, and returns whether it was
     * accepted.
     */
    boolean enroll(RaftPeer leader, Command.Enroll command) throws IOException {
        // Each attempt has its own session, because the command is idempotent.
        var entry = new Entry(UUID.randomUUID(), 1, List.of(command));
        var request =
                GroupCommit.request(
                        client,
                        leader.getId(),
                        group,
                        UnsafeByteOperations.unsafeWrap(EntryCodec.encodeToBuffer(entry)));
        EntryReply reply =
                Committed.of(requireSuccess(send(leader, Calls.PROPOSE, request)))
                        .reply()
                        .orElseThrow();
        if (reply instanceof EntryReply.Applied(var outcomes)
                && outcomes.getFirst() instanceof CommandOutcome.Enrolled(boolean accepted)) {
            return accepted;
        }
        throw new IOException("the enrollment was not applied: " + reply);
    }

    private static RaftClientReply requireSuccess(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException() == null
                    ? new IOException("the leader rejected the request")
                    : reply.getException();
        }
        return reply;
    }

    /**
     * Asks the leader for other members, if they are still those that were looked at ({@link
     * MemberChangeGuard}).
     *
     * @throws IOException with Ratis' reason if it refuses; also if it does not answer in time
     */
    void change(RaftPeer leader, SetConfigurationRequest.Arguments arguments, Duration limit)
            throws IOException {
        var request =
                new SetConfigurationRequest(
                        client, leader.getId(), group, CallId.getAndIncrement(), arguments);
        requireSuccess(
                isLocal(leader)
                        ? inProcess(request, limit)
                        : send(leader, Calls.CHANGE_MEMBERS, request));
    }

    /** Asks the leader to hand its leadership on. */
    void transfer(RaftPeer leader, RaftPeerId successor, Duration limit) throws IOException {
        var request =
                new TransferLeadershipRequest(
                        client,
                        leader.getId(),
                        group,
                        CallId.getAndIncrement(),
                        successor,
                        limit.toMillis());
        requireSuccess(
                isLocal(leader)
                        ? server.transferLeadership(request)
                        : send(leader, Calls.TRANSFER_LEADERSHIP, request));
    }

    private RaftClientReply inProcess(SetConfigurationRequest request, Duration limit)
            throws IOException {
        var timeout = TimeDuration.valueOf(limit.toMillis(), TimeUnit.MILLISECONDS);
        return IOUtils.getFromFuture(
                changes.change(server, request), () -> "the membership change", timeout);
    }

    private <Q, A> A send(RaftPeer peer, Call<Q, A> call, Q request) throws IOException {
        return peers.call(peer.getAddress(), call, request, attempt);
    }
}

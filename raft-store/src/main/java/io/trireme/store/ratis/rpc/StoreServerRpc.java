package io.trireme.store.ratis.rpc;

import io.trireme.store.ratis.files.StartFailure;
import io.trireme.store.ratis.leader.OwnDivision;
import io.trireme.store.ratis.transport.Call;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerServer;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;

/** Listens while Ratis' server runs, and makes the calls for which that waits. */
final class StoreServerRpc implements RaftServerRpc {
    private final RaftServer server;
    private final RpcParts parts;
    private final Duration limit;

    private volatile PeerServer listener;

    StoreServerRpc(RaftServer server, RpcParts parts) {
        this.server = server;
        this.parts = parts;
        this.limit = parts.config().timeouts().electionTimeoutMax();
    }

    @Override
    public RpcType getRpcType() {
        return new StoreRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        InetSocketAddress own = parts.config().peers().get(parts.config().self());
        return new InetSocketAddress(own.getHostString(), own.getPort());
    }

    @Override
    public void start() {
        var guard =
                new AppendGuard(
                        server,
                        limit,
                        () -> parts.metrics().logProgress().stallMillis() > limit.toMillis());
        var snapshots = new SnapshotReceiver(new SnapshotTarget(server, guard, parts.history()));
        try {
            listener =
                    PeerServer.open(
                            getInetSocketAddress(),
                            parts.tls(),
                            PeerProtocol.messageBytesMax(parts.config().limits()),
                            () -> new ServedCalls(server, guard, snapshots, parts).routes());
        } catch (IOException e) {
            throw StartFailure.cannotListen(parts.config(), e);
        }
    }

    /** Addresses are looked up for each call, in the members as they are then. */
    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {}

    /** A connection that failed is closed already. */
    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftRpcRequestProto head = request.getServerRequest();
        parts.histories().requireRunning();
        if (request.getPreVote()) {
            // A longer log would win the election, even if it is of another history.
            var _ =
                    parts.histories()
                            .requireSame(
                                    parts.peers(),
                                    head.getReplyId().toStringUtf8(),
                                    address(head),
                                    limit);
        }
        return call(head, Calls.REQUEST_VOTE, request);
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        return call(request.getServerRequest(), Calls.START_ELECTION, request);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        return call(request.getServerRequest(), Calls.APPEND_ENTRIES, request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        return call(request.getServerRequest(), Calls.INSTALL_SNAPSHOT, request);
    }

    private <Q, A> A call(RaftRpcRequestProto head, Call<Q, A> call, Q request) throws IOException {
        return parts.peers().call(address(head), call, request, limit);
    }

    private String address(RaftRpcRequestProto head) throws IOException {
        RaftServer.Division division =
                server.getDivision(ProtoUtils.toRaftGroupId(head.getRaftGroupId()));
        return OwnDivision.requireAddress(division, RaftPeerId.valueOf(head.getReplyId()));
    }

    @Override
    public void close() {
        if (listener != null) {
            listener.close();
        }
        parts.peers().close();
    }
}

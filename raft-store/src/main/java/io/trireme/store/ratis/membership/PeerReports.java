package io.trireme.store.ratis.membership;

import io.trireme.store.Bytes;
import io.trireme.store.ClusterVersion;
import io.trireme.store.Members.Member;
import io.trireme.store.ratis.config.StoreConfig;
import io.trireme.store.ratis.leader.ReadIndexResponse;
import io.trireme.store.ratis.transport.Calls;
import io.trireme.store.ratis.transport.PeerClient;
import io.trireme.store.ratis.transport.PeerProtocol;
import io.trireme.store.ratis.transport.PeerTls;

import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Carries status reports between the programs that embed the members, without the log and without a
 * quorum. The store does not read the reports. They have connections of their own, because a call
 * that times out closes the idle connections of its pool.
 */
public final class PeerReports implements AutoCloseable {
    private final StoreConfig config;
    private final PeerClient peers;
    private final Supplier<ClusterVersion> cluster;
    private volatile UnaryOperator<Bytes> reporter = _ -> Bytes.EMPTY;

    /** A member's response. */
    public sealed interface Response {}

    /** The report of the member's program. */
    public record Report(Bytes body) implements Response {}

    /**
     * The Raft state of a member that has no report: it is starting or stopping.
     *
     * @param version the cluster's, which the member supports
     */
    public record RaftOnly(ClusterVersion version, long term, boolean leads, long committed)
            implements Response {}

    public PeerReports(StoreConfig config, PeerTls tls, Supplier<ClusterVersion> cluster) {
        this.config = config;
        this.peers = new PeerClient(tls, config);
        this.cluster = cluster;
    }

    /** Sets the function from a request to this member's report. An empty result means none. */
    public void serve(UnaryOperator<Bytes> reporter) {
        this.reporter = reporter;
    }

    /** Responds to a peer. */
    public Bytes report(Bytes request) {
        return reporter.apply(request);
    }

    /**
     * Asks a member.
     *
     * @param limit for each of up to two calls
     */
    public Response ask(Member member, Bytes request, Duration limit) throws IOException {
        Bytes report = peers.call(member.address(), Calls.REPORT, request, limit);
        if (!report.isEmpty()) {
            return new Report(report);
        }
        var raft = peers.call(member.address(), ReadIndexResponse.CALL, head(member), limit);
        return new RaftOnly(cluster.get(), raft.term(), raft.leads(), raft.committed());
    }

    private RaftRpcRequestProto head(Member member) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(config.self()).toByteString())
                .setReplyId(RaftPeerId.valueOf(member.id()).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(PeerProtocol.groupId(config)))
                .build();
    }

    @Override
    public void close() {
        peers.close();
    }
}

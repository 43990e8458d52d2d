package io.trireme.store.etcd;

import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.trireme.store.Members.Member;
import io.trireme.store.etcd.wire.ClusterGrpc;
import io.trireme.store.etcd.wire.ClusterGrpc.ClusterBlockingStub;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.MaintenanceGrpc.MaintenanceBlockingStub;
import io.trireme.store.etcd.wire.MemberAddRequest;
import io.trireme.store.etcd.wire.MemberListRequest;
import io.trireme.store.etcd.wire.MemberPromoteRequest;
import io.trireme.store.etcd.wire.MemberRemoveRequest;
import io.trireme.store.etcd.wire.MemberUpdateRequest;
import io.trireme.store.etcd.wire.MoveLeaderRequest;
import io.trireme.store.etcd.wire.StatusRequest;
import io.trireme.store.etcd.wire.StatusResponse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks a member's door for the members, for changes of them and for another leader, as {@code
 * etcdctl member} and {@code etcdctl move-leader} do.
 */
public final class MembersClient implements AutoCloseable {
    private final InetSocketAddress door;
    private final Duration limit;
    private final ManagedChannel channel;
    private final boolean dryRun;

    private MembersClient(
            InetSocketAddress door, Duration limit, ManagedChannel channel, boolean dryRun) {
        this.dryRun = dryRun;
        this.door = door;
        this.limit = limit;
        this.channel = channel;
    }

    /**
     * Connects with the first call.
     *
     * @param tls the client's certificate and the authority of the doors
     * @param limit for each call but {@link #add}
     * @throws IOException if a PEM file cannot be read
     */
    public static MembersClient open(InetSocketAddress door, EtcdTls tls, Duration limit)
            throws IOException {
        return new MembersClient(door, limit, EtcdClients.connect(door, tls), false);
    }

    /** A view on the same connection whose membership changes are checked but not made. */
    public MembersClient dryRun() {
        return new MembersClient(door, limit, channel, true);
    }

    /**
     * A member and its number, by which etcd's clients name it.
     *
     * @param number as etcdctl prints it, in hexadecimal digits
     */
    public record Listed(Member member, long number) {}

    /**
     * What the asked member knows by itself.
     *
     * @param number its own, as in {@link Listed}
     * @param leader the leader's number; 0 if it knows none
     * @param appliedIndex the last entry of the log that its state holds
     */
    public record Standing(long number, long term, long leader, long appliedIndex) {}

    /** All members, as a quorum of them agrees. */
    public List<Listed> list() throws IOException {
        return listed(
                call(() ->
                        cluster()
                                .memberList(
                                        MemberListRequest.newBuilder()
                                                .setLinearizable(true)
                                                .build())
                                .getMembersList()));
    }

    /**
     * Takes in a member that waits at an address; returns when it has its copy of the data.
     *
     * @param patience how long that may take
     */
    public Listed add(String address, boolean learner, Duration patience) throws IOException {
        return one(
                call(() ->
                        cluster(patience)
                                .memberAdd(
                                        MemberAddRequest.newBuilder()
                                                .addPeerURLs(PeerUrls.of(address))
                                                .setIsLearner(learner)
                                                .build())
                                .getMember()));
    }

    /** Lets a learner vote. */
    public List<Listed> promote(long number) throws IOException {
        return listed(
                call(() ->
                        cluster()
                                .memberPromote(
                                        MemberPromoteRequest.newBuilder().setID(number).build())
                                .getMembersList()));
    }

    /** Says where a member is reached from now on. */
    public List<Listed> update(long number, String address) throws IOException {
        return listed(
                call(() ->
                        cluster()
                                .memberUpdate(
                                        MemberUpdateRequest.newBuilder()
                                                .setID(number)
                                                .addPeerURLs(PeerUrls.of(address))
                                                .build())
                                .getMembersList()));
    }

    /** Takes a member out for good. */
    public List<Listed> remove(long number) throws IOException {
        return listed(
                call(() ->
                        cluster()
                                .memberRemove(
                                        MemberRemoveRequest.newBuilder().setID(number).build())
                                .getMembersList()));
    }

    /** Asks without the others, so also when there is no quorum. */
    public Standing standing() throws IOException {
        return call(() -> {
            StatusResponse status = maintenance().status(StatusRequest.getDefaultInstance());
            return new Standing(
                    status.getHeader().getMemberId(),
                    status.getRaftTerm(),
                    status.getLeader(),
                    status.getRaftAppliedIndex());
        });
    }

    /**
     * Has another member lead, and waits until it does.
     *
     * @throws IOException if the asked member does not lead, or the other does not take over
     */
    public void moveLeader(long number) throws IOException {
        var request = MoveLeaderRequest.newBuilder().setTargetID(number).build();
        call(() -> maintenance().moveLeader(request));
    }

    private ClusterBlockingStub cluster() {
        return cluster(limit);
    }

    private ClusterBlockingStub cluster(Duration patience) {
        return ClusterGrpc.newBlockingStub(
                        dryRun
                                ? ClientInterceptors.intercept(channel, MembershipDryRun.REDIRECT)
                                : channel)
                .withDeadlineAfter(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    private MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> T call(Supplier<T> call) throws IOException {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            throw new MemberCallException(
                    "request to the member at %s:%d failed: %s"
                            .formatted(
                                    door.getHostString(), door.getPort(), EtcdClients.sentence(e)),
                    e);
        }
    }

    private static List<Listed> listed(List<io.trireme.store.etcd.wire.Member> members) {
        return members.stream().map(MembersClient::one).toList();
    }

    private static Listed one(io.trireme.store.etcd.wire.Member member) {
        return new Listed(
                new Member(
                        member.getName(),
                        PeerUrls.address(member.getPeerURLsList()),
                        member.getClientURLsList().stream().findFirst(),
                        member.getIsLearner()),
                member.getID());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}

package io.trireme.store.etcd;

import io.grpc.stub.StreamObserver;
import io.trireme.store.Bytes;
import io.trireme.store.LeaseId;
import io.trireme.store.RangeOutcome;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.etcd.wire.CampaignRequest;
import io.trireme.store.etcd.wire.CampaignResponse;
import io.trireme.store.etcd.wire.ElectionGrpc;
import io.trireme.store.etcd.wire.LeaderKey;
import io.trireme.store.etcd.wire.LeaderRequest;
import io.trireme.store.etcd.wire.LeaderResponse;
import io.trireme.store.etcd.wire.ProclaimRequest;
import io.trireme.store.etcd.wire.ProclaimResponse;
import io.trireme.store.etcd.wire.ResignRequest;
import io.trireme.store.etcd.wire.ResignResponse;

import java.util.Optional;

/** Elections by name, of leaders who may say something of themselves. */
final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final EtcdMutexes contests;
    private final Headers headers;
    private final RequestChecks checks;

    ElectionService(EtcdMutexes contests, Headers headers, RequestChecks checks) {
        this.contests = contests;
        this.headers = headers;
        this.checks = checks;
    }

    /** As in etcd, the header is of the proposal, which may be long ago when it wins. */
    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.requireSize(request);
                    Bytes proposal = KeyValues.bytes(request.getValue());
                    MutexWaiter.Won won =
                            contests.contend(
                                    EtcdMutex.of(EtcdMutex.Kind.ELECTION, request.getName()),
                                    new LeaseId(request.getLease()),
                                    Optional.of(proposal));
                    return CampaignResponse.newBuilder()
                            .setHeader(headers.at(won.entered()))
                            .setLeader(
                                    LeaderKey.newBuilder()
                                            .setName(request.getName())
                                            .setKey(KeyValues.wire(won.key().key()))
                                            .setRev(won.key().created())
                                            .setLease(won.lease().value()))
                            .build();
                });
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.requireSize(request);
                    ContestKey leader = leader(request.hasLeader(), request.getLeader());
                    Bytes value = KeyValues.bytes(request.getValue());
                    TransactionOutcome outcome =
                            contests.proclaim(contests.access().caller(), leader, value);
                    return ProclaimResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }

    /** As in etcd, who does not lead any more resigns in vain, without an error. */
    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.requireSize(request);
                    ContestKey leader = leader(request.hasLeader(), request.getLeader());
                    TransactionOutcome outcome = contests.access().commit(leader.leave());
                    return ResignResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }

    private static ContestKey leader(boolean given, LeaderKey leader) {
        if (!given) {
            throw MutexErrors.leaderMissing();
        }
        RequestChecks.requireKey(leader.getKey());
        return new ContestKey(KeyValues.bytes(leader.getKey()), leader.getRev());
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    EtcdMutex election = EtcdMutex.of(EtcdMutex.Kind.ELECTION, request.getName());
                    RangeOutcome.Found found =
                            Ranges.found(contests.access().range(election.holder()));
                    if (found.entries().isEmpty()) {
                        throw MutexErrors.noLeader();
                    }
                    return LeaderStream.response(headers, found);
                });
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        try {
            EtcdMutex election = EtcdMutex.of(EtcdMutex.Kind.ELECTION, request.getName());
            LeaderStream.serve(contests, headers, election, observer);
        } catch (RuntimeException e) {
            observer.onError(Calls.error(e));
        }
    }
}

package io.trireme.store.etcd;

import io.grpc.stub.StreamObserver;
import io.trireme.store.KeyRange;
import io.trireme.store.LeaseId;
import io.trireme.store.Operation;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.etcd.wire.LockGrpc;
import io.trireme.store.etcd.wire.LockRequest;
import io.trireme.store.etcd.wire.LockResponse;
import io.trireme.store.etcd.wire.UnlockRequest;
import io.trireme.store.etcd.wire.UnlockResponse;

import java.util.Optional;

/** Locks by name. */
final class LockService extends LockGrpc.LockImplBase {
    private final EtcdMutexes contests;
    private final Headers headers;
    private final RequestChecks checks;

    LockService(EtcdMutexes contests, Headers headers, RequestChecks checks) {
        this.contests = contests;
        this.headers = headers;
        this.checks = checks;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.requireSize(request);
                    MutexWaiter.Won won =
                            contests.contend(
                                    EtcdMutex.of(EtcdMutex.Kind.LOCK, request.getName()),
                                    new LeaseId(request.getLease()),
                                    Optional.empty());
                    return LockResponse.newBuilder()
                            .setHeader(headers.at(won.held()))
                            .setKey(KeyValues.wire(won.key().key()))
                            .build();
                });
    }

    /** As in etcd, to unlock what nobody holds is no error. */
    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    RequestChecks.requireKey(request.getKey());
                    checks.requireSize(request);
                    var key = KeyRange.single(KeyValues.bytes(request.getKey()));
                    TransactionOutcome outcome =
                            contests.access().commit(Transactions.of(new Operation.Delete(key)));
                    return UnlockResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }
}

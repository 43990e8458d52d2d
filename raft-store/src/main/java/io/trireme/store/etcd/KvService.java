package io.trireme.store.etcd;

import io.grpc.stub.StreamObserver;
import io.trireme.store.CompactionOutcome;
import io.trireme.store.RangeOutcome;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.auth.AccessCheck;
import io.trireme.store.etcd.wire.CompactionRequest;
import io.trireme.store.etcd.wire.CompactionResponse;
import io.trireme.store.etcd.wire.DeleteRangeRequest;
import io.trireme.store.etcd.wire.DeleteRangeResponse;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.PutRequest;
import io.trireme.store.etcd.wire.PutResponse;
import io.trireme.store.etcd.wire.RangeRequest;
import io.trireme.store.etcd.wire.RangeResponse;
import io.trireme.store.etcd.wire.TxnRequest;
import io.trireme.store.etcd.wire.TxnResponse;

/** Reads and changes of keys. */
final class KvService extends KVGrpc.KVImplBase {
    private final Store store;
    private final Access access;
    private final Headers headers;
    private final RequestChecks checks;
    private final LongRunningCalls calls;

    KvService(
            Store store,
            Access access,
            Headers headers,
            RequestChecks checks,
            LongRunningCalls calls) {
        this.store = store;
        this.access = access;
        this.headers = headers;
        this.checks = checks;
        this.calls = calls;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> caller) {
        Calls.answer(caller, () -> range(request));
    }

    private RangeResponse range(RangeRequest request) {
        RequestChecks.range(request);
        RangeOutcome.Found found = Ranges.found(access.range(Ranges.request(request)));
        return Ranges.response(request, found.entries(), found.more(), found.count())
                .setHeader(headers.at(found.present()))
                .build();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.put(request);
                    TransactionOutcome outcome =
                            access.commit(Transactions.of(Transactions.put(request)));
                    var stored = (OperationResult.Stored) outcome.results().getFirst();
                    return TransactionResponses.put(stored)
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }

    @Override
    public void deleteRange(
            DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.deleteRange(request);
                    TransactionOutcome outcome =
                            access.commit(Transactions.of(Transactions.delete(request)));
                    var deleted = (OperationResult.Deleted) outcome.results().getFirst();
                    return TransactionResponses.delete(deleted)
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    checks.transaction(request);
                    TransactionOutcome outcome = access.commit(Transactions.of(request));
                    return TransactionResponses.response(request, outcome)
                            .setHeader(headers.at(outcome.revision()))
                            .build();
                });
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> caller) {
        Calls.answer(
                caller,
                () -> {
                    compact(request);
                    return CompactionResponse.newBuilder().setHeader(headers.afterWrite()).build();
                });
    }

    private void compact(CompactionRequest request) {
        access.requireCurrently(AccessCheck::root);
        if (request.getRevision() < 0) {
            throw EtcdErrors.compacted();
        }
        var floor = new Revision(request.getRevision());
        switch (access.writes().compact(floor)) {
            case CompactionOutcome.Done _ -> {
                if (request.getPhysical()) {
                    awaitDeletion(floor);
                }
            }
            case CompactionOutcome.AlreadyCompacted _ -> throw EtcdErrors.compacted();
            case CompactionOutcome.Future _ -> throw EtcdErrors.futureRevision();
        }
    }

    private void awaitDeletion(Revision floor) {
        try {
            LongWait.run(calls, () -> store.awaitDeletion(floor));
        } catch (StoreException.Unavailable e) {
            // "No leader" would tell the client that the compaction was not applied.
            throw new StoreException.OutcomeUnknown("the compacted rows are not deleted yet", e);
        }
    }
}

package io.trireme.chaostests.etcd;

import com.google.protobuf.Message;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.TxnRequest;
import io.grpc.StatusRuntimeException;
import io.trireme.chaostests.revisions.StoreCall;
import io.trireme.chaostests.revisions.StoreCall.Response;
import io.trireme.chaostests.revisions.StoreCall.Result;

import java.time.Duration;

/** A client that sends each request once, and records it with its result. */
final class RecordingClient {
    /** Less than the server's own, so that a member that stands still holds a client up less. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(4);

    private final String name;
    private final Notes notes;

    RecordingClient(String name, Notes notes) {
        this.name = name;
        this.notes = notes;
    }

    StoreCall call(EtcdConnection connection, Message request) {
        long startNanos = System.nanoTime();
        Result result;
        try {
            result = new Response(send(connection, request));
        } catch (StatusRuntimeException e) {
            notes.failure(Failures.words(e));
            result = Failures.outcome(e);
        }
        var call =
                new StoreCall(
                        name, connection.server(), request, result, startNanos, System.nanoTime());
        notes.call(call);
        return call;
    }

    private static Message send(EtcdConnection connection, Message request) {
        return switch (request) {
            case RangeRequest range -> connection.kv(CALL_LIMIT).range(range);
            case PutRequest put -> connection.kv(CALL_LIMIT).put(put);
            case DeleteRangeRequest delete -> connection.kv(CALL_LIMIT).deleteRange(delete);
            case TxnRequest transaction -> connection.kv(CALL_LIMIT).txn(transaction);
            case CompactionRequest compaction -> connection.kv(CALL_LIMIT).compact(compaction);
            case LeaseGrantRequest grant -> connection.leases(CALL_LIMIT).leaseGrant(grant);
            case LeaseRevokeRequest revoke -> connection.leases(CALL_LIMIT).leaseRevoke(revoke);
            default -> throw new IllegalArgumentException("cannot send " + request);
        };
    }
}

package io.trireme.store.etcd;

import io.trireme.store.Revision;
import io.trireme.store.TransactionOutcome;
import io.trireme.store.TransactionOutcome.OperationResult;
import io.trireme.store.etcd.wire.DeleteRangeResponse;
import io.trireme.store.etcd.wire.PutResponse;
import io.trireme.store.etcd.wire.RequestOp;
import io.trireme.store.etcd.wire.ResponseHeader;
import io.trireme.store.etcd.wire.ResponseOp;
import io.trireme.store.etcd.wire.TxnRequest;
import io.trireme.store.etcd.wire.TxnResponse;

import java.util.List;

/**
 * What a transaction did, in the words of the wire. As in etcd, the header of a part has the
 * revision that the part saw, which is the transaction's own only after its first change, and that
 * of a nested transaction is empty.
 */
final class TransactionResponses {
    private final Revision own;
    private Revision seen;

    private TransactionResponses(TransactionOutcome outcome) {
        own = outcome.revision();
        seen = changes(outcome) ? new Revision(own.value() - 1) : own;
    }

    /** A response without its header. */
    static TxnResponse.Builder response(TxnRequest request, TransactionOutcome outcome) {
        return new TransactionResponses(outcome).whole(request, outcome);
    }

    private static boolean changes(TransactionOutcome outcome) {
        return outcome.results().stream()
                .anyMatch(result ->
                        switch (result) {
                            case OperationResult.Stored _ -> true;
                            case OperationResult.Deleted deleted -> deleted.count() > 0;
                            case OperationResult.Got _ -> false;
                            case OperationResult.Nested(var inner) -> changes(inner);
                        });
    }

    private TxnResponse.Builder whole(TxnRequest request, TransactionOutcome outcome) {
        var response = TxnResponse.newBuilder().setSucceeded(outcome.succeeded());
        List<RequestOp> operations =
                outcome.succeeded() ? request.getSuccessList() : request.getFailureList();
        for (int i = 0; i < operations.size(); i++) {
            response.addResponses(part(operations.get(i), outcome.results().get(i)));
        }
        return response;
    }

    private ResponseOp part(RequestOp operation, OperationResult result) {
        var part = ResponseOp.newBuilder();
        switch (result) {
            case OperationResult.Stored stored -> {
                seen = own;
                part.setResponsePut(put(stored).setHeader(header()));
            }
            case OperationResult.Deleted deleted -> {
                seen = deleted.count() > 0 ? own : seen;
                part.setResponseDeleteRange(delete(deleted).setHeader(header()));
            }
            case OperationResult.Got(var entries, boolean more, long count) ->
                    part.setResponseRange(
                            Ranges.response(operation.getRequestRange(), entries, more, count)
                                    .setHeader(header()));
            case OperationResult.Nested(var inner) ->
                    part.setResponseTxn(
                            whole(operation.getRequestTxn(), inner)
                                    .setHeader(ResponseHeader.getDefaultInstance()));
        }
        return part.build();
    }

    private ResponseHeader.Builder header() {
        return ResponseHeader.newBuilder().setRevision(seen.value());
    }

    static PutResponse.Builder put(OperationResult.Stored stored) {
        var response = PutResponse.newBuilder();
        stored.previous().ifPresent(entry -> response.setPrevKv(KeyValues.wire(entry)));
        return response;
    }

    static DeleteRangeResponse.Builder delete(OperationResult.Deleted deleted) {
        var response = DeleteRangeResponse.newBuilder().setDeleted(deleted.count());
        deleted.previous().forEach(entry -> response.addPrevKvs(KeyValues.wire(entry)));
        return response;
    }
}

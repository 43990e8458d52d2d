package io.trireme.chaostests.revisions;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnResponse;

/**
 * One request of the etcd API, sent once, and its result.
 *
 * @param startNanos before the request was sent; all clients use one clock
 * @param endNanos after the result arrived
 */
public record StoreCall(
        String client,
        String server,
        Message request,
        Result result,
        long startNanos,
        long endNanos) {
    public sealed interface Result {}

    public record Response(Message message) implements Result {
        @Override
        public String toString() {
            return text(message);
        }
    }

    /** The error of a call. The last three state a fact about the store, which is checked. */
    public enum Failure implements Result {
        /** Applied once, at any time after the start, or never. */
        UNKNOWN,
        /** Never applied, because the store had no leader or no capacity. */
        REFUSED,
        COMPACTED,
        FUTURE_REVISION,
        LEASE_NOT_FOUND
    }

    public boolean isAcknowledged() {
        return result instanceof Response;
    }

    public boolean isLinearizable() {
        return !(request instanceof RangeRequest range && range.getSerializable());
    }

    public boolean failedWith(Failure failure) {
        return result.equals(failure);
    }

    boolean mayBeApplied() {
        return isAcknowledged() || failedWith(Failure.UNKNOWN);
    }

    /** Only for an acknowledged call. */
    public Message response() {
        return ((Response) result).message();
    }

    /** The revision in the response's header. */
    public long revision() {
        var header = response().getDescriptorForType().findFieldByName("header");
        return ((ResponseHeader) response().getField(header)).getRevision();
    }

    /** The revision on which the call ran. */
    long revisionBefore() {
        return changedKeys() ? revision() - 1 : revision();
    }

    /**
     * Whether the response says that the call created its revision. A revocation's does not say.
     */
    boolean changedKeys() {
        return switch (response()) {
            case PutResponse _ -> true;
            case DeleteRangeResponse delete -> delete.getDeleted() > 0;
            case TxnResponse transaction ->
                    transaction.getResponsesList().stream()
                            .anyMatch(part ->
                                    part.hasResponsePut()
                                            || part.getResponseDeleteRange().getDeleted() > 0);
            default -> false;
        };
    }

    static String text(Message message) {
        return "%s { %s }"
                .formatted(
                        message.getDescriptorForType().getName(),
                        TextFormat.printer()
                                .emittingSingleLine(true)
                                .printToString(message)
                                .strip());
    }

    @Override
    public String toString() {
        return "%d..%d %s@%s %s -> %s"
                .formatted(startNanos, endNanos, client, server, text(request), result);
    }
}

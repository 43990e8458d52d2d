package io.trireme.store.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.trireme.store.StoreException;
import io.trireme.store.auth.DeniedException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Supplier;

/** Answers calls, and turns what they throw into errors of the wire. */
final class Calls {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    private Calls() {}

    /**
     * A call whose client has given up by now is not begun. gRPC would run it, so that a member
     * that is behind would work through calls that nobody waits for, and their repetitions too.
     */
    static <T> void answer(StreamObserver<T> caller, Supplier<T> call) {
        Context context = Context.current();
        if (context.isCancelled()) {
            caller.onError(Contexts.statusFromCancelled(context).asRuntimeException());
            return;
        }
        T response;
        try {
            response = call.get();
        } catch (RuntimeException e) {
            caller.onError(error(e));
            return;
        }
        caller.onNext(response);
        caller.onCompleted();
    }

    /** What a caller is told of a failure; one that nobody foresaw is logged. */
    static StatusRuntimeException error(Throwable failure) {
        return switch (failure) {
            case StatusRuntimeException refusal -> refusal;
            case StoreException known -> EtcdErrors.of(known);
            case DeniedException denied -> AuthErrors.of(denied.refusal());
            default -> {
                LOG.atError().setCause(failure).log("etcd call failed");
                yield Status.INTERNAL
                        .withDescription("trireme: internal error, see the member's log")
                        .asRuntimeException();
            }
        };
    }
}

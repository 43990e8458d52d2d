package io.trireme.store.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trireme.store.Store;
import io.trireme.store.etcd.wire.KVGrpc;

/**
 * Refuses a call that says it wants a leader while this member knows none. A stream of watches that
 * said so is ended by {@link RequireLeaderMonitor} when the leader is lost later. An unhealthy
 * member acts as one without a leader, and also rejects all KV calls.
 */
final class LeaderRequirement implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> REQUIRED =
            Context.keyWithDefault("trireme-leader-required", false);

    private final Store store;
    private final Runnable onRequired;

    /**
     * @param onRequired runs for each accepted call that wants a leader
     */
    LeaderRequirement(Store store, Runnable onRequired) {
        this.onRequired = onRequired;
        this.store = store;
    }

    /** Whether the call of this thread wants a leader. */
    static boolean ofThisCall() {
        return REQUIRED.get();
    }

    static boolean hasLeader(Store store) {
        return !store.shouldYield() && store.status().leader().isPresent();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        boolean required = "true".equals(headers.get(HAS_LEADER));
        boolean kv = KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
        if (required ? !hasLeader(store) : kv && store.shouldYield()) {
            call.close(EtcdErrors.noLeader().getStatus(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        if (!required) {
            return next.startCall(call, headers);
        }
        onRequired.run();
        return Contexts.interceptCall(
                Context.current().withValue(REQUIRED, true), call, headers, next);
    }
}

package io.trireme.store.etcd;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trireme.store.StoreStatus;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.MaintenanceGrpc;
import io.trireme.store.etcd.wire.RangeRequest;

import java.util.Set;
import java.util.function.Supplier;

/**
 * An interceptor that limits a learner to the calls that etcd's learners serve: serializable reads,
 * status and snapshots. Clients send other calls to another member, because a learner may lag far
 * behind and is not notified of its removal.
 */
final class LearnerFilter implements ServerInterceptor {
    private static final Set<MethodDescriptor<?, ?>> ANSWERED =
            Set.of(
                    KVGrpc.getRangeMethod(),
                    MaintenanceGrpc.getStatusMethod(),
                    MaintenanceGrpc.getSnapshotMethod());

    private final Supplier<StoreStatus> status;

    LearnerFilter(Supplier<StoreStatus> status) {
        this.status = status;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (status.get().role() != StoreStatus.Role.LISTENER) {
            return next.startCall(call, headers);
        }
        if (!ANSWERED.contains(call.getMethodDescriptor())) {
            refuse(call);
            return new ServerCall.Listener<>() {};
        }
        return new SerializableReads<>(call, next.startCall(call, headers));
    }

    private static void refuse(ServerCall<?, ?> call) {
        call.close(EtcdErrors.notForLearners().getStatus(), new Metadata());
    }

    /** Passes on all but reads that need others. */
    private static final class SerializableReads<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean refused;

        SerializableReads(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            super(next);
            this.call = call;
        }

        @Override
        public void onMessage(Q request) {
            if (request instanceof RangeRequest range && !range.getSerializable()) {
                refused = true;
                refuse(call);
            } else {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                super.onHalfClose();
            }
        }
    }
}

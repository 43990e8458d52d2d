package io.trireme.store.etcd;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trireme.store.AnswerSpace;
import io.trireme.store.StoreException;
import io.trireme.store.etcd.wire.KVGrpc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory budget for all range responses, from the read until they are sent or the client
 * disconnects. The last quarter is reserved for small responses. A write's response is charged but
 * never rejected, because the write is already applied.
 */
final class ResponseBudget implements ServerInterceptor {
    private static final long SMALL_BYTES_MAX = 1 << 20;

    /** Taken at once, so that a short answer changes only once what all calls share. */
    private static final long STEP_BYTES = 16 << 10;

    private static final Context.Key<AnswerSpace> OF_CALL =
            Context.keyWithDefault("trireme-answer-space", AnswerSpace.ENDLESS);

    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();

    ResponseBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** For the answer to the call of this thread. */
    static AnswerSpace ofThisCall() {
        return OF_CALL.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        var share = new Share();
        ServerCall.Listener<Q> listener =
                Contexts.interceptCall(
                        Context.current().withValue(OF_CALL, share),
                        new CountedCall<>(call, share),
                        headers,
                        next);
        // gRPC calls one of these when all is sent, or nothing more will be.
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onComplete() {
                share.release();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                share.release();
                super.onCancel();
            }
        };
    }

    private static final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Share share;

        CountedCall(ServerCall<Q, A> call, Share share) {
            super(call);
            this.share = share;
        }

        @Override
        public void sendMessage(A answer) {
            if (answer instanceof MessageLite message) {
                share.reserve(message.getSerializedSize());
            }
            super.sendMessage(answer);
        }
    }

    /** One call's; gRPC runs all steps of a call one after the other. */
    private final class Share implements AnswerSpace {
        private long bytes;
        private long reserved;

        @Override
        public void take(long more) {
            bytes += more;
            if (bytes <= reserved) {
                return;
            }
            reserve(bytes);
            long limit = reserved > SMALL_BYTES_MAX ? bytesMax - bytesMax / 4 : bytesMax;
            if (taken.get() > limit) {
                throw new StoreException.Overloaded(
                        "more than %d MiB of responses are in flight".formatted(limit >> 20));
            }
        }

        /** At least so much, whether there is room or not. */
        void reserve(long wanted) {
            if (wanted > reserved) {
                long more = (wanted / STEP_BYTES + 1) * STEP_BYTES - reserved;
                taken.addAndGet(more);
                reserved += more;
            }
        }

        void release() {
            taken.addAndGet(-reserved);
            reserved = 0;
        }
    }
}

package io.trireme.store.etcd;

import com.google.protobuf.MessageLite;

import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.trireme.common.overload.LoadShedder;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.store.etcd.wire.KVGrpc;
import io.trireme.store.etcd.wire.RangeRequest;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The handoff of a KV call from the event loop to its thread. gRPC would hand over three times: for
 * the headers, the request and the end of the call. Here the event loop collects the request, and
 * one task runs all other interceptors and the service. Their {@code onComplete} and {@code
 * onCancel} may run on the event loop, and must not block. The same holds for the cancellation
 * listeners of every service.
 */
final class KvCallDispatch implements ServerInterceptor, ServerCallExecutorSupplier {
    private final Executor threads;

    private final LoadShedder shedder;

    /**
     * Calls of one method with similar deadlines. Impatient clients thus put no limit on the calls
     * of patient ones.
     *
     * @param timeoutClass changes with each factor of four
     * @param serializable such a read needs no quorum, so it must not wait behind those that do
     */
    private record FlowKey(String method, int timeoutClass, boolean serializable) {
        static FlowKey of(ServerCall<?, ?> call, Object request, Deadline deadline) {
            long millis =
                    deadline == null
                            ? Long.MAX_VALUE
                            : deadline.timeRemaining(TimeUnit.MILLISECONDS);
            return new FlowKey(
                    call.getMethodDescriptor().getFullMethodName(),
                    Long.numberOfLeadingZeros(Math.max(0, millis)) / 2,
                    request instanceof RangeRequest range && range.getSerializable());
        }
    }

    KvCallDispatch(Executor threads, LoadShedder shedder) {
        this.shedder = shedder;
        this.threads = threads;
    }

    /** Sets the server's executors. This must also be the first interceptor that a call meets. */
    void install(ServerBuilder<?> server) {
        server.directExecutor().callExecutor(this);
    }

    private static boolean isKv(ServerCall<?, ?> call) {
        return KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
    }

    @Override
    public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        return isKv(call) ? Runnable::run : threads;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!isKv(call)) {
            return next.startCall(call, headers);
        }
        // Two, so that gRPC detects a client that sends too many, and cancels its call.
        call.request(2);
        return new UnaryCall<>(call, headers, next);
    }

    private final class UnaryCall<Q, A> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, A> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, A> next;

        /** Completes when the task is done with the listener, which is not thread-safe. */
        private final CompletableFuture<ServerCall.Listener<Q>> served = new CompletableFuture<>();

        private Ticket ticket;
        private Q request;

        UnaryCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            this.call = call;
            this.headers = headers;
            this.next = next;
        }

        @Override
        public void onMessage(Q message) {
            request = message;
        }

        @Override
        public void onHalfClose() {
            ticket =
                    shedder.enter(
                            FlowKey.of(call, request, Context.current().getDeadline()),
                            request instanceof MessageLite message
                                    ? message.getSerializedSize()
                                    : 0);
            Runnable task = Context.current().wrap(this::serveOrShed);
            var _ =
                    ticket.admitted()
                            .thenAccept(admitted -> {
                                if (admitted) {
                                    start(task);
                                } else {
                                    shed();
                                }
                            });
        }

        private void start(Runnable task) {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException _) {
                // The ticket stays open, because no waiting call could run in its place.
                call.close(EtcdErrors.stopped().getStatus(), new Metadata());
            }
        }

        private void shed() {
            if (!call.isCancelled()) {
                call.close(EtcdErrors.tooManyRequests().getStatus(), new Metadata());
            }
        }

        private void serveOrShed() {
            ticket.runAndClose(ticket.shedIfAbandoned() ? this::shed : this::serve);
        }

        private void serve() {
            try {
                var listener = next.startCall(new AlreadyRead<>(call), headers);
                try {
                    if (request != null) {
                        listener.onMessage(request);
                    }
                    listener.onHalfClose();
                } finally {
                    served.complete(listener);
                }
            } catch (RuntimeException | Error e) {
                call.close(Calls.error(e).getStatus(), new Metadata());
            }
        }

        @Override
        public void onComplete() {
            onceServed(ServerCall.Listener::onComplete);
        }

        @Override
        public void onCancel() {
            if (ticket != null) {
                ticket.abandon();
            }
            onceServed(ServerCall.Listener::onCancel);
        }

        private void onceServed(Consumer<ServerCall.Listener<Q>> event) {
            var _ = served.thenAccept(event);
        }
    }

    /** A call without further messages. Requesting them would only wake the event loop. */
    private static final class AlreadyRead<Q, A> extends SimpleForwardingServerCall<Q, A> {
        AlreadyRead(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void request(int messages) {}
    }
}

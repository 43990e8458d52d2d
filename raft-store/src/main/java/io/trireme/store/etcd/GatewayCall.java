package io.trireme.store.etcd;

import com.google.protobuf.Message;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A gRPC call whose transport is an HTTP exchange with JSON. A service cannot tell it from any
 * other call.
 *
 * <p>The thread of {@link #run} calls the listener, one event at a time, and may block in it. A
 * reader thread parses a request only when the service has asked for one. A writer thread prints
 * the responses, and the call is ready only while few of them wait. These two rules bound the
 * queues. The listener's last event follows the last byte of the response.
 */
final class GatewayCall<Q, A> extends ServerCall<Q, A> {
    /** The same threshold as gRPC's own transport. */
    private static final long READY_BYTES_MAX = 32 << 10;

    private static final int MESSAGE_OVERHEAD_BYTES = 5;

    private final ServerMethodDefinition<Q, A> method;
    private final HttpExchange exchange;
    private final Context.CancellableContext context;
    private final ServerStreamTracer tracer;
    private final Semaphore requested = new Semaphore(0);
    private final BlockingQueue<Event<Q>> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Output> output = new LinkedBlockingQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();

    private record Event<Q>(Consumer<Listener<Q>> delivery, boolean last) {}

    private sealed interface Output {
        record Response(Message message) implements Output {}

        record End(Status status) implements Output {}
    }

    GatewayCall(
            ServerMethodDefinition<Q, A> method,
            HttpExchange exchange,
            Context.CancellableContext context,
            ServerStreamTracer tracer) {
        this.method = method;
        this.exchange = exchange;
        this.context = context;
        this.tracer = tracer;
    }

    /** Returns when the call is over. */
    void run(Metadata headers, JsonObjects requests) {
        context.addListener(cancelled -> end(cancellation(cancelled)), Runnable::run);
        exchange.onDisconnect(() -> context.cancel(null));
        events.add(new Event<>(Listener::onReady, false));
        Thread.ofVirtual().name("etcd-json-reader").start(() -> read(requests));
        Thread.ofVirtual().name("etcd-json-writer").start(this::write);
        Context previous = context.attach();
        try {
            deliverEvents(start(headers));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            // This also ends the reader and the writer.
            context.detachAndCancel(previous, null);
        }
    }

    private static Status cancellation(Context cancelled) {
        return cancelled.cancellationCause() instanceof TimeoutException
                ? Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded")
                : Status.CANCELLED.withDescription("context canceled");
    }

    private Listener<Q> start(Metadata headers) {
        try {
            return method.getServerCallHandler().startCall(this, headers);
        } catch (RuntimeException e) {
            fail(e);
            return new Listener<>() {};
        }
    }

    private void deliverEvents(Listener<Q> listener) throws InterruptedException {
        Event<Q> event;
        do {
            event = events.take();
            try {
                if (event.last() || !closed.get()) {
                    event.delivery().accept(listener);
                }
            } catch (RuntimeException e) {
                fail(e);
            }
        } while (!event.last());
    }

    private void read(JsonObjects requests) {
        try {
            if (getMethodDescriptor().getType().clientSendsOneMessage()) {
                requested.acquire();
                receive(requests.next().orElse("{}"));
                exchange.body().discard();
            } else {
                readStream(requests);
            }
            events.add(new Event<>(Listener::onHalfClose, false));
        } catch (RuntimeException | Error e) {
            fail(e);
        } catch (InterruptedException _) {
            context.cancel(null);
        }
    }

    private void readStream(JsonObjects requests) throws InterruptedException {
        while (!closed.get()) {
            requested.acquire();
            Optional<String> next = requests.next();
            if (next.isEmpty()) {
                return;
            }
            receive(next.get());
        }
    }

    private void receive(String json) {
        var type = (PrototypeMarshaller<Q>) getMethodDescriptor().getRequestMarshaller();
        Message message = GatewayJson.parse(json, (Message) type.getMessagePrototype());
        tracer.inboundMessage(-1);
        tracer.inboundUncompressedSize(message.getSerializedSize());
        Q request = type.getMessageClass().cast(message);
        events.add(new Event<>(listener -> listener.onMessage(request), false));
    }

    private void write() {
        var response =
                new GatewayResponse(
                        exchange, !getMethodDescriptor().getType().serverSendsOneMessage());
        Status status = Status.CANCELLED;
        try {
            status = writeAll(response);
        } catch (IOException | InterruptedException _) {
            context.cancel(null);
        } finally {
            tracer.streamClosed(status);
            events.add(
                    new Event<>(
                            context.isCancelled() ? Listener::onCancel : Listener::onComplete,
                            true));
        }
    }

    private Status writeAll(GatewayResponse response) throws IOException, InterruptedException {
        while (true) {
            switch (output.take()) {
                case Output.Response(var message) -> {
                    response.message(message);
                    long before = unsentBytes.getAndAdd(-size(message));
                    if (before >= READY_BYTES_MAX && before - size(message) < READY_BYTES_MAX) {
                        events.add(new Event<>(Listener::onReady, false));
                    }
                }
                case Output.End(var status) -> {
                    response.finish(status);
                    return status;
                }
            }
        }
    }

    private static long size(Message message) {
        return (long) message.getSerializedSize() + MESSAGE_OVERHEAD_BYTES;
    }

    /** Ends the call without the service, which learns of it as of a cancellation. */
    private void fail(Throwable failure) {
        end(Calls.error(failure).getStatus());
        context.cancel(null);
    }

    /** The first status wins. */
    private void end(Status status) {
        if (closed.compareAndSet(false, true)) {
            output.add(new Output.End(status));
            exchange.body().discard();
            requested.release();
        }
    }

    @Override
    public void request(int messages) {
        requested.release(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A response) {
        if (!closed.get()) {
            var message = (Message) response;
            tracer.outboundMessage(-1);
            tracer.outboundUncompressedSize(message.getSerializedSize());
            unsentBytes.addAndGet(size(message));
            output.add(new Output.Response(message));
        }
    }

    @Override
    public boolean isReady() {
        return !closed.get() && unsentBytes.get() < READY_BYTES_MAX;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        end(status);
    }

    @Override
    public boolean isCancelled() {
        return context.isCancelled();
    }

    @Override
    public Attributes getAttributes() {
        return exchange.request().connection();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}

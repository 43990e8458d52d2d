package io.trireme.store.etcd;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/** One plain HTTP request and its response, over HTTP/1.1 or HTTP/2. Any thread may respond. */
final class HttpExchange {
    private final Request request;
    private final EventExecutor loop;
    private final Transport transport;
    private final RequestBody body;
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();

    /**
     * @param headers looks up a header by its name in lower case, and returns null if it is absent
     * @param connection the attributes that a gRPC call on this connection would have
     */
    record Request(
            String method,
            String uri,
            Function<AsciiString, CharSequence> headers,
            Attributes connection) {
        Optional<String> header(String name) {
            return Optional.ofNullable(headers.apply(AsciiString.of(name)))
                    .map(CharSequence::toString);
        }
    }

    /** The protocol's side of an exchange. It is called on the event loop. */
    interface Transport {
        void sendHead(HttpResponseStatus status, Map<String, String> headers);

        /** Flushes, and completes when the socket has taken the content. */
        Future<?> sendContent(ByteBuf content, boolean last);

        /** Lets the client send this many more bytes of the body. */
        void consumed(int bytes);
    }

    HttpExchange(Request request, EventExecutor loop, Transport transport) {
        this.request = request;
        this.loop = loop;
        this.transport = transport;
        this.body = new RequestBody(bytes -> onLoop(() -> transport.consumed(bytes)));
    }

    Request request() {
        return request;
    }

    RequestBody body() {
        return body;
    }

    ScheduledExecutorService timer() {
        return loop;
    }

    /** Sends a whole response, and ignores the rest of the request. */
    void respond(HttpEndpoints.Response response) {
        body.discard();
        sendHead(response.status(), response.headers());
        var _ = send(request.method().equals("HEAD") ? new byte[0] : response.body(), true);
    }

    void sendHead(HttpResponseStatus status, Map<String, String> headers) {
        onLoop(() -> transport.sendHead(status, headers));
    }

    /** Completes with true when the socket has taken the content, or false if it never will. */
    CompletableFuture<Boolean> send(byte[] content, boolean last) {
        var sent = new CompletableFuture<Boolean>();
        boolean queued =
                onLoop(() ->
                        transport
                                .sendContent(Unpooled.wrappedBuffer(content), last)
                                .addListener(write -> sent.complete(write.isSuccess())));
        return queued ? sent : CompletableFuture.completedFuture(false);
    }

    /** The action must not block: it may run on the event loop. */
    void onDisconnect(Runnable action) {
        var _ = disconnected.thenRun(action);
    }

    /** Reports that the client has gone before the response was complete. */
    void disconnect() {
        disconnected.complete(null);
        body.discard();
    }

    private boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false; // An event loop closes its connections before it stops.
        }
    }
}

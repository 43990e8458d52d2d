package io.trireme.serving.http;

import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.EventExecutor;
import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.serving.HttpDate;
import io.trireme.serving.SecondText;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/** Turns replies into what Netty writes; used by the requests' virtual threads. */
final class ReplySender {
    /** How many large bodies at once may have {@link ReplyChannel#BULK_IN_FLIGHT_MAX} unsent. */
    private static final int BULK_BODIES_MAX = 16;

    private final Semaphore bulkPermits = new Semaphore(BULK_BODIES_MAX);
    private final FailureReplies failures;
    private final InstantSource clock;
    private final SecondText date = new SecondText(HttpDate::of);
    private final Map<EventExecutor, FanOut> fanOuts = new ConcurrentHashMap<>();

    ReplySender(FailureReplies failures, InstantSource clock) {
        this.failures = failures;
        this.clock = clock;
    }

    /**
     * How the exchange ends on the wire.
     *
     * @param chunked HTTP/1.1: a body of unknown length is sent in chunks
     * @param keepAlive whether the connection serves on afterwards
     */
    record Framing(boolean chunked, boolean keepAlive) {}

    /**
     * Sends a reply whole.
     *
     * @throws IOException the client is gone or too slow, or the body could not be made
     */
    void send(ApiRequest request, ApiReply reply, Framing framing, ReplyChannel channel)
            throws IOException, InterruptedException {
        switch (reply) {
            case ApiReply.Full full -> sendFull(request, full, framing, channel);
            case ApiReply.Streaming streaming -> stream(request, streaming, framing, channel);
            case ApiReply.Messages messages -> talk(request, messages, framing, channel);
            case ApiReply.Upgrade upgrade -> upgrade(request, upgrade, framing, channel);
        }
    }

    /** Takes the connection out of HTTP; it is closed when all is said. */
    private void upgrade(
            ApiRequest request, ApiReply.Upgrade reply, Framing framing, ReplyChannel channel)
            throws IOException, InterruptedException {
        Optional<RawConnection> connection = Optional.empty();
        try {
            connection = RawConnection.begin(reply.headers(), channel);
        } finally {
            // Also if the client was cut off: nobody else closes what is behind the conversation.
            if (connection.isEmpty()) {
                reply.conversation().abandon();
            }
        }
        if (connection.isEmpty()) {
            var status = ApiStatus.badRequest("Upgrade request required");
            send(request, failures.of(status, request), framing, channel);
            return;
        }
        try (var client = connection.get()) {
            reply.conversation().hold(client);
        }
    }

    private void talk(
            ApiRequest request, ApiReply.Messages reply, Framing framing, ReplyChannel channel)
            throws IOException, InterruptedException {
        String protocol = WebSocketUpgrade.protocol(request, reply.cut());
        Optional<WebSocketSink> sink = Optional.empty();
        try {
            if (WebSocketUpgrade.handshake(request, reply, protocol, channel.channel())) {
                sink =
                        Optional.of(
                                WebSocketSink.begin(
                                        channel, fanOut(channel), reply.cut(), protocol));
            }
        } finally {
            if (sink.isEmpty()) {
                reply.writer().abandon();
            }
        }
        if (sink.isEmpty()) {
            var status = ApiStatus.badRequest("the request is not a WebSocket handshake");
            send(request, failures.of(status, request), framing, channel);
            return;
        }
        reply.writer().writeTo(sink.get());
        channel.finishMessages();
    }

    private void sendFull(
            ApiRequest request, ApiReply.Full reply, Framing framing, ReplyChannel channel)
            throws IOException {
        byte[] body = reply.body();
        boolean gzip =
                body.length > ReplyBody.GZIP_ABOVE_BYTES
                        && request.headers().acceptsGzip()
                        && !reply.headers().has("Content-Encoding");
        if (gzip) {
            var compressed = new ByteArrayOutputStream(body.length / 8);
            try (var stream = new ReplyBody.FastGzip(compressed)) {
                stream.write(body);
            }
            body = compressed.toByteArray();
        }
        var head = head(reply, framing, gzip, body.length);
        if (request.method().equals("HEAD")) {
            channel.writeHead(head);
            channel.finish();
        } else if (body.length <= ReplyChannel.SLICE_MAX) {
            channel.finishWith(head, body);
        } else {
            channel.writeHead(head);
            writeLarge(body, channel);
            channel.finish();
        }
    }

    private void writeLarge(byte[] body, ReplyChannel channel) throws IOException {
        if (body.length <= ReplyChannel.IN_FLIGHT_MAX || !bulkPermits.tryAcquire()) {
            channel.writeBody(body);
            return;
        }
        try {
            channel.bulk(true);
            channel.writeBody(body);
            channel.bulk(false);
            // Keep the permit until the client has read what it allowed.
            channel.awaitCapacity();
        } finally {
            bulkPermits.release();
        }
    }

    private void stream(
            ApiRequest request, ApiReply.Streaming reply, Framing framing, ReplyChannel channel)
            throws IOException, InterruptedException {
        if (request.method().equals("HEAD")) {
            // No body follows, so its form is not told either, as in Go.
            var bodiless = new Framing(false, framing.keepAlive());
            channel.writeHead(head(reply, bodiless, false, ReplyBody.LENGTH_UNKNOWN));
            channel.finish();
            return;
        }
        var sent = new boolean[1];
        var body =
                new ReplyBody(
                        channel,
                        fanOut(channel),
                        bulkPermits,
                        (gzip, length) -> {
                            sent[0] = true;
                            channel.writeHead(head(reply, framing, gzip, length));
                        },
                        request.headers().acceptsGzip() && !reply.headers().has("Content-Length"));
        try (body) {
            reply.writer().writeTo(body);
            body.finish();
        } catch (RuntimeException e) {
            if (sent[0]) {
                throw e;
            }
            // Nothing is on the wire yet, so the client can still be told what is wrong.
            send(request, failures.of(e, request), framing, channel);
        }
    }

    private FanOut fanOut(ReplyChannel channel) {
        return fanOuts.computeIfAbsent(channel.channel().eventLoop(), FanOut::new);
    }

    private HttpResponse head(ApiReply reply, Framing framing, boolean gzip, int lengthBytes) {
        var head =
                new DefaultHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()));
        var headers = head.headers();
        reply.headers().forEach(headers::add);
        headers.set(HttpHeaderNames.DATE, date.of(clock.instant()));
        if (gzip) {
            headers.set(HttpHeaderNames.CONTENT_ENCODING, HttpHeaderValues.GZIP);
            headers.add(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT_ENCODING);
        }
        if (lengthBytes != ReplyBody.LENGTH_UNKNOWN) {
            if (reply.status() != 304 && reply.status() != 204) {
                headers.set(HttpHeaderNames.CONTENT_LENGTH, lengthBytes);
            }
        } else if (framing.chunked() && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        if (!framing.keepAlive()) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        return head;
    }
}

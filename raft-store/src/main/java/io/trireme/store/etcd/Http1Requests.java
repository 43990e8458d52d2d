package io.trireme.store.etcd;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;

/**
 * Serves the requests of an HTTP/1.1 connection, one at a time. A pipelined request is not served:
 * the connection closes after the current response, so the client sends it again (RFC 9112 §9.3.2).
 */
final class Http1Requests extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Http1Requests.class);

    /** The socket is not read while more than this waits for the service. */
    private static final int UNREAD_BYTES_MAX = 64 << 10;

    private final HttpEndpoints endpoints;
    private final Attributes connection;

    /** The exchange whose response is not complete, or null. */
    private HttpExchange responding;

    /** The exchange whose request is not complete, or null. */
    private HttpExchange receiving;

    private long unreadBytes;
    private boolean lastResponse;
    private boolean shutdownRequested;

    Http1Requests(HttpEndpoints endpoints, Attributes connection) {
        this.endpoints = endpoints;
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof HttpRequest request) {
                begin(context, request);
            } else if (message instanceof HttpObject part && part.decoderResult().isFailure()) {
                var _ = context.close();
            } else if (message instanceof HttpContent content && receiving != null) {
                receive(context, content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        if (responding != null || lastResponse) {
            lastResponse = true;
            return;
        }
        boolean malformed = request.decoderResult().isFailure();
        boolean http11 = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
        lastResponse = malformed || !http11 || !HttpUtil.isKeepAlive(request);
        responding =
                new HttpExchange(
                        new HttpExchange.Request(
                                request.method().name(),
                                request.uri(),
                                request.headers()::get,
                                connection),
                        context.executor(),
                        new Transport(context, http11));
        if (malformed) {
            responding.respond(HttpEndpoints.Response.error(HttpResponseStatus.BAD_REQUEST));
        } else {
            receiving = responding;
            endpoints.serve(responding);
        }
    }

    private void receive(ChannelHandlerContext context, HttpContent content) {
        boolean last = content instanceof LastHttpContent;
        addUnread(context, content.content().readableBytes());
        receiving.body().add(content.content(), last);
        if (last) {
            receiving = null;
        }
    }

    private void addUnread(ChannelHandlerContext context, int bytes) {
        unreadBytes += bytes;
        context.channel().config().setAutoRead(unreadBytes <= UNREAD_BYTES_MAX);
    }

    /**
     * gRPC closes its connections when the server shuts down, and again if they take too long. The
     * first time, the current response may complete.
     */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (responding == null || shutdownRequested) {
            var _ = context.close(promise);
            return;
        }
        shutdownRequested = true;
        lastResponse = true;
        var _ = context.channel().closeFuture().addListener(_ -> promise.trySuccess());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (responding != null) {
            responding.disconnect();
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.atDebug().setCause(cause).log("HTTP connection failed");
        var _ = context.close();
    }

    private final class Transport implements HttpExchange.Transport {
        private final ChannelHandlerContext context;
        private final boolean chunksAllowed;

        Transport(ChannelHandlerContext context, boolean chunksAllowed) {
            this.context = context;
            this.chunksAllowed = chunksAllowed;
        }

        @Override
        public void sendHead(HttpResponseStatus status, Map<String, String> headers) {
            var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
            headers.forEach(head.headers()::set);
            if (chunksAllowed && !HttpUtil.isContentLengthSet(head)) {
                HttpUtil.setTransferEncodingChunked(head, true);
            }
            HttpUtil.setKeepAlive(head, !lastResponse);
            var _ = context.write(head);
        }

        @Override
        public Future<?> sendContent(ByteBuf content, boolean last) {
            ChannelFuture sent =
                    context.writeAndFlush(
                            last
                                    ? new DefaultLastHttpContent(content)
                                    : new DefaultHttpContent(content));
            return last ? sent.addListener((ChannelFutureListener) _ -> responded()) : sent;
        }

        /** A client that does not read this response cannot have another one queued behind it. */
        private void responded() {
            responding = null;
            if (lastResponse) {
                var _ = context.close();
            }
        }

        @Override
        public void consumed(int bytes) {
            addUnread(context, -bytes);
        }
    }
}

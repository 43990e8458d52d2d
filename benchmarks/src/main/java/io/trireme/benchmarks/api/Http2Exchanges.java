package io.trireme.benchmarks.api;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** HTTP/2 with the flow control windows of Go's client. It has no channel for each stream. */
final class Http2Exchanges extends ChannelInboundHandlerAdapter {
    private static final int STREAM_WINDOW_BYTES = 4 << 20;
    private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

    private final IntObjectHashMap<Exchange> open = new IntObjectHashMap<>();
    private final Http2ConnectionHandler codec =
            new Http2ConnectionHandlerBuilder()
                    .server(false)
                    .initialSettings(
                            Http2Settings.defaultSettings()
                                    .pushEnabled(false)
                                    .initialWindowSize(STREAM_WINDOW_BYTES))
                    .gracefulShutdownTimeoutMillis(0)
                    .frameListener(new Listener())
                    .build();
    private ChannelHandlerContext own;

    private static final class Exchange {
        private final Receiver receiver;
        private int status;

        Exchange(Receiver receiver) {
            this.receiver = receiver;
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.pipeline().addBefore(context.name(), "http2", codec);
        own = context.pipeline().context(codec);
        codec.connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onStreamClosed(Http2Stream stream) {
                                fail(stream.id());
                            }
                        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Http2Exception {
        var connection = codec.connection();
        connection
                .local()
                .flowController()
                .incrementWindowSize(connection.connectionStream(), CONNECTION_WINDOW_BYTES);
        codec.flush(own);
    }

    /** Sends a request and gives its response to the receiver. For the connection's event loop. */
    void send(FullHttpRequest request, Receiver receiver) {
        int stream = codec.connection().local().incrementAndGetNextStreamId();
        open.put(stream, new Exchange(receiver));
        Http2Headers headers =
                new DefaultHttp2Headers(false)
                        .method(request.method().asciiName())
                        .scheme("https")
                        .authority(request.headers().get(HttpHeaderNames.HOST))
                        .path(request.uri());
        request.headers()
                .remove(HttpHeaderNames.HOST)
                .iteratorCharSequence()
                .forEachRemaining(header -> headers.add(header.getKey(), header.getValue()));
        boolean hasBody = request.content().isReadable();
        var _ =
                codec.encoder()
                        .writeHeaders(own, stream, headers, 0, !hasBody, own.newPromise())
                        .addListener(sent -> {
                            if (!sent.isSuccess()) {
                                fail(stream);
                            }
                        });
        if (hasBody) {
            var _ =
                    codec.encoder()
                            .writeData(own, stream, request.content(), 0, true, own.newPromise());
        }
        codec.flush(own);
        receiver.deadline().ifPresent(deadline -> resetAfter(deadline, stream));
    }

    private void resetAfter(Duration deadline, int stream) {
        Runnable reset =
                () -> {
                    if (open.containsKey(stream)) {
                        var _ =
                                codec.resetStream(
                                        own, stream, Http2Error.CANCEL.code(), own.newPromise());
                        codec.flush(own);
                    }
                };
        var _ = own.executor().schedule(reset, deadline.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Not on this stack: the receiver may send again at once. */
    private void fail(int stream) {
        Exchange exchange = open.remove(stream);
        if (exchange != null) {
            own.executor().execute(() -> exchange.receiver.ended(0));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }

    private final class Listener extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int stream,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            open.get(stream).status = AsciiString.of(headers.status()).parseInt();
            Integer seconds = headers.getInt(HttpHeaderNames.RETRY_AFTER);
            if (seconds != null) {
                open.get(stream).receiver.retryAfter(seconds);
            }
            endIf(last, stream);
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext context,
                int stream,
                ByteBuf data,
                int padding,
                boolean last) {
            int consumed = data.readableBytes() + padding;
            open.get(stream).receiver.part(data);
            endIf(last, stream);
            return consumed;
        }

        private void endIf(boolean last, int stream) {
            if (last) {
                Exchange exchange = open.remove(stream);
                exchange.receiver.ended(exchange.status);
            }
        }
    }
}

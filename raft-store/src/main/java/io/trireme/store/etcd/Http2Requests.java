package io.trireme.store.etcd;

import io.grpc.Attributes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.Future;

import java.nio.channels.ClosedChannelException;
import java.util.Map;

/**
 * Serves the HTTP/2 streams that are not gRPC calls: those of the JSON gateway, and those with
 * another method than POST.
 */
final class Http2Requests extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler handler;
    private final HttpEndpoints endpoints;
    private final Attributes attributes;
    private final Http2Connection.PropertyKey exchangeKey;

    Http2Requests(Http2ConnectionHandler handler, HttpEndpoints endpoints, Attributes attributes) {
        super(handler.decoder().frameListener());
        this.handler = handler;
        this.endpoints = endpoints;
        this.attributes = attributes;
        this.exchangeKey = handler.connection().newKey();
        handler.connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onStreamClosed(Http2Stream stream) {
                                HttpExchange exchange = stream.getProperty(exchangeKey);
                                if (exchange != null) {
                                    exchange.disconnect();
                                }
                            }
                        });
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = handler.connection().stream(id);
        HttpExchange exchange = stream.getProperty(exchangeKey);
        if (exchange == null && isGrpc(headers)) {
            super.onHeadersRead(
                    context, id, headers, dependency, weight, exclusive, padding, endOfStream);
            return;
        }
        if (exchange == null) {
            var request =
                    new HttpExchange.Request(
                            headers.method().toString(),
                            headers.path().toString(),
                            headers::get,
                            attributes);
            exchange =
                    new HttpExchange(request, context.executor(), new Transport(context, stream));
            stream.setProperty(exchangeKey, exchange);
            endpoints.serve(exchange);
        }
        exchange.body().add(Unpooled.EMPTY_BUFFER, endOfStream);
    }

    private static boolean isGrpc(Http2Headers headers) {
        return headers.method() == null
                || headers.path() == null
                || (HttpMethod.POST.asciiName().contentEquals(headers.method())
                        && !GatewayRoutes.owns(headers.path().toString()));
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        HttpExchange exchange = handler.connection().stream(id).getProperty(exchangeKey);
        if (exchange == null) {
            return super.onDataRead(context, id, data, padding, endOfStream);
        }
        exchange.body().add(data, endOfStream);
        return padding;
    }

    private final class Transport implements HttpExchange.Transport {
        private final ChannelHandlerContext context;
        private final Http2Stream stream;

        Transport(ChannelHandlerContext context, Http2Stream stream) {
            this.context = context;
            this.stream = stream;
        }

        @Override
        public void sendHead(HttpResponseStatus status, Map<String, String> headers) {
            if (stream.state().localSideOpen()) {
                Http2Headers head = new DefaultHttp2Headers().status(status.codeAsText());
                headers.forEach(head::set);
                var _ =
                        handler.encoder()
                                .writeHeaders(
                                        context, stream.id(), head, 0, false, context.newPromise());
            }
        }

        @Override
        public Future<?> sendContent(ByteBuf content, boolean last) {
            if (!stream.state().localSideOpen()) {
                content.release();
                return context.newFailedFuture(new ClosedChannelException());
            }
            Future<?> sent =
                    handler.encoder()
                            .writeData(
                                    context, stream.id(), content, 0, last, context.newPromise());
            handler.flush(context);
            return sent;
        }

        @Override
        public void consumed(int bytes) {
            try {
                if (handler.decoder().flowController().consumeBytes(stream, bytes)) {
                    handler.flush(context);
                }
            } catch (Http2Exception e) {
                handler.onError(context, false, e);
            }
        }
    }
}

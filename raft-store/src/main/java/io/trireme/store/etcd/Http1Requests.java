package io.trireme.store.etcd;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;

/** Serves one HTTP/1.1 request, and closes its connection. */
final class Http1Requests extends SimpleChannelInboundHandler<HttpObject> {
    private final HttpEndpoints endpoints;
    private boolean served;

    Http1Requests(HttpEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (served || !(message instanceof HttpRequest request)) {
            return;
        }
        served = true;
        if (request.decoderResult().isFailure()) {
            send(context, HttpEndpoints.Response.error(HttpResponseStatus.BAD_REQUEST));
        } else {
            endpoints.serve(
                    request.method().name(), request.uri(), response -> send(context, response));
        }
    }

    private static void send(ChannelHandlerContext context, HttpEndpoints.Response response) {
        var message =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        response.status(),
                        Unpooled.wrappedBuffer(response.body()));
        response.headers().forEach(message.headers()::set);
        message.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        var _ = context.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE);
    }
}

package io.trireme.benchmarks.api;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;

import java.util.ArrayDeque;
import java.util.Queue;

/** HTTP/1.1, where responses come in the order of their requests. */
final class Http1Exchanges extends SimpleChannelInboundHandler<HttpObject> implements Exchanges {
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final int HEADER_BYTES_MAX = 8_192;

    private final Queue<Receiver> receivers = new ArrayDeque<>();
    private ChannelHandlerContext own;
    private int status;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
        var codec = new HttpClientCodec(HEADER_BYTES_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX);
        context.pipeline().addBefore(context.name(), "http", codec);
    }

    @Override
    public void send(FullHttpRequest request, Receiver receiver) {
        receivers.add(receiver);
        var _ = own.writeAndFlush(request).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message instanceof HttpResponse response) {
            status = response.status().code();
        }
        if (message instanceof HttpContent content) {
            receivers.element().part(content.content());
            if (content instanceof LastHttpContent) {
                receivers.remove().ended(status);
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        while (!receivers.isEmpty()) {
            receivers.remove().ended(0);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        var _ = context.close();
    }
}

package io.trireme.serving.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;

import java.util.List;

/**
 * Reads the requests of an HTTP/1.1 connection one at a time. What a client sends before it has its
 * answer (RFC 9112 §9.3.2) stays bytes until its turn, so it takes no more memory than its length,
 * and no number of requests is too many. When {@link #AHEAD_BYTES_MAX} are there, we stop reading
 * from the client.
 */
final class RequestDecoder extends HttpRequestDecoder {
    private static final int AHEAD_BYTES_MAX = 64 * 1024;

    private final ExchangeHandler exchanges;
    private ChannelHandlerContext context;

    RequestDecoder(HttpDecoderConfig config, ExchangeHandler exchanges) {
        super(config);
        this.exchanges = exchanges;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /** Also sees an incomplete head, which never reaches the handler and needs a deadline too. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
        super.channelRead(ctx, bytes);
        exchanges.awaitRest(ctx.pipeline().context(exchanges));
        if (exchanges.isBusy() && actualReadableBytes() > AHEAD_BYTES_MAX) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf bytes, List<Object> parts)
            throws Exception {
        if (!exchanges.isBusy()) {
            super.decode(ctx, bytes, parts);
        }
    }

    /**
     * A decoder asks for more when it could make nothing of what came; this one may not want to.
     */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (exchanges.isBusy()) {
            discardSomeReadBytes();
            ctx.fireChannelReadComplete();
        } else {
            super.channelReadComplete(ctx);
        }
    }

    /** Whether the client has sent more than the request that is being answered. */
    boolean clientIsAhead() {
        return actualReadableBytes() > 0;
    }

    /** The last request is answered: it is the next one's turn. */
    void goOn() {
        context.channel().config().setAutoRead(true);
        if (clientIsAhead()) {
            try {
                channelRead(context, Unpooled.EMPTY_BUFFER);
            } catch (Exception e) {
                context.fireExceptionCaught(e);
            }
        }
    }
}

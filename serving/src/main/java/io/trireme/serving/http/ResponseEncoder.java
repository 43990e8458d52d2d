package io.trireme.serving.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseEncoder;

import java.util.List;

/**
 * Encodes a small HTTP/1.1 response or chunk as one buffer. TLS would join the pieces anyway, but
 * only after each has passed through the pipeline with a promise of its own.
 */
final class ResponseEncoder extends HttpResponseEncoder {
    /** The most that one TLS record holds. */
    static final int JOINED_BYTES_MAX = 16 << 10;

    @Override
    protected void encode(ChannelHandlerContext ctx, Object message, List<Object> pieces)
            throws Exception {
        super.encode(ctx, message, pieces);
        int size = 0;
        for (Object piece : pieces) {
            size += ((ByteBuf) piece).readableBytes();
        }
        if (pieces.size() < 2 || size > JOINED_BYTES_MAX) {
            return;
        }
        ByteBuf joined = ctx.alloc().ioBuffer(size);
        for (Object piece : pieces) {
            var bytes = (ByteBuf) piece;
            joined.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
            bytes.release();
        }
        pieces.clear();
        pieces.add(joined);
    }
}

package io.trireme.node.kubelet.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.spdy.DefaultSpdyDataFrame;
import io.netty.handler.codec.spdy.DefaultSpdySynStreamFrame;
import io.netty.handler.codec.spdy.SpdyDataFrame;
import io.netty.handler.codec.spdy.SpdyFrame;
import io.netty.handler.codec.spdy.SpdyFrameCodec;
import io.netty.handler.codec.spdy.SpdyRstStreamFrame;
import io.netty.handler.codec.spdy.SpdySynReplyFrame;
import io.netty.handler.codec.spdy.SpdyVersion;
import io.netty.util.ReferenceCountUtil;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.HashSet;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The client side of SPDY/3.1 as Kubernetes uses it: no flow control, and streams named by a
 * header. Netty's codec does the framing. One thread reads and one writes, each with its own codec.
 */
final class SpdyClient {
    /**
     * Bytes of one stream.
     *
     * @param last whether the stream ends with them
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Data(int streamId, byte[] bytes, boolean last) {}

    private final RuntimeConnection connection;
    private final EmbeddedChannel decoder = codec();
    private final EmbeddedChannel encoder = codec();
    private final byte[] buffer = new byte[Tunnel.BUFFER_BYTES];

    SpdyClient(RuntimeConnection connection) {
        this.connection = connection;
    }

    private static EmbeddedChannel codec() {
        var channel = new EmbeddedChannel();
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        channel.pipeline().addLast(new SpdyFrameCodec(SpdyVersion.SPDY_3_1));
        return channel;
    }

    /**
     * Creates streams, and waits until the server has accepted all: it drops data that comes
     * earlier.
     *
     * @param types the value of the {@code streamType} header by stream id, which must be odd
     */
    void createStreams(SortedMap<Integer, String> types) throws IOException {
        types.forEach((id, type) -> {
            var open = new DefaultSpdySynStreamFrame(id, 0, (byte) 0);
            open.headers().set("streamtype", type);
            send(open);
        });
        var pending = new HashSet<>(types.keySet());
        while (!pending.isEmpty()) {
            var frame = nextFrame().orElseThrow(() -> new EOFException("it closed the connection"));
            ReferenceCountUtil.release(frame);
            if (frame instanceof SpdySynReplyFrame reply) {
                pending.remove(reply.streamId());
            } else if (frame instanceof SpdyRstStreamFrame reset) {
                throw new ProtocolException(
                        "it rejected the " + types.get(reset.streamId()) + " stream");
            }
        }
    }

    /** Blocks while the server does not read. */
    void write(int streamId, byte[] bytes, int offset, int length) {
        send(new DefaultSpdyDataFrame(streamId, Unpooled.wrappedBuffer(bytes, offset, length)));
    }

    /** Closes this side of a stream. */
    void finish(int streamId) {
        send(new DefaultSpdyDataFrame(streamId, Unpooled.EMPTY_BUFFER).setLast(true));
    }

    private void send(SpdyFrame frame) {
        encoder.writeOutbound(frame);
        for (ByteBuf encoded; (encoded = encoder.readOutbound()) != null; ) {
            connection.write(ByteBufUtil.getBytes(encoded), encoded.readableBytes());
            encoded.release();
        }
    }

    /** The next data; empty when the connection has ended. A reset ends its stream. */
    Optional<Data> read() throws IOException {
        for (var frame = nextFrame(); frame.isPresent(); frame = nextFrame()) {
            if (frame.get() instanceof SpdyDataFrame data) {
                byte[] bytes = ByteBufUtil.getBytes(data.content());
                data.release();
                return Optional.of(new Data(data.streamId(), bytes, data.isLast()));
            }
            if (frame.get() instanceof SpdyRstStreamFrame reset) {
                return Optional.of(new Data(reset.streamId(), new byte[0], true));
            }
        }
        return Optional.empty();
    }

    private Optional<SpdyFrame> nextFrame() throws IOException {
        while (decoder.inboundMessages().isEmpty()) {
            int length = connection.read(buffer);
            if (length < 0) {
                return Optional.empty();
            }
            try {
                decoder.pipeline().fireChannelRead(Unpooled.copiedBuffer(buffer, 0, length));
                decoder.checkException();
            } catch (Exception e) { // Netty throws the checked SpdyProtocolException undeclared.
                throw new IOException("malformed SPDY frame", e);
            }
        }
        return Optional.of(decoder.readInbound());
    }

    /** Frees the decompressor. For the reading thread. */
    void endReading() {
        decoder.finishAndReleaseAll();
    }

    /** Frees the compressor. For the writing thread. */
    void endWriting() {
        encoder.finishAndReleaseAll();
    }
}

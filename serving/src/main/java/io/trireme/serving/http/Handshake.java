package io.trireme.serving.http;

import com.codahale.metrics.Counter;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import javax.net.ssl.SSLException;

/** The beginning of a connection: TLS, and then HTTP/2 or HTTP/1.1 as was agreed in it. */
final class Handshake extends ApplicationProtocolNegotiationHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Handshake.class);

    private static final int STREAM_WINDOW_BYTES = 256 * 1024;
    private static final int READ_CHUNK_BYTES = 64 * 1024;

    /**
     * Of streams, by either side. Clients cancel watches often, and what was on its way to a stream
     * that we have reset is answered by a reset each; more than this is an attack (rapid reset).
     */
    private static final int RESETS_MAX = 1000;

    private static final int RESET_WINDOW_SECONDS = 30;

    /** Its value never repeats, and would push those that do out of the HPACK table. */
    private static final AsciiString AUDIT_ID = AsciiString.cached("audit-id");

    private final HttpServerParts parts;
    private final Counter failures;

    /** Closing the channel after one failure reports another. The event loop only. */
    private boolean failed;

    private Handshake(HttpServerParts parts, Counter failures) {
        super(ApplicationProtocolNames.HTTP_1_1);
        this.parts = parts;
        this.failures = failures;
    }

    /** To be called on the connection's event loop. */
    static void begin(Channel channel, SslContext tls, HttpServerParts parts, Counter failures) {
        var encryption = tls.newHandler(channel.alloc());
        // Its own limit would count time in which it was us who stood still.
        encryption.setHandshakeTimeoutMillis(0);
        var handshake = new Handshake(parts, failures);
        channel.pipeline().addLast(new LingeringClose(), encryption, handshake);
        var lengthMax = parts.limits().handshakeMax();
        var limit =
                LoopDeadline.start(
                        channel.eventLoop(),
                        lengthMax,
                        () -> handshake.fail(channel, "it took longer than " + lengthMax));
        encryption.handshakeFuture().addListener(_ -> limit.cancel());
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
        var signs = DeadPeerDetection.demand(ctx.channel(), parts.limits().keepAlive());
        var connection = new Connection(Peer.of(ctx.channel()), signs, parts.limits().idleMax());
        if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
            serveHttp2(ctx, connection);
        } else {
            serveHttp1(ctx, connection);
        }
        ctx.pipeline().addLast(connection);
        if (parts.exchanges().draining()) {
            var _ = ctx.channel().close();
        }
    }

    @Override
    protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx.channel(), cause.toString());
    }

    private void fail(Channel channel, String reason) {
        if (failed) {
            return;
        }
        failed = true;
        failures.inc();
        LOG.atDebug()
                .addKeyValue("peer", channel.remoteAddress())
                .addKeyValue("reason", reason)
                .log("TLS handshake failed");
        var _ = channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException) {
            handshakeFailure(ctx, cause.getCause());
        } else {
            var _ = ctx.close();
        }
    }

    private void serveHttp1(ChannelHandlerContext ctx, Connection connection) {
        int headerBytesMax = parts.limits().headerBytesMax();
        var decoding =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(headerBytesMax)
                        .setMaxHeaderSize(headerBytesMax)
                        .setMaxChunkSize(READ_CHUNK_BYTES);
        var exchanges = new ExchangeHandler(parts, true, connection);
        ctx.pipeline()
                .addLast(new RequestDecoder(decoding, exchanges))
                .addLast(new ResponseEncoder())
                .addLast(exchanges);
    }

    private void serveHttp2(ChannelHandlerContext ctx, Connection connection) {
        var settings =
                Http2Settings.defaultSettings()
                        .maxConcurrentStreams(parts.limits().streamsMax())
                        .maxHeaderListSize(parts.limits().headerBytesMax())
                        .initialWindowSize(STREAM_WINDOW_BYTES);
        var frames =
                Http2FrameCodecBuilder.forServer()
                        .initialSettings(settings)
                        .headerSensitivityDetector((name, _) -> AUDIT_ID.contentEquals(name))
                        .gracefulShutdownTimeoutMillis(parts.limits().drainMax().toMillis())
                        .decoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESET_WINDOW_SECONDS)
                        .encoderEnforceMaxRstFramesPerWindow(RESETS_MAX, RESET_WINDOW_SECONDS)
                        .build();
        var messages = new Http2StreamFrameToHttpObjectCodec(true);
        var streams =
                new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(messages)
                                .addLast(new ExchangeHandler(parts, false, connection));
                    }
                };
        ctx.pipeline().addLast(frames).addLast(new Http2MultiplexHandler(streams));
    }
}

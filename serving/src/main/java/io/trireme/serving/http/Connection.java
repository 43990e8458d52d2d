package io.trireme.serving.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.time.Duration;

/**
 * One TLS connection: who is at its other end and how many requests it has. Last handler of the
 * connection's pipeline. Used by its event loop alone, the streams' handlers included.
 *
 * <p>It is closed when it has had no request for a time, whatever bytes came: PINGs, or a head of
 * HTTP/2 that never gets whole. No request is lost by that. What has come is read first ({@link
 * LoopDeadline}); one of HTTP/1.1 counts from its first byte; and over HTTP/2 the GOAWAY names the
 * last stream that was taken, so its client sends a later one again (RFC 9113 §6.8).
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private final Peer peer;
    private final DeadPeerDetection lifeSigns;
    private final Duration idleMax;
    private ChannelHandlerContext context;
    private int requests;

    /** Keeps running during requests, so that they need not set and cancel a timer each. */
    private LoopDeadline idleDeadline;

    private boolean flushPending;

    Connection(Peer peer, DeadPeerDetection lifeSigns, Duration idleMax) {
        this.peer = peer;
        this.lifeSigns = lifeSigns;
        this.idleMax = idleMax;
    }

    Peer peer() {
        return peer;
    }

    DeadPeerDetection lifeSigns() {
        return lifeSigns;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        idleBegins();
    }

    void requestBegins() {
        requests++;
    }

    void requestEnded() {
        requests--;
        idleBegins();
    }

    boolean idle() {
        return requests == 0;
    }

    /**
     * Flushes after the loop's queued tasks, so that their responses share a TLS record and a
     * system call.
     */
    void flushSoon() {
        if (!flushPending) {
            flushPending = true;
            context.executor().execute(this::flush);
        }
    }

    private void flush() {
        flushPending = false;
        context.flush();
    }

    private void idleBegins() {
        if (!idle() || !context.channel().isActive()) {
            return;
        }
        if (idleDeadline == null) {
            idleDeadline = LoopDeadline.start(context.executor(), idleMax, this::closeIfIdle);
        } else {
            idleDeadline.renew();
        }
    }

    private void closeIfIdle() {
        idleDeadline = null;
        if (idle()) {
            var _ = context.channel().close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (idleDeadline != null) {
            idleDeadline.cancel();
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }
}

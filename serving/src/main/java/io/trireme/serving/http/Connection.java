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

    /** Runs while the connection is open and has no request. */
    private LoopDeadline idleDeadline;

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
        idleEnded();
    }

    void requestEnded() {
        requests--;
        idleBegins();
    }

    boolean idle() {
        return requests == 0;
    }

    private void idleBegins() {
        if (idle() && context.channel().isActive()) {
            idleDeadline = LoopDeadline.start(context.executor(), idleMax, this::close);
        }
    }

    private void idleEnded() {
        if (idleDeadline != null) {
            idleDeadline.cancel();
            idleDeadline = null;
        }
    }

    private void close() {
        var _ = context.channel().close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        idleEnded();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        var _ = ctx.close();
    }
}

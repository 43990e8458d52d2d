package io.trireme.serving.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.ReferenceCountUtil;
import io.trireme.api.status.ApiStatus;
import io.trireme.apiserver.ApiReply;
import io.trireme.apiserver.ApiRequest;
import io.trireme.common.overload.LoadShedder.Ticket;
import io.trireme.serving.http.RequestHandler.Place;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The requests of one HTTP/1.1 connection, one after the other, or the only one of an HTTP/2
 * stream. The event loop gathers a request and starts its virtual thread; what the client of an
 * HTTP/1.1 connection sends meanwhile waits in the {@link RequestDecoder}.
 */
final class ExchangeHandler extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ExchangeHandler.class);

    /** A body larger than this many times the limit is not even read to its end. */
    private static final int DISCARD_FACTOR = 4;

    /**
     * How long a client may take no byte of what another server sends it: a terminal that was
     * stopped goes on. It is the kubelet's own limit for streams that are idle.
     */
    private static final Duration STREAM_STALL_MAX = Duration.ofHours(4);

    private final HttpServerParts server;
    private final boolean http1;
    private final Connection connection;

    // Used by the event loop alone.
    private RequestAssembly assembly;
    private ReplyChannel running;
    private ArrivingBytes arriving;
    private boolean closing;
    private boolean counted;
    private boolean streams;
    private LoopDeadline readDeadline;

    ExchangeHandler(HttpServerParts server, boolean http1, Connection connection) {
        this.server = server;
        this.http1 = http1;
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (!(message instanceof HttpObject part)) {
            ReferenceCountUtil.release(message);
        } else if (arriving != null) {
            passAndRelease(part);
        } else if (closing) {
            ReferenceCountUtil.release(part);
        } else {
            take(ctx, part);
            // For HTTP/1.1 the decoder does this, after all parts of a read.
            if (!http1 && assembly != null) {
                awaitRest(ctx);
            }
        }
    }

    /**
     * Limits the time for the rest of an incomplete request, so that slow clients cannot hold the
     * server's connections. A request that arrived whole is running by now, and needs no timer.
     */
    void awaitRest(ChannelHandlerContext ctx) {
        if (readDeadline == null && running == null && !closing) {
            requestBegins();
            readDeadline =
                    LoopDeadline.start(
                            ctx.executor(), server.limits().readMax(), () -> tooSlow(ctx));
        }
    }

    private void requestIsThere() {
        if (readDeadline != null) {
            readDeadline.cancel();
            readDeadline = null;
        }
    }

    private void tooSlow(ChannelHandlerContext ctx) {
        LOG.atDebug()
                .addKeyValue("peer", connection.peer().address())
                .log("timed out reading the request");
        refuse(ctx, HttpResponseStatus.REQUEST_TIMEOUT);
    }

    /** Whether a request is answered whose bytes have all come; what follows is another one. */
    boolean isBusy() {
        return running != null && arriving == null && !closing;
    }

    private void take(ChannelHandlerContext ctx, HttpObject part) {
        try {
            if (part.decoderResult().isFailure()) {
                refuse(ctx, PlainReplies.statusOf(part.decoderResult().cause()));
                return;
            }
            if (part instanceof HttpRequest head) {
                begin(ctx, head);
            }
            if (part instanceof HttpContent content && arriving != null) {
                pass(content);
            } else if (part instanceof HttpContent content && assembly != null && !closing) {
                assembly.add(content.content());
                if (part instanceof LastHttpContent) {
                    dispatch(ctx);
                } else if (assembly.seenBytes() > discardMax()) {
                    dispatch(ctx);
                    closing = true;
                }
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    /** A part of a body whose request runs already. */
    private void passAndRelease(HttpObject part) {
        try {
            if (part.decoderResult().isFailure()) {
                arriving.fail("the body cannot be read");
                arriving = null;
                closing = true;
            } else if (part instanceof HttpContent content) {
                pass(content);
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void pass(HttpContent content) {
        arriving.offer(content.content());
        if (content instanceof LastHttpContent) {
            arriving.end();
            arriving = null;
        }
    }

    private long discardMax() {
        return (long) DISCARD_FACTOR * server.limits().bodyBytesMax();
    }

    private void begin(ChannelHandlerContext ctx, HttpRequest head) {
        requestBegins();
        assembly =
                new RequestAssembly(
                        head, http1, server.limits().bodyBytesMax(), server.bodyBudget());
        boolean asItComes = server.handler().takesBodyAsItComes(assembly.target());
        if (asItComes) {
            assembly.bodyGoesElsewhere();
        }
        if (assembly.malformed()) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST);
            return;
        }
        if (assembly.expectsContinue() && assembly.body() == RequestAssembly.Body.WITHIN_LIMITS) {
            var _ = ctx.writeAndFlush(PlainReplies.goOn());
            if (asItComes) {
                handOver(ctx);
            }
        } else if (asItComes) {
            handOver(ctx);
        } else if (assembly.expectsContinue() || assembly.declaredBytes() > discardMax()) {
            // The client has not sent the body, or it is not worth reading: answer and close.
            dispatch(ctx);
            closing = true;
        }
    }

    private void dispatch(ChannelHandlerContext ctx) {
        var reply = new ReplyChannel(ctx.channel(), server.limits().stallMax());
        dispatch(ctx, reply, Optional.empty());
    }

    /** Starts the request while its body still comes. */
    private void handOver(ChannelHandlerContext ctx) {
        var reply = new ReplyChannel(ctx.channel(), STREAM_STALL_MAX);
        streams = true;
        connection.lifeSigns().streamBegins();
        arriving = new ArrivingBytes(ctx.channel().config());
        dispatch(ctx, reply, Optional.of(new Arrival(arriving, reply)));
    }

    private void dispatch(ChannelHandlerContext ctx, ReplyChannel reply, Optional<Arrival> stream) {
        requestIsThere();
        var whole = assembly;
        assembly = null;
        ApiRequest request;
        try {
            request = whole.finish(connection.peer(), stream);
        } catch (IllegalArgumentException _) {
            server.bodyBudget().release(whole.reservedBytes());
            arriving = null;
            refuse(ctx, HttpResponseStatus.BAD_REQUEST);
            return;
        }
        running = reply;
        server.exchanges().begin(request, reply);
        Runnable drop =
                () -> {
                    reply.abort();
                    finish(ctx, whole, reply, false);
                };
        Runnable answer = () -> answer(ctx, request, whole, reply);
        Consumer<Runnable> start =
                exchange -> {
                    if (!server.exchanges().start(request, reply, exchange)) {
                        drop.run();
                    }
                };
        Optional<Place> place =
                whole.body() == RequestAssembly.Body.WITHIN_LIMITS
                        ? server.handler().enter(request)
                        : Optional.empty();
        if (place.isEmpty()) {
            start.accept(answer);
            return;
        }
        Ticket ticket = place.get().ticket();
        reply.whenClientGone(ticket::abandon);
        var _ =
                hold(ctx, place.get())
                        .thenAccept(admitted -> {
                            if (admitted || ctx.channel().isActive()) {
                                start.accept(() -> ticket.runAndClose(answer));
                            } else {
                                drop.run();
                            }
                        });
    }

    /** Returns the ticket's admission, which any thread may complete. */
    private static CompletableFuture<Boolean> hold(ChannelHandlerContext ctx, Place place) {
        var admitted = place.ticket().admitted();
        if (!admitted.isDone()) {
            var timer =
                    ctx.executor()
                            .schedule(
                                    place.ticket()::expire,
                                    place.holdNanos(),
                                    TimeUnit.NANOSECONDS);
            var _ = admitted.thenRun(() -> timer.cancel(false));
        }
        return admitted;
    }

    /** Runs on the request's virtual thread. */
    private void answer(
            ChannelHandlerContext ctx,
            ApiRequest request,
            RequestAssembly whole,
            ReplyChannel reply) {
        boolean sent = false;
        var goesOn = new boolean[1];
        try {
            RequestHandler.Target target =
                    answer -> {
                        boolean last =
                                answer.headers()
                                        .first("Connection")
                                        .filter("close"::equals)
                                        .isPresent();
                        if (last) {
                            reply.retireConnection();
                        }
                        // Asked as late as can be: a client that is not told sends its next
                        // request to a connection that is about to be closed.
                        goesOn[0] = !http1 || (!last && connectionGoesOn(whole));
                        var framing = new ReplySender.Framing(whole.chunkedReply(), goesOn[0]);
                        server.sender().send(request, answer, framing, reply);
                    };
            switch (whole.body()) {
                case WITHIN_LIMITS -> server.handler().handle(request, reply.target(target));
                case TOO_LARGE -> target.send(tooLarge(request));
                case NO_ROOM -> target.send(noRoom(request));
            }
            sent = true;
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("request", request)
                    .addKeyValue("reason", e.getMessage())
                    .log("reply was cut off");
        } catch (InterruptedException _) {
            LOG.atDebug().addKeyValue("request", request).log("request was interrupted");
        } catch (RuntimeException | Error e) {
            LOG.atError().addKeyValue("request", request).setCause(e).log("reply failed");
        } finally {
            // A whole reply may acknowledge a write, whatever failed after it.
            if (!sent && !reply.hasWhole()) {
                reply.abort();
            }
            finish(ctx, whole, reply, sent && goesOn[0] && !reply.isConnectionRetired());
        }
    }

    /** Ends an exchange, on any thread. */
    private void finish(
            ChannelHandlerContext ctx, RequestAssembly whole, ReplyChannel reply, boolean goOn) {
        server.bodyBudget().release(whole.reservedBytes());
        try {
            ctx.executor()
                    .execute(() -> {
                        sendWhole(ctx, reply);
                        ended(ctx, goOn);
                    });
        } finally {
            // Report the end last: a stopping server then closes the connection.
            server.exchanges().ended(reply);
        }
    }

    private void sendWhole(ChannelHandlerContext ctx, ReplyChannel reply) {
        if (!reply.writeWhole()) {
            return;
        }
        if (http1) {
            ctx.flush();
        } else {
            connection.flushSoon();
        }
    }

    private boolean connectionGoesOn(RequestAssembly answered) {
        return answered.keepAlive() && answered.isSent() && !server.exchanges().draining();
    }

    private ApiReply tooLarge(ApiRequest request) {
        return server.failures()
                .of(
                        ApiStatus.tooLarge(
                                "Request entity too large: limit is "
                                        + server.limits().bodyBytesMax()),
                        request);
    }

    private ApiReply noRoom(ApiRequest request) {
        ApiStatus status = ApiStatus.tooManyRequests("Too many requests, please try again later.");
        return server.failures().of(status, request);
    }

    private void ended(ChannelHandlerContext ctx, boolean goOn) {
        running = null;
        requestEnded();
        // Where the rest of a body would go, nobody reads any more.
        boolean bodyLeft = arriving != null;
        if (bodyLeft) {
            arriving.close();
            arriving = null;
        }
        if (!http1) {
            if ((bodyLeft || closing) && ctx.channel().isActive()) {
                passOverTheRest(ctx);
            }
            return;
        }
        // None is left where the reply took the connection out of HTTP, which ends with it then.
        var requests = ctx.pipeline().get(RequestDecoder.class);
        if (!goOn || bodyLeft || closing || requests == null || server.exchanges().draining()) {
            closing = true;
            closeWhenSent(ctx);
        } else {
            requests.goOn();
        }
    }

    /**
     * A stream that is reset while its client sends takes a reset for each frame that is on its
     * way, and for 200 of them Netty closes the connection, with all its other streams.
     */
    private void passOverTheRest(ChannelHandlerContext ctx) {
        closing = true;
        Runnable reset =
                () -> {
                    var _ =
                            ctx.writeAndFlush(new DefaultHttp2ResetFrame(Http2Error.NO_ERROR))
                                    .addListener(ChannelFutureListener.CLOSE);
                };
        readDeadline = LoopDeadline.start(ctx.executor(), server.limits().readMax(), reset);
    }

    private static void closeWhenSent(ChannelHandlerContext ctx) {
        var _ = ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /** Whether a request is answered while its body still comes. */
    boolean bodyArrives() {
        return arriving != null;
    }

    private void requestBegins() {
        if (!counted) {
            counted = true;
            connection.requestBegins();
        }
    }

    private void requestEnded() {
        if (streams) {
            streams = false;
            connection.lifeSigns().streamEnded();
        }
        if (counted) {
            counted = false;
            connection.requestEnded();
        }
    }

    /** Answers what is not even a request, and closes. */
    private void refuse(ChannelHandlerContext ctx, HttpResponseStatus status) {
        closing = true;
        requestIsThere();
        requestEnded();
        releaseAssembly();
        var _ =
                ctx.writeAndFlush(PlainReplies.refusal(status))
                        .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (running != null) {
            running.clientGone();
        } else {
            requestEnded();
        }
        if (arriving != null) {
            arriving.fail("the client is gone");
            arriving = null;
        }
        requestIsThere();
        releaseAssembly();
        ctx.fireChannelInactive();
    }

    private void releaseAssembly() {
        if (assembly != null) {
            server.bodyBudget().release(assembly.reservedBytes());
            assembly = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.atDebug()
                .addKeyValue("peer", connection.peer().address())
                .addKeyValue("reason", cause.toString())
                .log("connection failed");
        var _ = ctx.close();
    }
}

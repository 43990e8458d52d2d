package io.trireme.serving.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.trireme.apiserver.ApiReply;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The sending side of one exchange, used by the request's virtual thread. It counts the bytes that
 * the network has not taken yet and makes the writer wait when they are too many; Netty's own
 * writability comes too late here, since a write from another thread is only a queued task at
 * first. During a {@link Relay} the event loop writes instead, and never waits.
 */
final class ReplyChannel {
    /** Bytes on their way that let the next write through. */
    static final int IN_FLIGHT_MAX = 128 * 1024;

    /** The same for a body with a bulk permit. */
    static final int BULK_IN_FLIGHT_MAX = 1024 * 1024;

    /** Larger writes are cut, so that a slow client still shows progress. */
    static final int SLICE_MAX = 32 * 1024;

    /** Bulk bodies show progress less often, since TLS copies each record that spans two slices. */
    private static final int BULK_SLICE_MAX = 96 * 1024;

    private final Channel channel;
    private final Duration stallMax;
    private final CompletableFuture<Void> departure = new CompletableFuture<>();

    // Guarded by this.
    private int inFlightBytes;
    private boolean bulk;
    private int unflushedBytes;
    private long completedWrites;
    private boolean gone;
    private boolean draining;
    private boolean finished;
    private boolean relayed;
    private Runnable closeAction;
    private Runnable goneAction;

    /**
     * Created by a writer that is about to wait. {@code notifyAll} would reach a virtual thread
     * only through a further thread of the JVM.
     */
    private CountDownLatch capacitySignal;

    private volatile boolean retired;

    /** Set by the request's thread, before it hands the end of the exchange to the event loop. */
    private FullHttpResponse whole;

    ReplyChannel(Channel channel, Duration stallMax) {
        this.channel = channel;
        this.stallMax = stallMax;
    }

    /** Sends a part of the reply that has no body bytes. */
    void writeHead(HttpObject head) throws IOException {
        reserve(0);
        var _ = channel.write(head);
    }

    /** Sends bytes of the body, which must not be changed afterwards. */
    void writeBody(byte[] bytes) throws IOException {
        int sliceMax = sliceMax();
        for (int at = 0; at < bytes.length; at += sliceMax) {
            int size = Math.min(sliceMax, bytes.length - at);
            reserve(size);
            writeBody(Unpooled.wrappedBuffer(bytes, at, size), size);
        }
    }

    /** Sends bytes of the body out of a buffer that is used again. */
    void copyBody(byte[] buffer, int offset, int length) throws IOException {
        int sliceMax = sliceMax();
        for (int at = offset; at < offset + length; at += sliceMax) {
            int size = Math.min(sliceMax, offset + length - at);
            reserve(size);
            writeBody(channel.alloc().buffer(size).writeBytes(buffer, at, size), size);
        }
    }

    private synchronized int sliceMax() {
        return bulk ? BULK_SLICE_MAX : SLICE_MAX;
    }

    private void writeBody(ByteBuf slice, int size) {
        var _ =
                channel.write(new DefaultHttpContent(slice))
                        .addListener(done -> release(size, done.isSuccess()));
    }

    /** Sends bytes as they are, once the channel has left HTTP. */
    void writeBytes(byte[] bytes) throws IOException {
        for (int at = 0; at < bytes.length; at += SLICE_MAX) {
            int size = Math.min(SLICE_MAX, bytes.length - at);
            reserve(size);
            var slice = Unpooled.wrappedBuffer(bytes, at, size);
            var _ = channel.write(slice).addListener(done -> release(size, done.isSuccess()));
        }
    }

    /** Sends a text message, once the channel is a WebSocket. */
    void writeText(byte[] text) throws IOException {
        writeMessage(new TextWebSocketFrame(Unpooled.wrappedBuffer(text)), text.length);
    }

    /** Sends a message of bytes, once the channel is a WebSocket. */
    void writeBinary(byte[] bytes) throws IOException {
        writeMessage(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(bytes)), bytes.length);
    }

    private void writeMessage(WebSocketFrame frame, int sizeBytes) throws IOException {
        reserve(sizeBytes);
        var _ = channel.write(frame).addListener(done -> release(sizeBytes, done.isSuccess()));
    }

    /** The channel itself, for a reply that makes another protocol of it. */
    Channel channel() {
        return channel;
    }

    void flush() {
        channel.flush();
    }

    /** Ends the reply; the channel must not be used afterwards. */
    void finish() {
        finishes();
        var _ = channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    /**
     * Keeps a whole reply for {@link #writeWhole}, so that the reply and the end of the exchange
     * wake the event loop only once. The channel must not be used afterwards.
     *
     * @param body at most {@link #SLICE_MAX} bytes, which must not be changed afterwards
     */
    void finishWith(HttpResponse head, byte[] body) throws IOException {
        reserve(body.length);
        finishes();
        whole =
                new DefaultFullHttpResponse(
                        head.protocolVersion(),
                        head.status(),
                        Unpooled.wrappedBuffer(body),
                        head.headers(),
                        EmptyHttpHeaders.INSTANCE);
    }

    boolean hasWhole() {
        return whole != null;
    }

    /**
     * Writes the reply of {@link #finishWith}, on the event loop and without a flush.
     *
     * @return whether there was one
     */
    boolean writeWhole() {
        if (whole == null) {
            return false;
        }
        int size = whole.content().readableBytes();
        var _ = channel.write(whole).addListener(done -> release(size, done.isSuccess()));
        return true;
    }

    /** Says goodbye over a WebSocket; the channel must not be used afterwards. */
    void finishMessages() {
        finishes();
        var _ = channel.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
    }

    /** Ends the exchange in a way that the client sees as incomplete. */
    void abort() {
        finishes();
        var _ = channel.close();
    }

    /** Ends what is sent over a channel that has left HTTP; its end is the connection's. */
    void finishBytes() {
        finishes();
        channel.flush();
    }

    private synchronized void finishes() {
        finished = true;
        closeAction = null;
        goneAction = null;
    }

    synchronized boolean isOpen() {
        return !gone && !draining;
    }

    synchronized boolean isClientGone() {
        return gone;
    }

    void onClose(Runnable action) {
        synchronized (this) {
            if (isOpen() || finished) {
                closeAction = action;
                return;
            }
        }
        start(action);
    }

    /** Runs an action once when the client leaves before the reply is whole. */
    void onClientGone(Runnable action) {
        synchronized (this) {
            if (!gone || finished) {
                goneAction = action;
                return;
            }
        }
        start(action);
    }

    /** Runs an action that does not block once the client has left, even after the reply. */
    void whenClientGone(Runnable action) {
        var _ = departure.thenRun(action);
    }

    /** Returns a target that can close this channel. */
    RequestHandler.Target target(RequestHandler.Target sender) {
        return new RequestHandler.Target() {
            @Override
            public void send(ApiReply reply) throws IOException, InterruptedException {
                sender.send(reply);
            }

            @Override
            public void abort() {
                var _ = channel.close();
            }
        };
    }

    /** The client has left: writes fail from now on. */
    void clientGone() {
        departure.complete(null);
        Runnable action;
        Runnable other;
        synchronized (this) {
            gone = true;
            action = takeAction();
            other = finished ? null : goneAction;
            goneAction = null;
        }
        signalWriters();
        start(action);
        start(other);
    }

    /** The server stops: what waits for events ends now, other replies may finish. */
    void drain() {
        Runnable action;
        synchronized (this) {
            if (closeAction == null) {
                return;
            }
            draining = true;
            action = takeAction();
        }
        signalWriters();
        start(action);
    }

    /** As {@link #drain}, and a client whose response ends that way needs a new connection. */
    void endWatch() {
        synchronized (this) {
            if (closeAction == null) {
                return;
            }
        }
        retireConnection();
        drain();
    }

    /** Allows no further request on the connection. Running ones may finish. */
    void retireConnection() {
        retired = true;
        if (channel instanceof Http2StreamChannel) {
            Channel connection = channel.parent();
            connection.eventLoop().execute(() -> goAway(connection));
        }
    }

    boolean isConnectionRetired() {
        return retired;
    }

    private static void goAway(Channel connection) {
        var codec = connection.pipeline().get(Http2FrameCodec.class);
        if (codec != null && !codec.connection().goAwaySent()) {
            var _ = connection.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
        }
    }

    private Runnable takeAction() {
        var action = finished ? null : closeAction;
        closeAction = null;
        return action;
    }

    private static void start(Runnable action) {
        if (action != null) {
            Thread.ofVirtual().name("reply-close").start(action);
        }
    }

    /** While relayed, writes are always let through: the writer checks {@link #hasCapacity}. */
    synchronized void relayed(boolean value) {
        relayed = value;
    }

    /** Whether the channel is open, and its client keeps up. */
    synchronized boolean hasCapacity() {
        return isOpen() && !mustWait(SLICE_MAX);
    }

    /** Waits until the channel has capacity or is closed. */
    void awaitCapacity() throws IOException {
        awaitRoom(SLICE_MAX);
    }

    /** Waits until the bytes fit; at least one write is always let through. */
    private void reserve(int bytes) throws IOException {
        while (!tryReserve(bytes)) {
            awaitRoom(bytes);
        }
        if (takeBulkFlush()) {
            channel.flush();
        }
    }

    private synchronized boolean tryReserve(int bytes) throws IOException {
        if (!relayed && !isOpen()) {
            throw new IOException(gone ? "the client is gone" : "the server is stopping");
        }
        if (!relayed && mustWait(bytes)) {
            return false;
        }
        inFlightBytes += bytes;
        unflushedBytes += bulk ? bytes : 0;
        return true;
    }

    private synchronized boolean takeBulkFlush() {
        boolean due = unflushedBytes >= BULK_IN_FLIGHT_MAX / 2;
        if (due) {
            unflushedBytes = 0;
        }
        return due;
    }

    /** In bulk, the writer runs ahead of the event loop instead of taking turns with it. */
    synchronized void bulk(boolean value) {
        bulk = value;
    }

    private synchronized boolean mustWait(int bytes) {
        return isOpen()
                && inFlightBytes > 0
                && inFlightBytes + bytes > (bulk ? BULK_IN_FLIGHT_MAX : IN_FLIGHT_MAX);
    }

    /** Flushes and waits outside the monitor, which the event loop takes for every write. */
    private void awaitRoom(int bytes) throws IOException {
        if (!mustWait(bytes)) {
            return;
        }
        channel.flush();
        var patience = new PauseAwareTimeout(stallMax);
        try {
            while (true) {
                // Read before the check, so that no signal is missed.
                CountDownLatch signal = nextSignal();
                long before = completedWrites();
                if (!mustWait(bytes)) {
                    return;
                }
                boolean signalled = signal.await(patience.stepNanos(), TimeUnit.NANOSECONDS);
                if (completedWrites() != before) {
                    patience.renew();
                } else if (!signalled && patience.isOverAfterStep()) {
                    throw new IOException("the client read no bytes for " + stallMax);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the client was reading");
        }
    }

    private synchronized long completedWrites() {
        return completedWrites;
    }

    private synchronized CountDownLatch nextSignal() {
        if (capacitySignal == null) {
            capacitySignal = new CountDownLatch(1);
        }
        return capacitySignal;
    }

    /** Call it outside the monitor, which a woken writer takes first. */
    private void signalWriters() {
        CountDownLatch signal;
        synchronized (this) {
            signal = capacitySignal;
            capacitySignal = null;
        }
        if (signal != null) {
            signal.countDown();
        }
    }

    private void release(int bytes, boolean taken) {
        if (!taken) {
            clientGone();
        }
        synchronized (this) {
            inFlightBytes -= bytes;
            completedWrites++;
            if (capacitySignal == null || (bulk && inFlightBytes > BULK_IN_FLIGHT_MAX / 2)) {
                return;
            }
        }
        signalWriters();
    }
}

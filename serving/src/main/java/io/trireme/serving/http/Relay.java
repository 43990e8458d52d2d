package io.trireme.serving.http;

import io.trireme.apiserver.BodySource;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One period in which an event loop writes a body while the request's thread sleeps.
 *
 * <p>The body has one writer at a time. The loop's period begins with a task that is queued behind
 * the thread's writes, so it cannot overtake them. Either side ends the period under this object's
 * monitor, which the loop holds while it polls and writes. After that the loop never touches the
 * source or the body.
 */
final class Relay implements FanOut.Stream {
    /** Encodes bytes of the body and writes all of them to the channel, without flushing it. */
    interface Output {
        void write(byte[] bytes) throws IOException;
    }

    private final ReplyChannel channel;
    private final Output output;
    private final BodySource source;
    private final Runnable onMore;
    private final CountDownLatch ended = new CountDownLatch(1);

    // Guarded by this.
    private Throwable failure;

    /** The event loop only. */
    private boolean unflushed;

    Relay(ReplyChannel channel, Output output, BodySource source, FanOut fanOut) {
        this.channel = channel;
        this.output = output;
        this.source = source;
        onMore = () -> fanOut.add(this);
    }

    /** Runs the period, on the request's thread. */
    void run(Duration limit) throws IOException, InterruptedException {
        try {
            begin();
            var _ = ended.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            end();
        }
        rethrowFailure();
        channel.awaitCapacity();
    }

    /** Hands the body to the event loop. */
    private void begin() throws IOException {
        channel.relayed(true);
        try {
            channel.channel().eventLoop().execute(onMore);
        } catch (RejectedExecutionException e) {
            throw new IOException("the server has stopped", e);
        }
    }

    /** Takes the body back, after the write that the event loop may be making. */
    private synchronized void end() {
        ended.countDown();
        channel.relayed(false);
    }

    private synchronized void rethrowFailure() throws IOException {
        switch (failure) {
            case null -> {}
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            default -> throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public synchronized boolean write() {
        if (ended.getCount() == 0) {
            return true;
        }
        try {
            if (channel.hasCapacity() && writeReady()) {
                return true;
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        }
        end();
        return false;
    }

    private boolean writeReady() throws IOException {
        var bytes = source.poll(onMore);
        if (bytes.isPresent() && bytes.get().length > 0) {
            unflushed = true;
            output.write(bytes.get());
        }
        return bytes.isPresent();
    }

    @Override
    public void flush() {
        if (unflushed) {
            unflushed = false;
            channel.flush();
        }
    }
}

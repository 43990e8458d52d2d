package io.trireme.client.http;

import static java.util.Objects.requireNonNull;

import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.LineSplitter;

import java.io.IOException;
import java.net.http.HttpResponse.BodySubscriber;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A response body as lines. It asks the HTTP client for one part at a time, so a slow reader slows
 * the server down and holds no more than one part.
 */
final class LineStream implements ApiStream, BodySubscriber<LineStream> {
    /** Above what an object of the largest allowed size needs. */
    private static final int LINE_BYTES_MAX = 16 << 20;

    private sealed interface Signal {}

    private record Part(List<ByteBuffer> buffers) implements Signal {}

    private record Failed(Throwable cause) implements Signal {}

    private record Ended() implements Signal {}

    private final int status;
    private final SortedMap<String, String> headers;
    private final Duration idleLimit;

    /** At most one part and one end at a time, by the subscription's demand. */
    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();

    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile Runnable onClose = () -> {};

    /** When the headers or the last part arrived, by {@link System#nanoTime}. */
    private volatile long heardAt = System.nanoTime();

    /** What was received and not yet read; the reading thread's, as are the next two. */
    private final ArrayDeque<ByteBuffer> unread = new ArrayDeque<>();

    private final LineSplitter lines = new LineSplitter();
    private boolean ended;

    LineStream(int status, SortedMap<String, String> headers, Duration idleLimit) {
        this.status = status;
        this.headers = requireNonNull(headers, "headers");
        this.idleLimit = requireNonNull(idleLimit, "idleLimit");
    }

    @Override
    public int status() {
        return status;
    }

    @Override
    public SortedMap<String, String> headers() {
        return headers;
    }

    @Override
    public Optional<byte[]> nextLine() throws InterruptedException {
        while (!closed) {
            var line = lines.next();
            if (line.isPresent()) {
                return line;
            }
            if (lines.begunBytes() > LINE_BYTES_MAX) {
                close();
                throw ApiUnreachableException.withoutEffect(
                        "a line is longer than " + LINE_BYTES_MAX + " bytes", null);
            }
            if (!unread.isEmpty()) {
                lines.add(bytesOf(unread.remove()));
            } else if (ended) {
                return lines.last();
            } else {
                receive();
            }
        }
        return Optional.empty();
    }

    private static byte[] bytesOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private void receive() throws InterruptedException {
        switch (signals.poll(idleLimit.toNanos(), TimeUnit.NANOSECONDS)) {
            case Part(var buffers) -> {
                unread.addAll(buffers);
                subscription.join().request(1);
            }
            case Ended() -> ended = true;
            case Failed(var cause) -> {
                ended = true;
                if (closed) {
                    return; // Closing makes the body fail; that is no news.
                }
                throw ApiUnreachableException.withoutEffect(
                        "the connection broke: " + cause.getMessage(), cause);
            }
            case null -> {
                close();
                throw ApiUnreachableException.withoutEffect(
                        "no data received for " + idleLimit, new IOException("idle"));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        onClose.run();
        var _ = subscription.thenAccept(Flow.Subscription::cancel);
        signals.add(new Ended());
    }

    /** Fails the stream if nothing has arrived since a time; any thread may call it. */
    void failIfSilentSince(long nanoTime, IOException cause) {
        if (heardAt - nanoTime < 0) {
            signals.add(new Failed(cause));
            var _ = subscription.thenAccept(Flow.Subscription::cancel);
        }
    }

    /** Sets what {@link #close} runs. Call it before the stream is handed out. */
    void onClose(Runnable action) {
        onClose = action;
    }

    @Override
    public CompletionStage<LineStream> getBody() {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription newSubscription) {
        subscription.complete(newSubscription);
        newSubscription.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
        heardAt = System.nanoTime();
        signals.add(new Part(buffers));
    }

    @Override
    public void onError(Throwable failure) {
        signals.add(new Failed(failure));
    }

    @Override
    public void onComplete() {
        signals.add(new Ended());
    }
}

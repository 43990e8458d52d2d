package io.trireme.config.loopback;

import io.trireme.api.codec.WatchItem;
import io.trireme.apiserver.BodySink;
import io.trireme.apiserver.BodySource;
import io.trireme.apiserver.BodyWriter;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.LineSplitter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A streaming reply read by lines. The server's writer runs on a virtual thread of its own and is
 * held back by a bounded queue of chunks; a reader that takes nothing for too long is cut off, as a
 * slow client on the wire is.
 */
final class LoopbackStream implements ApiStream {
    private static final Logger log = LoggerFactory.getLogger(LoopbackStream.class);
    private static final int CHUNKS_MAX = 64;
    private static final long STALL_MAX_SECONDS = 60;

    /** What the writer hands over. */
    private sealed interface Piece {
        @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
        record Bytes(byte[] content) implements Piece {}

        /** The source of a relay has more. */
        record Ready(LoopbackRelay relay) implements Piece {}

        record End(Optional<Throwable> failure) implements Piece {}
    }

    private final int status;
    private final SortedMap<String, String> headers;

    /** Has no lock, because the thread that feeds the watch caches adds to it. */
    private final BlockingQueue<Piece> pieces = new LinkedTransferQueue<>();

    private final Semaphore room = new Semaphore(CHUNKS_MAX);
    private final LineSplitter lines = new LineSplitter();
    private final Queue<WatchItem> stored = new ArrayDeque<>();
    private final List<Runnable> closeActions = new ArrayList<>();
    private volatile Optional<LoopbackRelay> lastRelay = Optional.empty();
    private volatile boolean closed;
    private boolean ended;

    private LoopbackStream(int status, SortedMap<String, String> headers) {
        this.status = status;
        this.headers = headers;
    }

    static LoopbackStream of(int status, SortedMap<String, String> headers, byte[] body) {
        var stream = new LoopbackStream(status, headers);
        stream.lines.add(body);
        stream.ended = true;
        return stream;
    }

    static LoopbackStream start(int status, SortedMap<String, String> headers, BodyWriter writer) {
        var stream = new LoopbackStream(status, headers);
        Thread.ofVirtual().name("loopback-stream").start(() -> stream.run(writer));
        return stream;
    }

    private void run(BodyWriter writer) {
        Optional<Throwable> failure = Optional.empty();
        try {
            writer.writeTo(new Sink());
        } catch (IOException e) {
            failure = Optional.of(e);
        } catch (InterruptedException e) {
            failure = Optional.of(e);
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            log.atError().setCause(e).log("in-process response failed");
            failure = Optional.of(e);
        }
        if (!closed) {
            pieces.add(new Piece.End(failure));
        }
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
        return next(relay -> lines.add(relay.poll()));
    }

    @Override
    public Optional<WatchItem> nextItem() throws InterruptedException {
        return next(relay -> stored.addAll(relay.pollStored()))
                .<WatchItem>map(WatchItem.Line::new)
                .or(() -> Optional.ofNullable(stored.poll()));
    }

    /** Waits for a line, or for stored events. No line is taken while those remain. */
    private Optional<byte[]> next(Consumer<LoopbackRelay> poll) throws InterruptedException {
        var line = lines.next();
        while (line.isEmpty() && stored.isEmpty()) {
            if (ended) {
                return lines.last();
            }
            if (closed) {
                return Optional.empty();
            }
            switch (pieces.take()) {
                case Piece.Bytes(var content) -> {
                    room.release();
                    lines.add(content);
                }
                case Piece.Ready(var relay) -> poll.accept(relay);
                case Piece.End(var failure) -> {
                    ended = true;
                    if (failure.isPresent()) {
                        throw ApiUnreachableException.withoutEffect(
                                "the stream was cut off", failure.get());
                    }
                }
            }
            line = lines.next();
        }
        return line;
    }

    @Override
    public void close() {
        List<Runnable> actions;
        synchronized (closeActions) {
            if (closed) {
                return;
            }
            closed = true;
            actions = List.copyOf(closeActions);
        }
        // A writer that waits for room finds some, then finds the stream closed.
        room.release();
        lastRelay.ifPresent(LoopbackRelay::end);
        pieces.clear();
        // Wakes a waiting reader.
        pieces.add(new Piece.Bytes(new byte[0]));
        actions.forEach(action -> Thread.ofVirtual().name("loopback-close").start(action));
    }

    /** The writer's side. */
    private final class Sink implements BodySink {
        @Override
        public void write(byte[] chunk) throws IOException {
            requireOpen();
            try {
                if (!room.tryAcquire(STALL_MAX_SECONDS, TimeUnit.SECONDS)) {
                    close();
                    throw new IOException("the reader is not consuming the stream");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
            requireOpen();
            pieces.add(new Piece.Bytes(chunk));
        }

        @Override
        public boolean relay(BodySource source, Duration limit)
                throws IOException, InterruptedException {
            var relay = new LoopbackRelay(source, ready -> pieces.add(new Piece.Ready(ready)));
            lastRelay = Optional.of(relay);
            if (closed) {
                relay.end();
            }
            byte[] ready = relay.run(limit);
            if (ready.length > 0) {
                write(ready);
            }
            return true;
        }

        @Override
        public void flush() throws IOException {
            requireOpen();
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void onClose(Runnable action) {
            synchronized (closeActions) {
                if (!closed) {
                    closeActions.add(action);
                    return;
                }
            }
            Thread.ofVirtual().name("loopback-close").start(action);
        }

        private void requireOpen() throws IOException {
            if (closed) {
                throw new IOException("the reader is gone");
            }
        }
    }
}

package io.trireme.config.loopback;

import io.trireme.api.codec.WatchItem;
import io.trireme.apiserver.BodySource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One call of {@link io.trireme.apiserver.BodySink#relay}. The stream's reader polls the source in
 * place of an event loop, so a watch event does not wake the writer.
 */
final class LoopbackRelay {
    private static final byte[] NOTHING = {};

    private final BodySource source;
    private final Runnable onMore;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Guarded by this. Null unless a poll has thrown. */
    private Throwable failure;

    /**
     * @param wakeReader makes the reader call {@link #poll}; it must not block
     */
    LoopbackRelay(BodySource source, Consumer<LoopbackRelay> wakeReader) {
        this.source = source;
        this.onMore = () -> wakeReader.accept(this);
    }

    /**
     * Blocks the writer until the relay ends.
     *
     * @return bytes that were ready before it began, which the writer must send itself
     */
    byte[] run(Duration limit) throws InterruptedException {
        byte[] ready;
        synchronized (this) {
            ready = poll();
            if (ready.length > 0) {
                // End now, or the reader could take later bytes before these.
                end();
            }
        }
        try {
            var _ = ended.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            end();
        }
        requireNoFailure();
        return ready;
    }

    /** Takes the bytes that are ready. There are none once the relay has ended. */
    byte[] poll() {
        return take(source::poll).orElse(NOTHING);
    }

    /** As {@link #poll}, but takes events. */
    List<WatchItem> pollStored() {
        return take(source::pollStored).orElse(List.of());
    }

    private synchronized <T> Optional<T> take(Function<Runnable, Optional<T>> poll) {
        if (ended.getCount() > 0) {
            try {
                Optional<T> ready = poll.apply(onMore);
                if (ready.isPresent()) {
                    return ready;
                }
            } catch (RuntimeException | Error e) {
                // The source may have skipped events, so the stream must not continue.
                failure = e;
            }
            end();
        }
        return Optional.empty();
    }

    /** Waits for a poll in progress, and prevents further ones. */
    synchronized void end() {
        ended.countDown();
    }

    private synchronized void requireNoFailure() {
        if (failure != null) {
            throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
        }
    }
}

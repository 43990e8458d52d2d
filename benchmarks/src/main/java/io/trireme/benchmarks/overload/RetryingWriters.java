package io.trireme.benchmarks.overload;

import io.trireme.benchmarks.load.ClosedLoop;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Writes that begin on schedule, and are repeated without backoff until they are acknowledged. A
 * write is skipped while all clients are busy.
 */
final class RetryingWriters {
    private static final Duration TICK = Duration.ofMillis(5);

    /** An acknowledged write, from its first attempt. */
    record Write(long startNanos, long endNanos) {
        double millis() {
            return (endNanos - startNanos) / 1e6;
        }
    }

    private final ClosedLoop.Call attempt;
    private final int clients;
    private final AtomicInteger busy = new AtomicInteger();
    private final Queue<Long> failedStarts = new ConcurrentLinkedQueue<>();
    private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
    private int attempts;

    RetryingWriters(ClosedLoop.Call attempt, int clients) {
        this.attempt = attempt;
        this.clients = clients;
    }

    /** Begins writes at a rate, and returns those that were acknowledged meanwhile. */
    List<Write> run(double perSecond, Duration length) throws InterruptedException {
        long start = System.nanoTime();
        long begun = 0;
        for (long now = start; now - start < length.toNanos(); now = System.nanoTime()) {
            for (; begun < (now - start) / 1e9 * perSecond; begun++) {
                if (busy.get() < clients) {
                    busy.incrementAndGet();
                    send(now);
                }
            }
            for (int left = failedStarts.size(); left > 0; left--) {
                send(failedStarts.remove());
            }
            Thread.sleep(TICK);
        }
        return Stream.generate(acknowledged::remove).limit(acknowledged.size()).toList();
    }

    private void send(long startNanos) {
        attempt.send(
                attempts++,
                failed -> {
                    if (failed) {
                        failedStarts.add(startNanos);
                    } else {
                        acknowledged.add(new Write(startNanos, System.nanoTime()));
                        busy.decrementAndGet();
                    }
                });
    }

    int attempts() {
        return attempts;
    }

    /** The writes that have begun and are not acknowledged. */
    int backlog() {
        return busy.get();
    }
}

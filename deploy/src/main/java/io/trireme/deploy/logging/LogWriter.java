package io.trireme.deploy.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;

import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Writes log events on its own thread. A caller waits briefly for its event, so the last lines
 * before an exit are not lost as with Logback's {@code AsyncAppender}. After a slow write, callers
 * stop waiting. Events that do not fit into the queue are dropped and counted.
 */
final class LogWriter {
    static final int QUEUED_MAX = 4_096;

    /** Well below the election timeout. */
    private static final Duration WAIT_MAX = Duration.ofMillis(250);

    private static final Duration SLOW_WRITE = Duration.ofMillis(20);

    private final Consumer<ILoggingEvent> output;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(QUEUED_MAX),
                    Thread.ofPlatform().daemon().name("log-writer").factory(),
                    (_, _) -> dropped.incrementAndGet());
    private volatile boolean stalled;
    private volatile boolean slow;

    LogWriter(Consumer<ILoggingEvent> output) {
        this.output = output;
    }

    void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        if (event instanceof LoggingEvent mutable && event.getKeyValuePairs() != null) {
            // A value may change later, or need a lock that the caller holds.
            mutable.setKeyValuePairs(
                    event.getKeyValuePairs().stream()
                            .map(pair -> new KeyValuePair(pair.key, String.valueOf(pair.value)))
                            .toList());
        }
        boolean waits = !stalled && (!slow || event.getLevel().isGreaterOrEqual(Level.ERROR));
        var written = new CountDownLatch(1);
        writer.execute(() -> write(event, written));
        try {
            if (waits && !written.await(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
                stalled = true;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(ILoggingEvent event, CountDownLatch written) {
        long start = System.nanoTime();
        output.accept(event);
        slow = System.nanoTime() - start > SLOW_WRITE.toNanos();
        if (writer.getQueue().isEmpty()) {
            stalled = false;
            reportDropped();
        }
        written.countDown();
    }

    private void reportDropped() {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            var logger =
                    ((LoggerContext) LoggerFactory.getILoggerFactory()).getLogger(LogWriter.class);
            String message = "log output was blocked; lines were dropped";
            var event = new LoggingEvent(logger.getName(), logger, Level.WARN, message, null, null);
            event.addKeyValuePair(new KeyValuePair("lines", count));
            output.accept(event);
        }
    }
}

package io.trireme.deploy.logging;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;

final class LogWriterTest {
    @Test
    @Timeout(120)
    void blockedOutputBlocksNoCallerAndDroppedLinesAreCounted() {
        var unblocked = new CompletableFuture<Void>();
        var written = new LinkedBlockingDeque<ILoggingEvent>();
        var writer =
                new LogWriter(event -> {
                    unblocked.join();
                    written.add(event);
                });
        var logger = (Logger) LoggerFactory.getLogger(LogWriterTest.class);
        int kept = 1 + LogWriter.QUEUED_MAX;

        for (int i = 0; i < kept + 10; i++) {
            writer.append(new LoggingEvent("", logger, Level.ERROR, "line " + i, null, null));
        }
        unblocked.complete(null);

        await().atMost(Duration.ofMinutes(1)).until(() -> written.size() == kept + 1);
        assertEquals(10L, written.removeLast().getKeyValuePairs().getFirst().value);
        assertEquals(Thread.currentThread().getName(), written.getLast().getThreadName());
        for (int i = 0; i < kept; i++) {
            assertEquals("line " + i, written.remove().getMessage());
        }
    }
}

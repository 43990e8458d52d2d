package io.trireme.store.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.trireme.store.Bytes;
import io.trireme.store.Transaction;
import io.trireme.store.ratis.config.StoreLimits;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

final class FirstStartIT {
    private static final String START_COMPLETE = "RaftServerImpl.startComplete";

    @TempDir private Path directory;

    @Test
    void lastMemberLogsNoErrorForTheLeadersEarlyRequests() throws InterruptedException {
        var ratis = (Logger) LoggerFactory.getLogger(RaftServer.Division.class);
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        ratis.addAppender(logged);
        var starts = new AtomicInteger();
        CodeInjectionForTesting.put(
                START_COMPLETE, (_, _, _) -> starts.incrementAndGet() < 3 || pause());
        try (var group = new TestGroup(directory, StoreLimits.DEFAULT, 3).openAll()) {
            for (String id : group.ids()) {
                group.store(id).commit(Transaction.put(Bytes.utf8(id), Bytes.EMPTY));
            }
            ratis.detachAppender(logged);

            assertEquals(3, starts.get());
            assertEquals(
                    List.of(),
                    logged.list.stream()
                            .filter(event -> event.getLevel().equals(Level.ERROR))
                            .map(ILoggingEvent::getFormattedMessage)
                            .toList());
        } finally {
            CodeInjectionForTesting.remove(START_COMPLETE);
            ratis.detachAppender(logged);
        }
    }

    /** Long enough for the other two to elect a leader. */
    private static boolean pause() {
        try {
            Thread.sleep(Duration.ofSeconds(4));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return true;
    }
}

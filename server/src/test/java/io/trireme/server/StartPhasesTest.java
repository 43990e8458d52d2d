package io.trireme.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.util.List;

@Isolated("another test's server would log the same line")
final class StartPhasesTest {
    @Test
    void oneLineHasTheTimeOfEachPhase() {
        var logger = (Logger) LoggerFactory.getLogger(StartPhases.class);
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(logged);
        var nanos = List.of(5_000_000L, 25_000_000L, 325_000_000L, 4_325_000_000L).iterator();
        try {
            var phases = new StartPhases(nanos::next);
            phases.ended("keys");
            phases.ended("store");
            phases.ready();
        } finally {
            logger.detachAppender(logged);
            logger.setLevel(null);
        }

        assertEquals(
                List.of("keys-millis=20", "store-millis=300", "readiness-millis=4000"),
                logged.list.getFirst().getKeyValuePairs().stream()
                        .map(pair -> pair.key + "=" + pair.value)
                        .toList());
    }
}

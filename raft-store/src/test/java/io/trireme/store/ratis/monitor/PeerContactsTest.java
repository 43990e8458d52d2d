package io.trireme.store.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;

final class PeerContactsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(PeerContacts.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private int changes;
    private final PeerContacts contacts = new PeerContacts(() -> changes++);

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        logged.start();
        logger.addAppender(logged);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(logged);
        logger.setLevel(null);
    }

    private void failAt(long... seconds) {
        for (long second : seconds) {
            contacts.failed("b", "refused", TimeUnit.SECONDS.toNanos(second));
        }
    }

    @Test
    void eachChangeIsReportedAndALongSilenceIsLoggedOnce() {
        contacts.responded("b");
        failAt(1, 2);
        contacts.responded("b");
        failAt(10, 13, 60);
        contacts.responded("b");
        contacts.responded("b");

        assertEquals(4, changes);
        assertEquals(
                List.of("peer is unreachable; retrying", "peer is reachable again"),
                logged.list.stream().map(ILoggingEvent::getMessage).toList());
    }
}

package io.trireme.deploy.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;

/** Writes to standard output through a {@link LogWriter}. */
public final class NonBlockingConsoleAppender extends ConsoleAppender<ILoggingEvent> {
    private final LogWriter writer = new LogWriter(super::doAppend);

    @Override
    public void doAppend(ILoggingEvent event) {
        writer.append(event);
    }
}

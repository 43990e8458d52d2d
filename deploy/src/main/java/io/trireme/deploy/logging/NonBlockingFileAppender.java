package io.trireme.deploy.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;

/** Writes to a rolling file through a {@link LogWriter}. */
public final class NonBlockingFileAppender extends RollingFileAppender<ILoggingEvent> {
    private final LogWriter writer = new LogWriter(super::doAppend);

    @Override
    public void doAppend(ILoggingEvent event) {
        writer.append(event);
    }
}

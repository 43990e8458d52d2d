package io.trireme.apiserver.registry;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The lines that the registry logs until this is closed, each with its key-values. */
final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger(getClass().getPackageName());
    private final List<String> lines = new CopyOnWriteArrayList<>();

    CapturedLog() {
        start();
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getMessage() + " " + event.getKeyValuePairs());
    }

    void requireLine(String prefix) {
        if (lines.stream().noneMatch(line -> line.startsWith(prefix))) {
            throw new AssertionError("no line begins with " + prefix + " in " + lines);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(this);
    }
}

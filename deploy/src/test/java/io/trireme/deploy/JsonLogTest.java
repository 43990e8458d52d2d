package io.trireme.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;

import io.trireme.api.codec.Json;

import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.event.KeyValuePair;

import java.util.List;

/** What {@code TRIREME_LOG_FORMAT=json} gives. */
final class JsonLogTest {
    @Test
    void anEntryWithItsStackTraceIsOneLineOfJson() throws Exception {
        var context = new LoggerContext();
        var configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(JsonLogTest.class.getResource("/logback-json.xml"));
        var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        var console = (ConsoleAppender<ILoggingEvent>) root.getAppender("console");
        var event =
                new LoggingEvent(
                        JsonLogTest.class.getName(),
                        root,
                        ch.qos.logback.classic.Level.WARN,
                        "it \"failed\" {}",
                        new IllegalStateException("why"),
                        new Object[] {"twice"});
        event.setKeyValuePairs(List.of(new KeyValuePair("pod", "a/b")));

        String line = new String(console.getEncoder().encode(event), UTF_8);
        assertEquals(line.length() - 1, line.indexOf('\n'), line);
        var json = Json.parse(line.getBytes(UTF_8));
        assertEquals("it \"failed\" twice", json.path("formattedMessage").asString());
        assertEquals("a/b", json.at("/kvpList/0/pod").asString());
        assertTrue(json.at("/throwable/stepArray").size() > 0, line);
        context.stop();
    }

    /** At DEBUG they log whole frames, with tokens and passwords. */
    @Test
    void debugLevelLeavesTheNetworkLibrariesQuiet() throws Exception {
        var context = new LoggerContext();
        context.putProperty("trireme.log.level", "DEBUG");
        var configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(JsonLogTest.class.getResource("/logback-json.xml"));

        assertTrue(context.getLogger("io.trireme.store").isDebugEnabled());
        for (String library : List.of("io.netty", "io.grpc", "org.apache.ratis")) {
            assertFalse(context.getLogger(library).isDebugEnabled(), library);
        }
        context.stop();
    }
}

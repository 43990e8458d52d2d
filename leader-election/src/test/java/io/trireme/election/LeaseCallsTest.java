package io.trireme.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.client.ApiCall;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiResponse;
import io.trireme.client.ApiStream;
import io.trireme.client.ApiTransport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;

class LeaseCallsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(LeaseCalls.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

    @BeforeEach
    void listen() {
        logged.start();
        logger.addAppender(logged);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(logged);
    }

    private long warnings() {
        String thread = Thread.currentThread().getName();
        return List.copyOf(logged.list).stream()
                .filter(line ->
                        line.getLevel().equals(Level.WARN) && line.getThreadName().equals(thread))
                .count();
    }

    @Test
    void theSecondLateAnswerInARowIsToldAndNoOther() throws InterruptedException {
        var config = ElectionConfig.of("kube-system", "test", "s1");
        var calls =
                new LeaseCalls(
                        config,
                        new ApiClient(new SilentServer()).resource(Lease.class),
                        new LeaseElection(config, () -> "term", System.nanoTime()));

        for (int expected : new int[] {0, 1, 1}) {
            calls.read(new ElectionStep.Read(true, System.nanoTime()));
            assertEquals(expected, warnings());
        }
    }

    private static final class SilentServer implements ApiTransport {
        @Override
        public ApiResponse call(ApiCall call) throws InterruptedException {
            return new LinkedBlockingQueue<ApiResponse>().take();
        }

        @Override
        public ApiStream stream(ApiCall call) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}

package io.trireme.node.agent;

import io.trireme.common.loop.BackgroundLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/** Shutdown of the agent's own threads. */
final class Threads {
    private static final Logger log = LoggerFactory.getLogger(Threads.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private Threads() {}

    /** Interrupts a thread and waits for it, so that it writes no file after the lock is gone. */
    static void stop(BackgroundLoop thread) {
        thread.stop();
        try {
            if (!thread.join(STOP_TIMEOUT)) {
                log.atWarn().addKeyValue("thread", thread).log("thread did not stop");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

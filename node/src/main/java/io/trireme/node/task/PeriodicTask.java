package io.trireme.node.task;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;

/** A step that repeats until its thread is interrupted. A lasting failure is logged once. */
public final class PeriodicTask {
    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    @FunctionalInterface
    public interface Step {
        /** Returns the time until the next run. */
        Duration run() throws IOException, InterruptedException;
    }

    private PeriodicTask() {}

    /**
     * @param retry the time until the next run after a failure
     * @param wakeup starts the next run early
     */
    public static void repeat(Step step, Duration retry, Wakeup wakeup)
            throws InterruptedException {
        String lastError = "";
        while (true) {
            Duration pause = retry;
            try {
                pause = step.run();
                lastError = "";
            } catch (IOException | RuntimeException e) {
                if (!e.toString().equals(lastError)) {
                    lastError = e.toString();
                    log.atWarn()
                            .addKeyValue("task", Thread.currentThread().getName())
                            .addKeyValue("reason", lastError)
                            .log("task failed, will retry");
                }
            }
            wakeup.await(pause);
        }
    }
}

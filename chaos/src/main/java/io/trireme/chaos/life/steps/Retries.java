package io.trireme.chaos.life.steps;

import io.trireme.chaos.life.StepContext;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;

import java.io.IOException;
import java.time.Duration;

/** Repetition of work that a fault may defeat for a while. */
final class Retries {
    /** Above the time that five servers need to start on two busy cores. */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Duration PAUSE = Duration.ofMillis(400);

    private Retries() {}

    /** Work that has succeeded unless it throws. */
    interface Check {
        void run() throws IOException, InterruptedException;
    }

    /**
     * @throws IOException the last failure, after the timeout
     */
    static void require(Duration timeout, Check check) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                check.run();
                return;
            } catch (IOException | ApiUnreachableException | ApiClientException e) {
                if (System.nanoTime() - start >= timeout.toNanos()) {
                    throw new IOException(e.getMessage(), e);
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    static void require(Check check) throws IOException, InterruptedException {
        require(PATIENCE, check);
    }

    /**
     * Logs the last failure and returns false, for work that the round's faults may defeat
     * altogether.
     */
    static boolean attempt(StepContext context, Duration timeout, Check check)
            throws InterruptedException {
        try {
            require(timeout, check);
            return true;
        } catch (IOException e) {
            context.log("gave up for now: " + e.getMessage());
            return false;
        }
    }

    static void expect(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }
}

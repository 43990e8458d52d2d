package io.trireme.deploy.localnodes;

import java.io.IOException;
import java.time.Duration;

/** A bounded wait for a state of the kernel or of another process. */
final class Poll {
    /** Generous: each of these waits takes well under a second on an idle machine. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final Duration PERIOD = Duration.ofMillis(20);

    private Poll() {}

    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /**
     * @param goal completes "waiting for …" in the error message
     */
    static void until(String goal, Condition condition) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - start > LIMIT.toNanos()) {
                throw new IOException(
                        "timed out after " + LIMIT.toSeconds() + " s waiting for " + goal);
            }
            Thread.sleep(PERIOD);
        }
    }
}

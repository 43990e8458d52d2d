package io.trireme.chaos.scenario;

import java.time.Duration;
import java.util.Optional;

/** Polling with a timeout. */
public final class Waiting {
    private static final Duration POLL = Duration.ofMillis(100);

    private Waiting() {}

    /** A condition that says what is still missing; empty once it holds. */
    public interface Condition {
        Optional<String> findProblem() throws InterruptedException;
    }

    /** Returns empty as soon as the condition holds, or its last problem after the timeout. */
    public static Optional<String> until(Duration timeout, Condition condition)
            throws InterruptedException {
        long start = System.nanoTime();
        Optional<String> problem = condition.findProblem();
        while (problem.isPresent() && System.nanoTime() - start < timeout.toNanos()) {
            Thread.sleep(POLL);
            problem = condition.findProblem();
        }
        return problem;
    }
}

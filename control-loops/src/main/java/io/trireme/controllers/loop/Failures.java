package io.trireme.controllers.loop;

import java.util.ArrayList;
import java.util.List;

/**
 * The failures of one reconcile whose steps do not depend on each other. Cleanup must not wait for
 * a creation to succeed: it may be what frees the quota. For one thread.
 */
public final class Failures {
    private final List<RuntimeException> failures = new ArrayList<>();

    /** A part of a reconcile. */
    @FunctionalInterface
    public interface Step {
        void run() throws InterruptedException;
    }

    /** Runs a step and keeps its failure for later; returns whether it succeeded. */
    public boolean attempt(Step step) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (RuntimeException e) {
            failures.add(e);
            return false;
        }
    }

    public void addAll(List<RuntimeException> more) {
        failures.addAll(more);
    }

    /** Throws the first failure, if there is one, so that the key is retried with backoff. */
    public void throwFirst() {
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }
}

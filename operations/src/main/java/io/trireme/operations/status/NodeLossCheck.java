package io.trireme.operations.status;

import java.time.Duration;
import java.util.Optional;

/** The check that the workloads survive the loss of any one node, on which level 5 depends. */
@FunctionalInterface
public interface NodeLossCheck {
    /**
     * Returns the words after "Level 5 needs"; empty if no such loss is known to do harm.
     *
     * @param limit how long to wait for a check that is under way
     */
    Optional<String> findNeed(Duration limit) throws InterruptedException;
}

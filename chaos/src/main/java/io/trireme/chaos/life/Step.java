package io.trireme.chaos.life;

import io.trireme.chaos.life.check.Invariant;
import io.trireme.chaos.life.plan.StepType;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A step on real processes. A round prepares its steps one by one, runs them at once, and settles
 * them one by one: first the faults and accidents, and then the operations.
 *
 * <p>An exception from any phase fails the life.
 */
public interface Step {
    StepType type();

    /**
     * What the step lacks on this machine or in this build, such as "root". It is then left out.
     */
    default Optional<String> needs() {
        return Optional.empty();
    }

    /** The step's own invariants, over observations that it adds itself. */
    default List<Invariant> invariants() {
        return List.of();
    }

    /** Does what must come before the round, such as taking a snapshot. Clients are writing. */
    default void prepare(StepContext context) throws IOException, InterruptedException {}

    /**
     * Runs at the step's offset, on a thread of its own. A fault heals before it returns. An
     * operation may be refused or get stuck, which is no failure yet.
     */
    void run(StepContext context) throws IOException, InterruptedException;

    /**
     * Does what the manual tells an administrator to do afterwards, such as resuming an operation.
     * After the last step has settled, the cluster must become whole without further help.
     */
    default void settle(StepContext context) throws IOException, InterruptedException {}
}

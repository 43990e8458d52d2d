package io.trireme.operations;

import java.util.Optional;

/**
 * One line of a plan.
 *
 * @param description an imperative without a full stop, such as "restart server-1"
 * @param skippable whether the plan goes on without the machine if its node is not Ready before the
 *     machine's first step
 * @param irreversible whether the operation can only go forward once this step has begun
 */
public record Step(
        String description,
        Task task,
        Optional<Task> undo,
        boolean skippable,
        boolean irreversible) {

    public static Step of(String description, Task task) {
        return new Step(description, task, Optional.empty(), false, false);
    }

    public Step undoneBy(Task other) {
        return new Step(description, task, Optional.of(other), skippable, irreversible);
    }

    public Step skippedIfOff() {
        return new Step(description, task, undo, true, irreversible);
    }

    public Step withoutReturn() {
        return new Step(description, task, undo, skippable, true);
    }
}

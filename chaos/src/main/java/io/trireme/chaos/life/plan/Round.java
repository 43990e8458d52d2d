package io.trireme.chaos.life.plan;

import java.util.List;
import java.util.Optional;

/** Steps that overlap. After a round, every fault is healed and the invariants are checked. */
public record Round(List<PlannedStep> steps) {
    public Round {
        steps = List.copyOf(steps);
    }

    public Optional<PlannedStep> find(StepType type) {
        return steps.stream().filter(step -> step.type().equals(type)).findFirst();
    }

    public List<StepType> types() {
        return steps.stream().map(PlannedStep::type).toList();
    }
}

package io.trireme.chaos.life.plan;

import java.time.Duration;
import java.util.List;

/**
 * One step of a round.
 *
 * @param targets positions in the sorted list of servers, from 1
 * @param offset from the start of the round
 * @param length how long a fault or accident lasts; zero for an operation
 * @param variant decides the step's own choices, such as which setting it changes
 */
public record PlannedStep(
        StepType type, List<Integer> targets, Duration offset, Duration length, int variant) {
    public PlannedStep {
        targets = List.copyOf(targets);
    }

    /** The targets among the given servers. */
    public <T> List<T> targetsAmong(List<T> servers) {
        return targets.stream()
                .map(position -> servers.get((position - 1) % servers.size()))
                .distinct()
                .toList();
    }

    /** The choice that the variant stands for. */
    public <T> T choose(List<T> choices) {
        return choices.get(variant % choices.size());
    }
}

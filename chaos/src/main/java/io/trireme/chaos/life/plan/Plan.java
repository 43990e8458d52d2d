package io.trireme.chaos.life.plan;

import java.util.List;

/** A cluster's life. Its string is the {@linkplain PlanText text} that can be replayed. */
public record Plan(long seed, int servers, List<Round> rounds) {
    public Plan {
        rounds = List.copyOf(rounds);
    }

    public Plan withRounds(List<Round> others) {
        return new Plan(seed, servers, others);
    }

    public List<StepType> types() {
        return rounds.stream().flatMap(round -> round.types().stream()).distinct().toList();
    }

    @Override
    public String toString() {
        return PlanText.format(this);
    }
}

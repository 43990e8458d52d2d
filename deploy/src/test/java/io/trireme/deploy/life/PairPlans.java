package io.trireme.deploy.life;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlannedStep;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.data.Disasters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plans of one round for a pair that chance has not brought together. Some commands take
 * milliseconds, and others are rejected unless they come before the fault, so the attempts vary
 * their order and the delay between them.
 */
final class PairPlans {
    private static final List<Integer> FIRST_DELAYS_MILLIS = List.of(150, 0);
    private static final int DELAY_MILLIS_MAX = 3000;
    private static final int STEPS_MAX = 4;

    private PairPlans() {}

    /** The first attempts save time: they use the smallest cluster, and add other missing pairs. */
    static Plan plan(long seed, Pair pair, int attempt, List<Pair> missing) {
        StepType operation = StepTypes.require(pair.operation());
        var types = new ArrayList<>(List.of(operation, StepTypes.require(pair.disturbance())));
        boolean first = attempt < FIRST_DELAYS_MILLIS.size();
        int servers =
                Collections.max(
                        List.of(
                                first || attempt % 3 == 1 ? 1 : 3,
                                operation.serversMin(),
                                types.getLast().serversMin()));
        for (Pair other : first ? missing : List.<Pair>of()) {
            StepType type = StepTypes.require(other.disturbance());
            if (other.operation().equals(pair.operation())
                    && types.size() < STEPS_MAX
                    && type.serversMin() <= servers
                    && types.stream().allMatch(one -> type.findConflict(one).isEmpty())) {
                types.add(type);
            }
        }
        var random = new SplittableRandom(seed);
        long delay =
                first
                        ? FIRST_DELAYS_MILLIS.get(attempt)
                        : (long) Math.pow(DELAY_MILLIS_MAX, random.nextDouble());
        boolean commandLast = attempt % 3 == 2;
        Duration command =
                Duration.ofMillis(commandLast ? random.nextInt(DELAY_MILLIS_MAX / 2) : 0);
        Duration fault =
                Duration.ofMillis(commandLast ? 0 : delay)
                        .plus(
                                operation.equals(StepTypes.RECOVER)
                                        ? Disasters.BEFORE_RECOVER
                                        : Duration.ZERO);
        var steps = new ArrayList<PlannedStep>();
        for (StepType type : types) {
            Round alone =
                    new Planner(random.nextLong(), servers, List.of(type), new PairMatrix()).next();
            steps.add(
                    SimulatedRound.at(
                            alone.steps().getFirst(), type.isOperation() ? command : fault));
        }
        return new Plan(seed, servers, List.of(new Round(steps)));
    }
}

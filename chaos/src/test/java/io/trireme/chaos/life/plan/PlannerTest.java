package io.trireme.chaos.life.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

final class PlannerTest {
    private static final List<StepType> STEPS =
            StepTypes.ALL.stream().filter(type -> type.stage() == StepType.Stage.ANY).toList();

    private static Plan plan(long seed, int rounds) {
        return Planner.plan(seed, 3, STEPS, new PairMatrix(), rounds);
    }

    @Test
    void seedDecidesThePlan() {
        assertEquals(plan(1, 5), plan(1, 5));
        assertNotEquals(plan(1, 5).rounds(), plan(2, 5).rounds());
    }

    @Test
    void shortLivesTogetherPlanEveryPair() {
        var met = new PairMatrix();
        // One life of five rounds for every ten pairs.
        int lives = Math.ceilDiv(Pair.among(STEPS).size(), 10);
        for (int seed = 0; seed < lives; seed++) {
            for (Round round : Planner.plan(seed, 3, STEPS, met, 5).rounds()) {
                Pair.among(round.types()).forEach(pair -> met.add(pair, 1));
            }
        }
        assertEquals(List.of(), met.missing(STEPS));
    }

    @Test
    void upgradeComesOnceAndAfterItsAbort() {
        var orders = new HashSet<List<StepType>>();
        for (int seed = 0; seed < 20; seed++) {
            orders.add(
                    Planner.plan(seed, 3, StepTypes.ALL, new PairMatrix(), 6).rounds().stream()
                            .flatMap(round -> round.types().stream())
                            .filter(type -> !STEPS.contains(type))
                            .toList());
        }
        assertEquals(
                Set.of(
                        List.of(StepTypes.UPGRADE),
                        List.of(StepTypes.UPGRADE_ABORT, StepTypes.UPGRADE)),
                orders);
    }

    @Test
    void onlyStepsThatOverlappedHaveMet() {
        var matrix = new PairMatrix();
        matrix.addRound(
                List.of(
                        activity(StepTypes.RESTART, 0, 5),
                        activity(StepTypes.KILL, 4, 8),
                        activity(StepTypes.PAUSE, 5, 9)));
        assertEquals(List.of(new Pair("restart", "kill")), matrix.met());
    }

    private static Activity activity(StepType type, int from, int until) {
        return new Activity(type, Duration.ofSeconds(from), Duration.ofSeconds(until));
    }

    @Test
    void shorteningKeepsOnlyTheStepsThatTheFailureNeeds() {
        var needed = Set.of(StepTypes.ROTATE_CA, StepTypes.REVERT);
        Plan shortest = Shortener.shorten(plan(1, 30), plan -> plan.types().containsAll(needed));
        assertEquals(needed, Set.copyOf(shortest.types()));
        assertEquals(2, shortest.rounds().stream().mapToInt(round -> round.steps().size()).sum());
    }
}

package io.trireme.chaos.life.plan;

import io.trireme.chaos.life.plan.StepType.Stage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A source of rounds that prefers the pairs that have met least. The same arguments give the same
 * rounds. If the steps include an upgrade, the life begins with it, or with its abort.
 */
public final class Planner {
    public static final List<Integer> SIZES = List.of(1, 3, 5);

    private static final int OFFSET_MILLIS_MAX = 5000;
    private static final int LENGTH_MILLIS_MIN = 2000;
    private static final int LENGTH_MILLIS_MAX = 10_000;
    private static final int VARIANTS = 1000;

    private final int servers;
    private final SplittableRandom random;
    private final List<StepType> types = new ArrayList<>();
    private final PairMatrix expected = new PairMatrix();

    /**
     * @param available the steps to choose from, as far as the cluster is large enough for them
     * @param met the pairs of earlier lives
     */
    public Planner(long seed, int servers, List<StepType> available, PairMatrix met) {
        this.servers = servers;
        this.random = new SplittableRandom(seed);
        available.stream().filter(type -> type.serversMin() <= servers).forEach(types::add);
        expected.addAll(met);
    }

    public static Plan plan(
            long seed, int servers, List<StepType> available, PairMatrix met, int rounds) {
        var planner = new Planner(seed, servers, available, met);
        return new Plan(seed, servers, Stream.generate(planner::next).limit(rounds).toList());
    }

    /** Plans one or two operations, and one to three faults or accidents. */
    public Round next() {
        var chosen = new ArrayList<StepType>();
        boolean oldBuild = types.stream().anyMatch(type -> type.stage() == Stage.UPGRADE);
        choose(chosen, type -> type.isOperation() && (!oldBuild || type.stage() != Stage.ANY));
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            choose(chosen, type -> !type.isOperation());
        }
        if (!oldBuild
                && (random.nextInt(3) == 0
                        || chosen.stream()
                                .filter(StepType::isOperation)
                                .allMatch(type -> type.claims().isEmpty()))) {
            choose(chosen, StepType::isOperation);
        }
        Pair.among(chosen).forEach(pair -> expected.add(pair, 1));
        boolean upgraded = chosen.stream().anyMatch(type -> type.stage() == Stage.UPGRADE);
        types.removeIf(type -> type.stage() != Stage.ANY && (upgraded || chosen.contains(type)));
        return new Round(chosen.stream().map(this::place).toList());
    }

    private void choose(List<StepType> chosen, Predicate<StepType> wanted) {
        var candidates = new ArrayList<>(types);
        Collections.shuffle(candidates, random);
        List<StepType> partners = chosen.isEmpty() ? types : chosen;
        candidates.stream()
                .filter(wanted)
                .filter(type ->
                        chosen.stream().allMatch(other -> type.findConflict(other).isEmpty()))
                .map(type -> Map.entry(type, novelty(type, partners)))
                .max(Map.Entry.comparingByValue())
                .ifPresent(best -> chosen.add(best.getKey()));
    }

    /**
     * A score in which one new pair outweighs all others. It is an integer, so that equal scores
     * tie exactly.
     */
    private long novelty(StepType type, List<StepType> partners) {
        long score = 0;
        for (StepType partner : partners) {
            for (Pair pair : Pair.among(List.of(type, partner))) {
                int rounds = expected.count(pair);
                score +=
                        rounds == 0
                                ? (long) types.size() * Integer.MAX_VALUE
                                : Integer.MAX_VALUE / rounds;
            }
        }
        return score;
    }

    /** Most operations start first, because many refuse to start in a cluster with a fault. */
    private PlannedStep place(StepType type) {
        boolean first = type.isOperation() && !type.claims().isEmpty() && random.nextInt(4) > 0;
        return new PlannedStep(
                type,
                targets(type),
                first ? Duration.ZERO : millis(0, OFFSET_MILLIS_MAX),
                type.isOperation() ? Duration.ZERO : millis(LENGTH_MILLIS_MIN, LENGTH_MILLIS_MAX),
                random.nextInt(VARIANTS));
    }

    private Duration millis(int min, int max) {
        return Duration.ofMillis(random.nextInt(min, max));
    }

    private List<Integer> targets(StepType type) {
        int count =
                switch (type.reach()) {
                    case CLUSTER -> 0;
                    case ONE -> 1;
                    case MANY ->
                            List.of(1, 1, servers / 2 + 1, servers / 2 + 1, servers)
                                    .get(random.nextInt(5));
                };
        var positions = new ArrayList<>(IntStream.rangeClosed(1, servers).boxed().toList());
        Collections.shuffle(positions, random);
        return positions.stream().limit(count).sorted().toList();
    }
}

package io.trireme.deploy.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.Shortener;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.deploy.life.runtime.Simulated;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** Long searches with new seeds, and the replay of a plan. */
@ExtendWith(Simulated.class)
final class LifeSearchTest {
    private static final int LIVES_PER_PAIR_MAX = 500;

    @Test
    @Tag("on-request")
    @EnabledIfSystemProperty(named = "life.seconds", matches = ".+")
    void newSeedsKeepTheInvariants() throws IOException {
        List<StepType> types = chosenSteps();
        var search = new Search();
        for (var time = Stopwatch.createStarted();
                time.elapsed().toSeconds() < Long.getLong("life.seconds"); ) {
            // Failed commands count half, so that a pair that is often rejected does not fill the
            // plans.
            var weights = new PairMatrix();
            weights.addAll(search.met);
            weights.addAll(search.attempted);
            search.run(plan(search.seed, types, weights, Integer.getInteger("life.rounds", 6)));
        }
        search.report(types);
        if (isSet("life.pairs")) {
            for (Pair pair : search.met.missing(types)) {
                search.runUntilMet(pair, types);
            }
            search.report(types);
        }
        assertEquals(List.of(), search.failures, "the seeds that failed");
        if (isSet("life.pairs")) {
            assertEquals(List.of(), search.met.missing(types), "the pairs that never met");
        }
    }

    private static final class Search {
        private final PairMatrix met = new PairMatrix();
        private final PairMatrix attempted = new PairMatrix();
        private final List<Long> failures = new ArrayList<>();
        private final long first = Long.getLong("life.seed", 1);
        private long seed = first;
        private int rounds;

        void run(Plan plan) throws IOException {
            Life life = Life.of(plan);
            met.addAll(life.pairs());
            attempted.addAll(life.attempts());
            rounds += life.plan().rounds().size();
            if (life.failed()) {
                failures.add(seed);
                System.out.println(life.save());
            }
            seed++;
        }

        void runUntilMet(Pair pair, List<StepType> types) throws IOException {
            for (int attempt = 0; met.count(pair) == 0 && attempt < LIVES_PER_PAIR_MAX; attempt++) {
                System.out.printf("seed %d is for %s%n", seed, pair);
                run(PairPlans.plan(seed, pair, attempt, met.missing(types)));
            }
        }

        void report(List<StepType> types) {
            System.out.printf(
                    "%d lives, %d rounds, %d of %d pairs; not met: %s%n",
                    seed - first,
                    rounds,
                    met.met().size(),
                    Pair.among(types).size(),
                    met.missing(types));
        }
    }

    /** Every other life begins with an upgrade, and most have three servers. */
    static Plan plan(long seed, List<StepType> types, PairMatrix met, int rounds) {
        return Planner.plan(
                seed,
                List.of(3, 1, 3, 3, 5).get(Math.floorMod(seed, 5)),
                types.stream()
                        .filter(type -> seed % 2 == 0 || type.stage() == StepType.Stage.ANY)
                        .toList(),
                met,
                rounds);
    }

    @Test
    @Tag("on-request")
    @EnabledIfSystemProperty(named = "life.plan", matches = ".+")
    void savedPlansKeepTheInvariants() throws IOException {
        boolean failed = false;
        for (String file : System.getProperty("life.plan").split(",", -1)) {
            String text = Files.readString(Path.of(file));
            Life life = Life.of(PlanText.parse(text), Crash.parse(text));
            // A shorter plan has other writes, so its crash would be another.
            if (life.failed() && life.crash().equals(Crash.NONE) && isSet("life.shorten")) {
                life =
                        Life.of(
                                Shortener.shorten(
                                        life.plan(), shorter -> Life.of(shorter).failed()));
            }
            System.out.println(life.save());
            failed |= life.failed();
        }
        assertFalse(failed);
    }

    /** Only Maven gives a property without a value the value "true". */
    private static boolean isSet(String property) {
        return !System.getProperty(property, "false").equals("false");
    }

    private static List<StepType> chosenSteps() {
        return Life.stepTypes().stream()
                .filter(type -> type.name().matches(System.getProperty("life.steps", ".*")))
                .toList();
    }

    /** Runs each operation once for each of its crashes, or for a sample of so many. */
    @Test
    @Tag("on-request")
    @EnabledIfSystemProperty(named = "life.crashes", matches = ".+")
    void operationsSurviveACrashAfterEveryWrite() throws IOException {
        long seed = Long.getLong("life.seed", 1);
        int failures = 0;
        for (StepType type : chosenSteps().stream().filter(StepType::isOperation).toList()) {
            int servers = Math.max(type.serversMin(), Integer.getInteger("life.servers", 3));
            Life whole = Life.of(Planner.plan(seed, servers, List.of(type), new PairMatrix(), 1));
            if (whole.failed()) {
                fail(whole.save());
            }
            var crashes = new ArrayList<>(Crash.allOf(whole.writes()));
            var wanted = Pattern.compile(System.getProperty("life.writes", "")).asPredicate();
            crashes.removeIf(crash -> !wanted.test(whole.writes().get(crash.write())));
            Collections.shuffle(crashes, new SplittableRandom(seed));
            System.out.printf("%s has %d crashes%n", type, crashes.size());
            for (Crash crash : Iterables.limit(crashes, Integer.getInteger("life.crashes"))) {
                Life life = Life.of(whole.plan(), crash);
                if (life.failed()) {
                    failures++;
                    System.out.println(life.save());
                }
            }
        }
        assertEquals(0, failures);
    }
}

package io.trireme.deploy.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.base.Stopwatch;

import io.trireme.chaos.life.plan.Pair;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.PlanText;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.Shortener;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.deploy.life.runtime.Simulated;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Long searches with new seeds, and the replay of a plan. */
@ExtendWith(Simulated.class)
final class LifeSearchTest {
    @Test
    @EnabledIfSystemProperty(named = "life.seconds", matches = ".+")
    void newSeedsKeepTheInvariants() throws IOException {
        String names = System.getProperty("life.steps", ".*");
        List<StepType> types =
                Life.stepTypes().stream().filter(type -> type.name().matches(names)).toList();
        var met = new PairMatrix();
        var failures = new ArrayList<Long>();
        long first = Long.getLong("life.seed", 1);
        long seed = first;
        int rounds = 0;
        for (var time = Stopwatch.createStarted();
                time.elapsed().toSeconds() < Long.getLong("life.seconds");
                seed++) {
            Life life = Life.of(plan(seed, types, met, Integer.getInteger("life.rounds", 6)));
            met.addAll(life.pairs());
            rounds += life.plan().rounds().size();
            if (life.failed()) {
                failures.add(seed);
                System.out.println(life.save());
            }
        }
        System.out.printf(
                "%d lives, %d rounds, %d of %d pairs%n",
                seed - first, rounds, met.met().size(), Pair.among(types).size());
        assertEquals(List.of(), failures, "the seeds that failed");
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
    @EnabledIfSystemProperty(named = "life.plan", matches = ".+")
    void savedPlansKeepTheInvariants() throws IOException {
        boolean failed = false;
        for (String file : System.getProperty("life.plan").split(",", -1)) {
            Life life = Life.of(PlanText.parse(Files.readString(Path.of(file))));
            if (life.failed() && Boolean.getBoolean("life.shorten")) {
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
}

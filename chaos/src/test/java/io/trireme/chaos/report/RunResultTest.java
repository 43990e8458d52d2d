package io.trireme.chaos.report;

import static io.trireme.chaos.report.Results.run;
import static io.trireme.chaos.report.Results.scenario;
import static io.trireme.chaos.report.Verdict.FAILED;
import static io.trireme.chaos.report.Verdict.NOT_RUN;
import static io.trireme.chaos.report.Verdict.PASSED;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

final class RunResultTest {
    @Test
    void levelEndsBelowTheFirstScenarioThatWasNotRun() {
        RunResult run = run(scenario(0, PASSED), scenario(1, NOT_RUN), scenario(2, PASSED));

        assertEquals("This cluster reaches level 0", run.conclusion());
        assertEquals(Optional.of("Level 1 was not run: text-1"), run.nextLevel());
        assertEquals(PASSED, run.verdict());
    }

    @Test
    void levelNeedsAllOfItsScenarios() {
        RunResult run = run(scenario(0, PASSED), scenario(1, PASSED), scenario(1, FAILED));

        assertEquals(OptionalInt.of(0), run.levelReached());
        assertEquals(Optional.of("Level 1 failed: text-1"), run.nextLevel());
        assertEquals(FAILED, run.verdict());
    }

    @Test
    void selectedScenarioAloneProvesNoLevel() {
        RunResult run = run(scenario(4, PASSED));

        assertEquals(OptionalInt.empty(), run.levelReached());
        assertEquals(
                Optional.of("Level 0 was not run: its scenario was not selected"), run.nextLevel());
    }

    @Test
    void runInWhichNothingRanHasNotPassed() {
        assertEquals(NOT_RUN, run(scenario(0, NOT_RUN)).verdict());
    }

    @Test
    void highestLevelHasNoNext() {
        RunResult run =
                run(
                        "",
                        IntStream.rangeClosed(0, 6)
                                .mapToObj(level -> scenario(level, PASSED))
                                .toList());

        assertEquals(OptionalInt.of(6), run.levelReached());
        assertEquals(Optional.empty(), run.nextLevel());
    }
}

package io.trireme.chaos.report;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The result of one {@code trireme chaos run} or {@code life}.
 *
 * @param target a few words on the cluster, such as "throw-away cluster, 3 servers"
 * @param command the shell command that repeats the run, with its seed
 * @param scenarios in the order in which they ran, including those that were not run
 */
public record RunResult(
        long seed,
        String target,
        String command,
        Instant started,
        Duration duration,
        List<ScenarioResult> scenarios,
        Optional<LifeSummary> life) {
    public RunResult {
        scenarios = List.copyOf(scenarios);
    }

    public RunResult(
            long seed,
            String target,
            String command,
            Instant started,
            Duration duration,
            List<ScenarioResult> scenarios) {
        this(seed, target, command, started, duration, scenarios, Optional.empty());
    }

    /** The highest level N such that each of the levels 0 to N has scenarios and all passed. */
    public OptionalInt levelReached() {
        int level = 0;
        while (level <= Levels.HIGHEST && verdictOf(level) == Verdict.PASSED) {
            level++;
        }
        return level == 0 ? OptionalInt.empty() : OptionalInt.of(level - 1);
    }

    /**
     * Failed if a scenario failed, else passed if one passed, else not run. A life must also end.
     */
    public Verdict verdict() {
        if (count(Verdict.FAILED) > 0) {
            return Verdict.FAILED;
        }
        boolean cutShort = life.isPresent() && count(Verdict.NOT_RUN) > 0;
        return count(Verdict.PASSED) > 0 && !cutShort ? Verdict.PASSED : Verdict.NOT_RUN;
    }

    public long count(Verdict verdict) {
        return scenarios.stream().filter(scenario -> scenario.verdict() == verdict).count();
    }

    /** The conclusion, such as "This cluster reaches level 4". */
    public String conclusion() {
        if (life.isPresent()) {
            return switch (verdict()) {
                case PASSED -> "Every invariant held";
                case FAILED -> "An invariant did not hold";
                case NOT_RUN -> "The life did not run to its end";
            };
        }
        OptionalInt reached = levelReached();
        return reached.isPresent()
                ? "This cluster reaches level " + reached.getAsInt()
                : "This run proves no level";
    }

    /** One sentence on what keeps the run from the next level; empty at the highest. */
    public Optional<String> nextLevel() {
        int next = levelReached().orElse(-1) + 1;
        if (next > Levels.HIGHEST || life.isPresent()) {
            return Optional.empty();
        }
        Verdict verdict = verdictOf(next);
        String reason =
                scenariosOf(next).stream()
                        .filter(scenario -> scenario.verdict() == verdict)
                        .map(ScenarioResult::reason)
                        .findFirst()
                        .orElse("its scenario was not selected");
        return Optional.of(
                "Level %d %s: %s"
                        .formatted(
                                next,
                                verdict == Verdict.FAILED ? "failed" : "was not run",
                                reason));
    }

    List<ScenarioResult> scenariosOf(int level) {
        return scenarios.stream()
                .filter(scenario -> scenario.level().equals(OptionalInt.of(level)))
                .toList();
    }

    Verdict verdictOf(int level) {
        List<Verdict> verdicts = scenariosOf(level).stream().map(ScenarioResult::verdict).toList();
        if (verdicts.contains(Verdict.FAILED)) {
            return Verdict.FAILED;
        }
        return verdicts.isEmpty() || verdicts.contains(Verdict.NOT_RUN)
                ? Verdict.NOT_RUN
                : Verdict.PASSED;
    }
}

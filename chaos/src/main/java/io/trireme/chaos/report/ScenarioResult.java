package io.trireme.chaos.report;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * The result of one scenario.
 *
 * @param name the name on the command line
 * @param level the level that the scenario proves, if any
 * @param description one sentence on what the scenario does
 * @param reason why it failed, or what it needs in order to run; empty if it passed
 * @param samples every request of the workload, in any order
 * @param notes further facts about this run, one sentence each
 */
public record ScenarioResult(
        String name,
        OptionalInt level,
        String description,
        Verdict verdict,
        String reason,
        Duration duration,
        List<FaultResult> faults,
        List<Sample> samples,
        Operations operations,
        List<CheckResult> checks,
        List<String> notes) {
    public ScenarioResult {
        faults = List.copyOf(faults);
        samples = List.copyOf(samples);
        checks = List.copyOf(checks);
        notes = List.copyOf(notes);
    }

    /** A scenario that did not start. */
    public static ScenarioResult notRun(
            String name, OptionalInt level, String description, String reason) {
        return new ScenarioResult(
                name,
                level,
                description,
                Verdict.NOT_RUN,
                reason,
                Duration.ZERO,
                List.of(),
                List.of(),
                Operations.NONE,
                List.of(),
                List.of());
    }
}

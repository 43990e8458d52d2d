package io.trireme.chaos.report;

import io.trireme.chaos.report.FaultResult.Kind;
import io.trireme.chaos.report.Sample.Status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** Results for the tests of this package. */
final class Results {
    private Results() {}

    static RunResult run(ScenarioResult... scenarios) {
        return run("text", List.of(scenarios));
    }

    static RunResult run(String text, List<ScenarioResult> scenarios) {
        return new RunResult(
                Long.MAX_VALUE, text, text, Instant.EPOCH, Duration.ofSeconds(90), scenarios);
    }

    static ScenarioResult scenario(int level, Verdict verdict) {
        return scenario(level, verdict, "text-" + level);
    }

    /** A scenario of ten seconds, with the given text wherever there is text. */
    static ScenarioResult scenario(int level, Verdict verdict, String text) {
        return new ScenarioResult(
                text,
                OptionalInt.of(level),
                text,
                verdict,
                verdict == Verdict.PASSED ? "" : text,
                Duration.ofSeconds(10),
                List.of(
                        fault(
                                Kind.SILENCE,
                                text,
                                Map.of(
                                        Measured.CONTROLLERS,
                                        new Outage(Duration.ofSeconds(3), false))),
                        fault(
                                Kind.KILL,
                                text,
                                Map.of(Measured.WRITES, Outage.of(Duration.ofMillis(420))))),
                List.of(
                        write(1000, 1, Status.OK),
                        write(1010, 10, Status.OK),
                        write(1020, 40, Status.OK),
                        write(2000, 5, Status.FAILED),
                        write(2000, 1000, Status.UNKNOWN),
                        write(4000, 100, Status.OK)),
                new Operations(4, 1, 1, 0, verdict == Verdict.FAILED ? 1 : 0, 0),
                List.of(
                        new CheckResult(
                                text, text, verdict == Verdict.FAILED ? List.of(text) : List.of())),
                List.of(text));
    }

    private static FaultResult fault(Kind kind, String text, Map<Measured, Outage> outages) {
        return new FaultResult(
                kind, text, text, Duration.ofSeconds(2), Duration.ofSeconds(5), outages);
    }

    private static Sample write(long startMillis, long millis, Status status) {
        return new Sample(
                Measured.WRITES, Duration.ofMillis(startMillis), Duration.ofMillis(millis), status);
    }
}

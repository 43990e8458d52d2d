package io.trireme.chaos.life.run;

import io.trireme.chaos.life.check.Checker;
import io.trireme.chaos.life.check.Invariant;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.check.Observation.Unrecovered;
import io.trireme.chaos.life.check.Violation;
import io.trireme.chaos.life.plan.Activity;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.FaultResult;
import io.trireme.chaos.report.Measured;
import io.trireme.chaos.report.Operations;
import io.trireme.chaos.report.Sample;
import io.trireme.chaos.report.ScenarioResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.run.Progress;
import io.trireme.chaos.scenario.ScenarioFailure;
import io.trireme.chaos.targets.NotRunException;

import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** A life's clock, observations and timeline. Any thread may add to it. */
final class Journal {
    private final long startNanos = System.nanoTime();
    private final Checker checker = new Checker();
    private final Progress progress;

    // These belong to the present round.
    private final List<String> notes = new ArrayList<>();
    private final List<Sample> samples = new ArrayList<>();
    private final List<FaultResult> steps = new ArrayList<>();
    private Duration roundStart = Duration.ZERO;

    Journal(Progress progress) {
        this.progress = progress;
    }

    Duration now() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    Checker checker() {
        return checker;
    }

    void observe(Observation observation) {
        checker.observe(observation);
    }

    /** Notes carry the time of day, by which a reader finds the place in the servers' logs. */
    void log(String line) {
        synchronized (this) {
            notes.add(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + line);
        }
        progress.timed("  " + line);
    }

    /**
     * Runs a part of a round, and returns false after a failure, which the checker then reports.
     */
    boolean attempt(String what, Eventually.Task task) throws InterruptedException {
        try {
            task.run();
            return true;
        } catch (IOException | RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException(e.toString());
            }
            boolean explained =
                    e.getClass() == IOException.class
                            || e instanceof NotRunException
                            || e instanceof ScenarioFailure;
            String problem = what + " failed: " + (explained ? e.getMessage() : e);
            log(problem);
            observe(new Unrecovered(problem));
            return false;
        }
    }

    synchronized void addWrite(Duration sent, Sample.Status status) {
        samples.add(new Sample(Measured.WRITES, sent.minus(roundStart), now().minus(sent), status));
    }

    synchronized void addStep(Activity activity, List<String> targets) {
        FaultResult.Kind kind =
                activity.type().isOperation()
                        ? FaultResult.Kind.MAINTENANCE
                        : FaultResult.Kind.DEGRADATION;
        steps.add(
                new FaultResult(
                        kind,
                        activity.type().name(),
                        String.join(", ", targets),
                        activity.from().minus(roundStart),
                        activity.until().minus(roundStart),
                        Map.of()));
    }

    /** Judges the life so far, and begins the next round. */
    synchronized ScenarioResult conclude(String name, String description) {
        List<Violation> violations = checker.check();
        var checks = new ArrayList<CheckResult>();
        for (Invariant invariant : checker.invariants()) {
            checks.add(
                    new CheckResult(
                            invariant.name(),
                            invariant.promise(),
                            violations.stream()
                                    .filter(one -> one.invariant().equals(invariant.name()))
                                    .map(Violation::message)
                                    .toList()));
        }
        steps.sort(Comparator.comparing(FaultResult::start));
        var result =
                new ScenarioResult(
                        name,
                        OptionalInt.empty(),
                        description,
                        violations.isEmpty() ? Verdict.PASSED : Verdict.FAILED,
                        violations.stream()
                                .map(Violation::toString)
                                .collect(Collectors.joining("\n")),
                        now().minus(roundStart),
                        steps,
                        samples,
                        Operations.NONE,
                        checks,
                        notes);
        notes.clear();
        samples.clear();
        steps.clear();
        roundStart = now();
        return result;
    }
}

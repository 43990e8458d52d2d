package io.trireme.chaos.scenario;

import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.FaultResult;
import io.trireme.chaos.report.Operations;
import io.trireme.chaos.report.Sample;
import io.trireme.chaos.report.ScenarioResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.NotRunException;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One execution of a scenario, from the start of its load to its result. */
public final class ScenarioRun {
    private final Session session;
    private final Scenario scenario;
    private final long startNanos = System.nanoTime();
    private final List<FaultResult> faults = new ArrayList<>();
    private final List<CheckResult> checks = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private List<Sample> samples = List.of();
    private Operations operations = Operations.NONE;
    private Verdict verdict = Verdict.PASSED;
    private String reason = "";

    private ScenarioRun(Session session, Scenario scenario) {
        this.session = session;
        this.scenario = scenario;
    }

    /** Runs a scenario on a whole cluster. After an interrupt, its faults stay in the cleanup. */
    public static ScenarioResult run(Session session, Scenario scenario)
            throws InterruptedException {
        var run = new ScenarioRun(session, scenario);
        run.attempt(run::runUnderLoad);
        return new ScenarioResult(
                scenario.name(),
                scenario.level(),
                scenario.description(),
                run.verdict,
                run.reason,
                Duration.ofNanos(System.nanoTime() - run.startNanos),
                run.faults,
                run.samples,
                run.operations,
                run.checks,
                run.notes);
    }

    private void runUnderLoad() throws InterruptedException {
        int earlierSteps = session.cleanup().pending().size();
        var survivor = new Survivor(session);
        try (var load = Load.start(session, scenario.name(), survivor)) {
            var context = new ScenarioContext(session, scenario.name(), load, survivor);
            attempt(() -> {
                context.awaitLoad();
                scenario.run(context);
                for (Fault fault : context.faults) {
                    fault.heal();
                }
            });
            context.faults.forEach(fault -> fault.result(startNanos).ifPresent(faults::add));
            context.faults.forEach(fault -> fault.findDegradation().ifPresent(load.status()::add));
            notes.addAll(context.notes);
            context.checks.forEach(this::addCheck);
            attempt(() -> repairAndCheck(context, earlierSteps));
            attempt(() -> checkStatus(load));
            samples = load.measurements().samples(startNanos);
        }
    }

    private void repairAndCheck(ScenarioContext context, int earlierSteps)
            throws InterruptedException {
        List<String> unrepaired = session.cleanup().runAllBut(earlierSteps);
        if (!unrepaired.isEmpty()) {
            throw new NotRunException(String.join("; ", unrepaired));
        }
        context.awaitWhole();
        context.awaitEveryClient();
        context.load.probes().close();
        var history = new HistoryChecks(context.load.workload().judge());
        operations = history.operations();
        history.checks().forEach(this::addCheck);
    }

    private void checkStatus(Load load) {
        CheckResult check = load.status().check();
        session.progress().accept("status: " + check.summary());
        addCheck(check);
    }

    private void addCheck(CheckResult check) {
        checks.add(check);
        if (!check.findings().isEmpty()) {
            conclude(Verdict.FAILED, check.name() + ": " + check.findings().getFirst());
        }
    }

    private void attempt(Cleanup.Step step) throws InterruptedException {
        try {
            step.run();
        } catch (ScenarioFailure e) {
            conclude(Verdict.FAILED, e.getMessage());
        } catch (AssertionError e) {
            // The workload's way to report a response that no outage explains.
            String cause = Optional.ofNullable(e.getCause()).map(one -> ": " + one).orElse("");
            conclude(Verdict.FAILED, e.getMessage() + cause);
        } catch (NotRunException e) {
            conclude(Verdict.NOT_RUN, e.getMessage());
        } catch (IOException | RuntimeException e) {
            conclude(Verdict.NOT_RUN, e.toString());
        }
    }

    /** The first reason stands, except that a failure outweighs a problem of the test. */
    private void conclude(Verdict found, String why) {
        if (verdict == Verdict.PASSED || (verdict == Verdict.NOT_RUN && found == Verdict.FAILED)) {
            if (!reason.isEmpty()) {
                notes.add(reason);
            }
            verdict = found;
            reason = why;
        } else if (checks.stream().allMatch(check -> check.findings().isEmpty())) {
            notes.add(why);
        }
    }
}

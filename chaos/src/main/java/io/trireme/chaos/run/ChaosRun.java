package io.trireme.chaos.run;

import io.trireme.chaos.report.Report;
import io.trireme.chaos.report.RunResult;
import io.trireme.chaos.report.ScenarioResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.scenario.Scenario;
import io.trireme.chaos.scenario.ScenarioRun;
import io.trireme.chaos.scenario.Session;
import io.trireme.chaos.scenario.Waiting;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.ClusterApi;
import io.trireme.chaos.targets.Launcher;
import io.trireme.chaos.targets.LocalTarget;
import io.trireme.chaos.targets.NotRunException;
import io.trireme.chaos.targets.Target;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One {@code trireme chaos run}. */
public final class ChaosRun {
    private static final Duration WHOLE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);

    private final Options options;
    private final Progress progress;
    private final Cleanup cleanup = new Cleanup();
    private final RunSupervisor supervisor;

    // The scenarios' thread owns these fields until it has ended.
    private final List<ScenarioResult> results = new ArrayList<>();
    private String targetDescription = "no cluster";
    private String stopReason = "the run ended early";
    private boolean complete = true;

    /**
     * @param command the shell command that repeats the run
     * @param report the directory for the report
     */
    public record Options(
            Selection selection,
            long seed,
            Launcher launcher,
            String command,
            Optional<Path> report) {}

    /** Starts or finds the cluster to test. */
    public interface TargetSource {
        Target open(Cleanup cleanup) throws IOException;
    }

    public ChaosRun(Options options, Progress progress) {
        this.options = options;
        this.progress = progress;
        this.supervisor = new RunSupervisor(progress, cleanup);
    }

    /**
     * Runs the scenarios, undoes everything, and returns the exit code.
     *
     * @param json receives the content of {@code report.json}, also after an interrupt
     */
    public int execute(TargetSource source, Consumer<String> json) throws InterruptedException {
        Instant started = Instant.now();
        long startNanos = System.nanoTime();
        return supervisor.execute(
                () -> work(source),
                () -> conclude(started, Duration.ofNanos(System.nanoTime() - startNanos), json));
    }

    private void work(TargetSource source) {
        try {
            Target target = source.open(cleanup);
            targetDescription = target.description();
            progress.timed(targetDescription + "; seed " + options.seed());
            runScenarios(target);
            return;
        } catch (InterruptedException _) {
            stopReason = "the run was interrupted";
        } catch (NotRunException e) {
            stopReason = e.getMessage();
        } catch (IOException | RuntimeException e) {
            stopReason = e.toString();
        }
        progress.timed("stopped: " + stopReason);
    }

    private void runScenarios(Target target) throws IOException, InterruptedException {
        var cluster = new ClusterApi(target.endpoints());
        cleanup.add("close the connections", cluster::close);
        requireWhole(cluster);
        var session =
                new Session(
                        target,
                        cluster,
                        options.launcher(),
                        cleanup,
                        RunNamespace.create(target, cluster, cleanup),
                        options.seed(),
                        RECOVERY_TIMEOUT,
                        line -> progress.timed("  " + line));
        for (Scenario scenario : options.selection().reported()) {
            results.add(run(session, scenario));
            keepLogs(target);
        }
    }

    private ScenarioResult run(Session session, Scenario scenario)
            throws IOException, InterruptedException {
        if (!options.selection().includes(scenario)) {
            return notRun(scenario, scenario.name() + " was not selected");
        }
        Optional<String> needs = options.selection().needs(scenario, session.target());
        ScenarioResult result;
        if (needs.isPresent()) {
            complete &= options.selection().names().isEmpty();
            result = notRun(scenario, "it needs " + needs.get());
        } else {
            requireWhole(session.cluster());
            String level =
                    scenario.level().isPresent()
                            ? " (level " + scenario.level().getAsInt() + ")"
                            : "";
            progress.timed(scenario.name() + level + ": " + scenario.description());
            if (session.target().prepare(scenario.actions(), options.seed())) {
                requireWhole(session.cluster());
            }
            result = ScenarioRun.run(session, scenario);
            complete &= result.verdict() != Verdict.NOT_RUN;
        }
        progress.timed(
                scenario.name()
                        + switch (result.verdict()) {
                            case PASSED -> " passed";
                            case FAILED -> " FAILED: " + result.reason();
                            case NOT_RUN -> " not run: " + result.reason();
                        });
        return result;
    }

    /** A fault on top of another could cost the cluster its quorum. */
    private static void requireWhole(ClusterApi cluster) throws InterruptedException {
        Optional<String> problem = Waiting.until(WHOLE_TIMEOUT, cluster::findProblem);
        if (problem.isPresent()) {
            throw new NotRunException("the cluster is not healthy: " + problem.get());
        }
    }

    /** The logs of a throw-away cluster would be deleted with it. */
    private void keepLogs(Target target) throws IOException {
        if (results.getLast().verdict() == Verdict.FAILED
                && options.report().isPresent()
                && target instanceof LocalTarget local
                && local.disposable()) {
            local.copyLogs(options.report().get().resolve("logs"));
        }
    }

    private Verdict conclude(Instant started, Duration duration, Consumer<String> json) {
        List<Scenario> reported = options.selection().reported();
        for (Scenario scenario : reported.subList(results.size(), reported.size())) {
            complete &= !options.selection().includes(scenario);
            results.add(notRun(scenario, stopReason));
        }
        var result =
                new RunResult(
                        options.seed(),
                        targetDescription,
                        options.command(),
                        started,
                        duration,
                        results);
        progress.line("");
        progress.line(
                "%d passed, %d failed, %d not run. To repeat: %s"
                        .formatted(
                                result.count(Verdict.PASSED),
                                result.count(Verdict.FAILED),
                                result.count(Verdict.NOT_RUN),
                                options.command()));
        options.report().ifPresent(directory -> supervisor.write(result, directory));
        progress.line(result.conclusion() + ".");
        result.nextLevel().ifPresent(progress::line);
        json.accept(Report.json(result));
        if (!complete) {
            supervisor.markIncomplete();
        }
        return result.verdict();
    }

    private static ScenarioResult notRun(Scenario scenario, String reason) {
        return ScenarioResult.notRun(
                scenario.name(), scenario.level(), scenario.description(), reason);
    }
}

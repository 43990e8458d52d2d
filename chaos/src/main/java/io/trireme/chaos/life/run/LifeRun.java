package io.trireme.chaos.life.run;

import io.trireme.chaos.life.LifeCluster;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.Planner;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.Shortener;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.report.CheckResult;
import io.trireme.chaos.report.LifeSummary;
import io.trireme.chaos.report.Report;
import io.trireme.chaos.report.RunResult;
import io.trireme.chaos.report.ScenarioResult;
import io.trireme.chaos.report.Verdict;
import io.trireme.chaos.run.Progress;
import io.trireme.chaos.run.RunSupervisor;
import io.trireme.chaos.targets.Cleanup;
import io.trireme.chaos.targets.NotRunException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One {@code trireme chaos life}: a life, the search for a shorter one if it fails, and the report.
 */
public final class LifeRun {
    private final Options options;
    private final Progress progress;
    private final Cleanup cleanup = new Cleanup();
    private final RunSupervisor supervisor;

    // The worker's thread owns these fields until it has ended.
    private RunResult result;
    private boolean interrupted;

    /**
     * @param steps those that the planner may choose
     * @param length no new round starts after this time, except in a replay
     * @param earlier the pairs that have met in other lives
     * @param command the shell command that repeats the life from {@code plan.txt}
     */
    public record Options(
            LifeCluster.Options cluster,
            List<StepType> steps,
            Duration length,
            Optional<Plan> replay,
            boolean shorten,
            PairMatrix earlier,
            String command,
            Optional<Path> report) {}

    public LifeRun(Options options, Progress progress) {
        this.options = options;
        this.progress = progress;
        this.supervisor = new RunSupervisor(progress, cleanup);
    }

    /**
     * Runs the life, deletes its cluster, and returns the exit code.
     *
     * @param json receives the content of {@code report.json}, also after an interrupt
     */
    public int execute(Consumer<String> json) throws InterruptedException {
        return supervisor.execute(this::work, () -> conclude(json));
    }

    private void work() {
        result = live(options.replay(), _ -> true);
        if (options.shorten() && result.verdict() == Verdict.FAILED) {
            var _ = Shortener.shorten(result.life().orElseThrow().plan(), this::failsAlike);
        }
    }

    /**
     * Tries a shorter plan. If it breaks the same invariant, its result replaces the longer one's.
     */
    private boolean failsAlike(Plan plan) {
        if (interrupted) {
            return false;
        }
        progress.timed(
                "trying a shorter plan: " + plan.rounds().stream().map(Round::types).toList());
        Predicate<ScenarioResult> alike =
                last -> findBroken(last).equals(findBroken(result.scenarios().getLast()));
        RunResult shorter = live(Optional.of(plan), alike);
        if (!alike.test(shorter.scenarios().getLast())) {
            return false;
        }
        result = shorter;
        return true;
    }

    private static Optional<String> findBroken(ScenarioResult part) {
        return part.checks().stream()
                .filter(check -> check.verdict() == Verdict.FAILED)
                .map(CheckResult::name)
                .findFirst();
    }

    /**
     * @param reported whether a failure will be in the report, which then needs its logs
     */
    private RunResult live(Optional<Plan> replay, Predicate<ScenarioResult> reported) {
        Instant started = Instant.now();
        LifeCluster.Options cluster = options.cluster();
        String target =
                "throw-away cluster, "
                        + cluster.servers()
                        + (cluster.servers() == 1 ? " server" : " servers")
                        + (cluster.realNodes() ? ", real nodes" : "");
        var parts = new ArrayList<ScenarioResult>();
        Optional<Life> life = Optional.empty();
        try {
            supervisor.cleanUp();
            progress.timed("starting a " + target + "; seed " + cluster.seed());
            life = Optional.of(Life.start(cluster, options.steps(), progress, cleanup));
            life.get().observeStart();
            runRounds(life.get(), rounds(life.get().summary(options.earlier()), replay), parts);
        } catch (InterruptedException _) {
            interrupted = true;
            parts.add(stopped("the run was interrupted"));
        } catch (IOException | RuntimeException e) {
            interrupted = Thread.interrupted();
            parts.add(stopped(e instanceof NotRunException ? e.getMessage() : e.toString()));
        }
        boolean wantsLogs =
                switch (parts.getLast().verdict()) {
                    case PASSED -> false;
                    case FAILED -> true;
                    case NOT_RUN -> options.report().isPresent();
                };
        if (wantsLogs && reported.test(parts.getLast())) {
            life.ifPresent(this::keepLogs);
        }
        LifeSummary summary =
                life.map(one -> one.summary(options.earlier()))
                        .orElseGet(() ->
                                new LifeSummary(
                                        replay.orElse(
                                                new Plan(
                                                        cluster.seed(),
                                                        cluster.servers(),
                                                        List.of())),
                                        List.of(),
                                        new TreeMap<>(),
                                        new PairMatrix(),
                                        options.earlier()));
        return new RunResult(
                cluster.seed(),
                target,
                options.command(),
                started,
                Duration.between(started, Instant.now()),
                parts,
                Optional.of(summary));
    }

    private Iterator<Round> rounds(LifeSummary start, Optional<Plan> replay) {
        var byNeed = new TreeMap<String, List<String>>();
        start.leftOut()
                .forEach((step, needs) ->
                        byNeed.computeIfAbsent(needs, _ -> new ArrayList<>()).add(step));
        byNeed.forEach((needs, steps) ->
                progress.timed(
                        "skipping the steps that need " + needs + ": " + String.join(", ", steps)));
        if (replay.isPresent()) {
            if (!start.steps().containsAll(replay.get().types())) {
                throw new NotRunException("the plan has a step that cannot run here");
            }
            return replay.get().rounds().iterator();
        }
        if (start.steps().isEmpty()) {
            throw new NotRunException("none of the steps can run here");
        }
        var planner =
                new Planner(
                        start.plan().seed(),
                        start.plan().servers(),
                        start.steps(),
                        options.earlier());
        long startNanos = System.nanoTime();
        return Stream.generate(planner::next)
                .takeWhile(round ->
                        !round.steps().isEmpty()
                                && System.nanoTime() - startNanos < options.length().toNanos())
                .takeWhile(_ -> hasHeapLeft())
                .iterator();
    }

    /** The disks and the bucket are in the heap, and a JVM that runs out of it cannot clean up. */
    private boolean hasHeapLeft() {
        Runtime runtime = Runtime.getRuntime();
        runtime.gc();
        if (runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 3 * 2) {
            return true;
        }
        progress.timed(
                "no further round fits into the heap; raise TRIREME_HEAP_MAX for a longer life");
        return false;
    }

    private void runRounds(Life life, Iterator<Round> rounds, List<ScenarioResult> parts)
            throws IOException, InterruptedException {
        while (rounds.hasNext()) {
            Round round = rounds.next();
            String name = "round " + (parts.size() + 1);
            progress.timed(
                    name
                            + ": "
                            + round.types().stream()
                                    .map(StepType::name)
                                    .collect(Collectors.joining(", ")));
            parts.add(life.run(name, round));
            if (parts.getLast().verdict() == Verdict.FAILED) {
                progress.timed(name + " FAILED");
                return;
            }
            progress.timed(name + " passed");
        }
        progress.timed("final checks: restores of earlier moments, and leaks");
        parts.add(life.end());
    }

    private void keepLogs(Life life) {
        try {
            Path directory =
                    options.report().isPresent()
                            ? options.report().get().resolve("logs")
                            : Files.createTempDirectory("trireme-life-logs-");
            life.copyLogs(directory);
            progress.timed("the logs are in " + directory.toAbsolutePath());
        } catch (IOException e) {
            progress.line("WARNING: cannot keep the logs: " + e);
        }
    }

    private ScenarioResult stopped(String reason) {
        progress.timed("stopped: " + reason);
        return ScenarioResult.notRun(
                "the rest", OptionalInt.empty(), "The life stopped early.", reason);
    }

    private Verdict conclude(Consumer<String> json) {
        LifeSummary life = result.life().orElseThrow();
        progress.line("");
        if (result.verdict() == Verdict.FAILED) {
            progress.line(result.scenarios().getLast().reason() + "\n");
            progress.line("# plan.txt\n" + life.plan());
            progress.line("To repeat: " + options.command());
            if (!options.shorten()) {
                progress.line("Add --shorten to look for a shorter plan that fails.");
            }
        }
        options.report().ifPresent(directory -> supervisor.write(result, directory));
        progress.line(result.conclusion() + "; " + life.coverage() + ".");
        json.accept(Report.json(result));
        return result.verdict();
    }
}

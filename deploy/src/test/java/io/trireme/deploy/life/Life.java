package io.trireme.deploy.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Joiner;
import com.google.common.base.Throwables;
import com.google.common.collect.Maps;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.check.Violation;
import io.trireme.chaos.life.plan.PairMatrix;
import io.trireme.chaos.life.plan.Plan;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.pki.PrivateFolder;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.deploy.life.runtime.Work;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/**
 * The outcome of a plan in memory.
 *
 * @param plan up to the round that failed
 * @param attempts the pairs, with those whose command failed
 * @param failure the checker's findings or an exception; empty if the life passed
 */
public record Life(
        Plan plan,
        Crash crash,
        PairMatrix pairs,
        PairMatrix attempts,
        List<String> writes,
        List<String> trace,
        String failure) {
    private static final Path MEMORY = Path.of("/dev/shm");

    /** The steps that have a simulation. */
    public static List<StepType> stepTypes() {
        var simulated = new HashSet<StepType>();
        require(() -> simulated.addAll(steps(World.create(Features::all)).keySet()));
        return StepTypes.ALL.stream().filter(simulated::contains).toList();
    }

    public static Life of(Plan plan) {
        return of(plan, Crash.NONE);
    }

    public static Life of(Plan plan, Crash crash) {
        if (!Installer.hasFounders()) {
            require(() -> new Installer(World.create(_ -> List.of())).issueFounders());
        }
        var pairs = new PairMatrix();
        var attempts = new PairMatrix();
        var begun = new ArrayList<Round>();
        var violations = new ArrayList<Violation>();
        var writes = new ArrayList<String>();
        BiConsumer<SimulatedProcess, String> onWrite =
                (process, what) -> {
                    writes.add(what);
                    if (writes.size() - 1 == crash.write()) {
                        crash.strike(process, what);
                    }
                };
        Optional<Throwable> thrown =
                simulate(
                        plan.seed(),
                        () -> {
                            World world = World.create(Features::all);
                            Map<StepType, Step> steps = steps(world);
                            steps.values()
                                    .forEach(step ->
                                            step.invariants().forEach(world.checker()::register));
                            new Installer(world).found(plan.servers());
                            assertEquals(List.of(), SimulatedRound.settle(world));
                            while (violations.isEmpty() && begun.size() < plan.rounds().size()) {
                                begun.add(plan.rounds().get(begun.size()));
                                world.scheduler().trace("round " + begun.size());
                                var round = new SimulatedRound(world, begun.getLast(), steps);
                                pairs.addRound(round.run(onWrite));
                                attempts.addRound(round.attempts());
                                violations.addAll(world.checker().check());
                            }
                        });
        return new Life(
                plan.withRounds(begun),
                crash,
                pairs,
                attempts,
                writes,
                Scheduler.current().trace(),
                thrown.map(Throwables::getStackTraceAsString)
                        .orElse(Joiner.on('\n').join(violations)));
    }

    public boolean failed() {
        return !failure.isEmpty();
    }

    /** Writes the plan and the trace to files, and returns a description that names them. */
    public String save() throws IOException {
        String text = plan.toString() + crash;
        String name = "%d-%08x".formatted(plan.seed(), text.hashCode());
        Path file =
                Files.createDirectories(Path.of("target/life").toAbsolutePath())
                        .resolve(name + ".plan");
        Files.writeString(file, text);
        Files.write(file.resolveSibling(name + ".trace"), trace);
        return "%s%n%sReplay it with -Dlife.plan=%s; the trace is beside that file."
                .formatted(failure, text, file);
    }

    private static Map<StepType, Step> steps(World world) {
        return Maps.uniqueIndex(
                world.features().stream().flatMap(one -> one.steps().stream()).toList(),
                Step::type);
    }

    private static void require(Work work) {
        simulate(0, work)
                .ifPresent(cause -> {
                    throw new AssertionError(cause);
                });
    }

    private static Optional<Throwable> simulate(long seed, Work work) {
        Cryptography.beginLife();
        try (var _ = new TraceAppender()) {
            Path parent =
                    Files.isWritable(MEMORY)
                            ? MEMORY
                            : Path.of(System.getProperty("java.io.tmpdir"));
            // A name of constant length, because stored values contain paths.
            Path directory =
                    Files.createDirectory(
                            parent.toRealPath()
                                    .resolve(
                                            "life-%010d".formatted(ProcessHandle.current().pid())));
            try {
                return new Scheduler(seed, directory).run(work);
            } finally {
                PrivateFolder.delete(directory);
            }
        } catch (IOException | InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }
}

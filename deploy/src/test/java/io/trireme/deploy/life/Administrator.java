package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.Endpoint;
import io.trireme.config.pki.ClusterPki;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.runtime.Hardware;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.deploy.life.runtime.Work;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

import javax.net.ssl.SSLContext;

/** The person at the terminal, who may interrupt a command or type it twice. */
public final class Administrator implements Feature {
    private static final Duration COMMAND_LIMIT = Duration.ofHours(1);
    private static final Duration START_LIMIT = Duration.ofSeconds(20);

    private final World world;
    private final Hardware computer;
    private final List<BooleanSupplier> requestsDone = new ArrayList<>();
    private Optional<StepContext> interruption = Optional.empty();
    private Optional<StepContext> repetition = Optional.empty();

    Administrator(World world) {
        this.world = world;
        this.computer = () -> world.scheduler().directory().resolve("laptop");
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(
                        StepTypes.COMMAND_INTERRUPTED,
                        context -> interruption = Optional.of(context),
                        this::awaitCommands,
                        _ -> interruption = Optional.empty()),
                new SimpleStep(
                        StepTypes.COMMAND_TWICE,
                        context -> repetition = Optional.of(context),
                        this::awaitCommands,
                        _ -> repetition = Optional.empty()));
    }

    /** A request outlives a command that is interrupted, and may still start an operation. */
    void track(BooleanSupplier done) {
        requestsDone.add(done);
    }

    @Override
    public List<Observation.OperationResult> results() {
        requestsDone.removeIf(BooleanSupplier::getAsBoolean);
        return List.of(
                new Observation.OperationResult("a request", requestsDone.isEmpty(), Map.of()));
    }

    private void awaitCommands(StepContext context) throws InterruptedException {
        context.awaitOperations(COMMAND_LIMIT);
    }

    /** A client of all members, with the admin certificate of one of them. */
    public AdminClient client() {
        return new AdminClient(() ->
                Endpoint.of(
                        world.members().stream().map(Machine::api).toList(),
                        credentials(pickInstalled())));
    }

    /** A machine that has yet to join has no admin certificate. */
    private Machine pickInstalled() {
        List<Machine> installed =
                world.members().stream()
                        .filter(one -> Files.exists(one.files().serverConfig()))
                        .toList();
        return world.pick(installed.isEmpty() ? world.members() : installed);
    }

    /** A client of one server, with that machine's admin certificate. */
    public AdminClient client(Machine machine) {
        return new AdminClient(() -> Endpoint.of(List.of(machine.api()), credentials(machine)));
    }

    private static SSLContext credentials(Machine machine) throws IOException {
        var admin = ClusterPki.admin(machine.pkiDir());
        return Https.mutual(admin.ca(), admin.certificate(), admin.key());
    }

    /** Repeats a request through an election, as the commands do. */
    public static <T> T retry(Wait.Attempt<T, IOException> request)
            throws IOException, InterruptedException {
        return Wait.upTo(Duration.ofSeconds(15))
                .every(Duration.ofMillis(500))
                .retry(
                        request,
                        e -> e instanceof IOException && !(e instanceof ClientErrorException));
    }

    public boolean type(StepContext context, Work command) {
        return type(context, computer, command);
    }

    /**
     * Begins an operation's step, and runs its command with the round's accident. Returns whether a
     * run succeeded. The step counts for pairs only if one did, or was cut off after it had
     * written.
     */
    public boolean type(StepContext context, Hardware where, Work command) {
        context.begin();
        String name = context.planned().type().name();
        var runs = new ArrayList<>(List.of(start(name, where, command)));
        var writers = new HashSet<SimulatedProcess>();
        BiConsumer<SimulatedProcess, String> listener = (process, _) -> writers.add(process);
        world.writeListeners().add(listener);
        interruption.ifPresent(accident -> interrupt(runs.getFirst().process(), accident));
        repetition.ifPresent(accident -> {
            world.scheduler()
                    .sleep(Duration.ofMillis(accident.planned().choose(List.of(0, 20, 1000))));
            accident.begin();
            runs.add(start(name + " again", where, command));
        });
        boolean succeeded = runs.stream().map(this::await).reduce(false, Boolean::logicalOr);
        world.writeListeners().remove(listener);
        // An interrupted command takes time to exit, or it would end just as its accident begins.
        interruption.ifPresent(_ -> world.scheduler().sleep(Duration.ofMillis(1)));
        if (!succeeded
                && runs.stream()
                        .allMatch(
                                run -> run.result().isDone() || !writers.contains(run.process()))) {
            context.cancelBegin(Duration.ZERO);
        }
        return succeeded;
    }

    /** Runs a command without an accident, and returns whether it succeeded. */
    public boolean run(String name, Hardware where, Work command) {
        return await(start(name, where, command));
    }

    public boolean run(String name, Work command) {
        return run(name, computer, command);
    }

    /** Runs a command, and once more if it fails, since servers may still be starting. */
    public void runWithRetry(String name, Hardware where, Work command) {
        if (!run(name, where, command)) {
            world.scheduler().sleep(START_LIMIT);
            run(name, where, command);
        }
    }

    /** Runs a command that prepares a step. The cluster is healthy then, so it must succeed. */
    void prepare(String name, Work command) {
        if (!run(name, command)) {
            world.observe(new Observation.Unrecovered(name + " has failed on a healthy cluster"));
        }
    }

    private record Run(SimulatedProcess process, CompletableFuture<Boolean> result) {}

    private Run start(String name, Hardware where, Work command) {
        var process = new SimulatedProcess("command " + name, where);
        if (where instanceof Machine machine) {
            machine.host(process);
        }
        return new Run(
                process,
                process.submit(() -> {
                    command.run();
                    return true;
                }));
    }

    private void interrupt(SimulatedProcess command, StepContext accident) {
        var left = new AtomicInteger(accident.planned().choose(List.of(1, 1, 2, 2, 3, 5, 13)));
        BiConsumer<SimulatedProcess, String> listener =
                (process, what) -> {
                    if (process.equals(command) && left.decrementAndGet() == 0) {
                        accident.begin();
                        command.exit("interrupted after " + what);
                    }
                };
        world.writeListeners().add(listener);
        command.onExit(() -> world.writeListeners().remove(listener));
    }

    private boolean await(Run run) {
        if (!world.scheduler()
                .park(COMMAND_LIMIT, () -> run.result().isDone() || !run.process().isAlive())) {
            throw new AssertionError(run.process().name() + " hangs");
        }
        if (run.result().isCompletedExceptionally()) {
            Throwable failure = run.result().exceptionNow();
            // The product reports what it expects with exceptions of its own.
            if (failure instanceof RuntimeException
                    && !(failure instanceof UncheckedIOException)
                    && failure.getClass().getName().startsWith("java.")) {
                throw new AssertionError(run.process().name() + " has crashed", failure);
            }
            run.process().exit(failure.toString());
        }
        run.process().exit("done");
        return run.result().state() == Future.State.SUCCESS;
    }
}

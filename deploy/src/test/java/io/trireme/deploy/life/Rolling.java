package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.report.Problem;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.life.runtime.Work;
import io.trireme.operations.OperationStatus;
import io.trireme.operations.Operations;
import io.trireme.operations.OperationsClient;
import io.trireme.operations.Progress;
import io.trireme.operations.restart.RestartKind;
import io.trireme.store.StoreException;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Rolling operations: the command that starts one, the restart, and the check that an operation did
 * what its end claims.
 */
public final class Rolling implements Feature {
    /** An administrator watches for so long before looking at the faults. */
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final World world;
    private final Map<ServerProcess, ServerOperations> servers = new HashMap<>();
    private Optional<Before> before = Optional.empty();
    private boolean reverts;
    private int losses;
    private int resumptions;

    /** What a server has of the thing that an operation changes. */
    interface Reading {
        String of(ServerProcess server) throws IOException;
    }

    private record Before(
            StepContext context,
            Reading reading,
            Map<String, String> values,
            Optional<String> operation) {}

    Rolling(World world) {
        this.world = world;
    }

    @Override
    public void start(ServerProcess server) {
        servers.put(server, new ServerOperations(world, server));
    }

    @Override
    public List<Step> steps() {
        return List.of(
                step(
                        StepTypes.RESTART,
                        server -> server.started().toString(),
                        _ -> {},
                        _ -> operate(RestartKind.NAME, Map.of())));
    }

    Step step(
            StepType type,
            Reading reading,
            SimpleStep.Phase preparation,
            SimpleStep.Phase command) {
        return new SimpleStep(
                type,
                context -> {
                    preparation.run(context);
                    before =
                            Optional.of(
                                    new Before(
                                            context,
                                            reading,
                                            read(reading),
                                            findLast().map(OperationStatus::id)));
                },
                context -> {
                    if (!world.administrator().type(context, () -> command.run(context))) {
                        var _ =
                                Wait.upTo(PATIENCE)
                                        .reaches(() ->
                                                findLast().filter(Rolling::advances).isEmpty());
                    }
                },
                _ -> {});
    }

    Map<String, String> read(Reading reading) throws IOException {
        var values = new TreeMap<String, String>();
        for (ServerProcess server : world.servers()) {
            values.put(server.name(), reading.of(server));
        }
        return values;
    }

    /** Starts an operation and watches it, as its command does. */
    void operate(String kind, Map<String, String> parameters)
            throws IOException, InterruptedException {
        watch(submit(kind, parameters), _ -> false);
    }

    String submit(String kind, Map<String, String> parameters)
            throws IOException, InterruptedException {
        OperationsClient client = client();
        var request = new Operations.Request(kind, parameters, true);
        var plan = Administrator.retry(() -> client.plan(request));
        if (plan.steps().isEmpty()) {
            throw new RejectedException("nothing to do");
        }
        var submission =
                new Operations.Submission(UUID.randomUUID().toString(), request, plan.digest());
        return Administrator.retry(() -> {
            client.submit(submission);
            return submission.id();
        });
    }

    void watch(String id, Predicate<OperationStatus> enough)
            throws IOException, InterruptedException {
        Wait.upTo(PATIENCE)
                .until(
                        "the operation",
                        () ->
                                findLast()
                                        .filter(one ->
                                                one.id().equals(id)
                                                        && (!advances(one) || enough.test(one)))
                                        .isPresent());
    }

    void control(Operations.Control control) throws IOException, InterruptedException {
        var _ = Administrator.retry(() -> client().control(control));
    }

    private OperationsClient client() {
        return new OperationsClient(world.administrator().client());
    }

    private static boolean advances(OperationStatus status) {
        return status.progress().phase().active() && !status.progress().paused();
    }

    /** The current or last operation, as the Raft leader has it. */
    Optional<OperationStatus> findLast() {
        try {
            return world.servers().stream()
                    .filter(one -> one.leads() && one.isReady())
                    .findFirst()
                    .flatMap(one -> servers.get(one).findStatus());
        } catch (StoreException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether the status has a problem with this id, while all members are ready and no operation
     * runs.
     */
    boolean reports(String id) {
        return world.readyServers().size() == world.members().size()
                && findLast().filter(one -> one.progress().phase().active()).isEmpty()
                && world.servers().stream()
                        .filter(ServerProcess::leads)
                        .flatMap(one -> new Status(world, one).problems().stream())
                        .map(Problem::id)
                        .anyMatch(id::equals);
    }

    /** Whether a machine or the store has gone back in time. */
    boolean wentBack() {
        return reverts || losses != world.possibleLosses();
    }

    @Override
    public void begin(Round round) {
        reverts = round.find(StepTypes.REVERT).isPresent();
        losses = world.possibleLosses();
        resumptions = 0;
    }

    /**
     * Runs the command that the status recommends for a problem. Servers may differ only if one
     * went back, or was no member during its self-repair when the operation was planned.
     */
    void remedy(String problem, Work command) {
        if ((wentBack() || world.servers().stream().anyMatch(one -> servers.get(one).wasLeftOut()))
                && reports(problem)) {
            before = Optional.empty();
            world.administrator().run("for " + problem, command);
        }
    }

    @Override
    public void repair() {
        if (findLast().filter(one -> one.progress().paused()).isPresent()) {
            var control =
                    resumptions++ > 0 && wentBack()
                            ? Operations.Control.ABANDON
                            : Operations.Control.RESUME;
            before = before.filter(_ -> control == Operations.Control.RESUME);
            world.administrator().run("operation " + control, () -> control(control));
        }
    }

    @Override
    public List<OperationResult> results() throws IOException {
        boolean idle =
                findLast().filter(one -> one.progress().phase().active()).isEmpty()
                        && world.members().stream()
                                .allMatch(one -> one.runnerUnit().findProcess().isEmpty());
        return List.of(
                new OperationResult(
                        "the operation",
                        idle,
                        read(server ->
                                servers.get(server)
                                        .findStatus()
                                        .map(OperationStatus::describe)
                                        .orElse("none"))));
    }

    /** A finished operation has changed every server, and any other has changed none. */
    @Override
    public void observe() throws IOException {
        Optional<Before> known = before.filter(_ -> losses == world.possibleLosses());
        before = Optional.empty();
        if (known.isEmpty()) {
            return;
        }
        Before start = known.get();
        StepType type = start.context().planned().type();
        boolean finished = hasFinished(start);
        boolean mayChange =
                type.equals(StepTypes.RESTART)
                        || start.context().round().find(StepTypes.COMMAND_TWICE).isPresent();
        read(start.reading())
                .forEach((server, value) -> {
                    boolean changed = !value.equals(start.values().get(server));
                    if (finished ? !changed : (changed && !mayChange)) {
                        world.observe(
                                new Observation.Unrecovered(
                                        "%s has %s, but %s has %s"
                                                .formatted(
                                                        type,
                                                        finished ? "finished" : "not finished",
                                                        server,
                                                        value)));
                    }
                });
    }

    /** Whether the round has this step, and its operation has finished. */
    boolean hasFinished(StepType type) {
        return before.filter(start ->
                        start.context().planned().type().equals(type) && hasFinished(start))
                .isPresent();
    }

    private boolean hasFinished(Before start) {
        return findLast()
                .filter(one ->
                        !start.operation().equals(Optional.of(one.id()))
                                && one.progress().phase() == Progress.Phase.FINISHED)
                .isPresent();
    }
}

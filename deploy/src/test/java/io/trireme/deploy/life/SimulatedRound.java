package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation;
import io.trireme.chaos.life.plan.Activity;
import io.trireme.chaos.life.plan.PlannedStep;
import io.trireme.chaos.life.plan.Round;
import io.trireme.chaos.life.plan.StepType;
import io.trireme.config.report.Problem;
import io.trireme.deploy.life.runtime.Scheduler;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.store.StoreException;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** One round: its steps are prepared, run at once and settled, and then the cluster is observed. */
final class SimulatedRound {
    /** Longer than the timeout of a task that restarts a server. */
    private static final Duration OPERATION_LIMIT = Duration.ofMinutes(20);

    private static final Duration SETTLE_LIMIT = Duration.ofMinutes(3);

    /** Operations take from milliseconds to minutes here, so a step's variant scales its offset. */
    private static final List<Integer> OFFSET_PERCENTS =
            List.of(0, 1, 1, 5, 5, 20, 20, 50, 300, 700, 100);

    /**
     * One fault in so many lasts this many times as long, and so outlasts the product's timeouts.
     */
    private static final int LONG_FAULTS = 19;

    private final World world;
    private final Round round;
    private final List<Context> contexts = new ArrayList<>();
    private final List<Activity> activities = new ArrayList<>();
    private final List<Activity> failed = new ArrayList<>();

    SimulatedRound(World world, Round round, Map<StepType, Step> steps) {
        this.world = world;
        this.round = round;
        round.steps()
                .forEach(planned -> contexts.add(new Context(planned, steps.get(planned.type()))));
    }

    /**
     * @param whileRunning receives each write while the steps run
     */
    List<Activity> run(BiConsumer<SimulatedProcess, String> whileRunning)
            throws IOException, InterruptedException {
        world.features().forEach(feature -> feature.begin(round));
        for (Context context : contexts) {
            context.step.prepare(context);
        }
        world.writeListeners().add(whileRunning);
        contexts.forEach(context -> SimulatedProcess.current().spawn(context::run));
        if (!world.scheduler()
                .park(Duration.ofHours(3), () -> contexts.stream().allMatch(one -> one.returned))) {
            throw new AssertionError("a step hangs");
        }
        world.writeListeners().remove(whileRunning);
        for (Context context :
                contexts.stream().sorted(Comparator.comparing(Context::isOperation)).toList()) {
            context.step.settle(context);
        }
        List<Observation> unsettled = settle(world);
        world.feature(Workload.class).end();
        unsettled.forEach(world::observe);
        for (Feature feature : unsettled.isEmpty() ? world.features() : List.<Feature>of()) {
            feature.observe();
        }
        for (ServerProcess server : world.servers()) {
            List<String> problems =
                    new Status(world, server).problems().stream().map(Problem::text).toList();
            world.scheduler().trace("status of " + server.name() + ": " + problems);
            world.observe(new Observation.Status(world.now(), problems));
        }
        return activities;
    }

    /** The activities of {@link #run}, and those of the commands that failed. */
    List<Activity> attempts() {
        return Stream.concat(activities.stream(), failed.stream()).toList();
    }

    /** Waits until the cluster is whole, and returns what is not. */
    static List<Observation> settle(World world) throws IOException, InterruptedException {
        Duration start = world.now();
        Duration deadline = start.plus(SETTLE_LIMIT);
        for (long millis = 200; ; millis = Math.min(millis + millis / 3, 20_000)) {
            for (Feature feature : world.features()) {
                feature.repair();
            }
            if (world.now().minus(start).compareTo(OPERATION_LIMIT) < 0
                    && world.members().stream()
                            .anyMatch(one -> one.runnerUnit().findProcess().isPresent())) {
                deadline = world.now().plus(SETTLE_LIMIT);
            }
            List<Observation> open = findUnsettled(world);
            if (open.isEmpty() || world.now().compareTo(deadline) > 0) {
                return open;
            }
            Thread.sleep(millis);
        }
    }

    private static List<Observation> findUnsettled(World world) throws InterruptedException {
        var open = new ArrayList<Observation>();
        for (Feature feature :
                world.readyServers().size() == world.members().size()
                        ? world.features()
                        : List.<Feature>of()) {
            try {
                feature.results().stream()
                        .filter(one ->
                                !one.ended() || Set.copyOf(one.byMember().values()).size() > 1)
                        .forEach(open::add);
            } catch (IOException | StoreException e) {
                open.add(new Observation.Unrecovered(e.toString()));
            }
        }
        for (Machine machine : world.members()) {
            if (machine.findServer().filter(ServerProcess::isReady).isEmpty()) {
                open.add(
                        new Observation.Unrecovered(
                                machine
                                        + " is not ready"
                                        + machine.serverUnit()
                                                .findFailure()
                                                .map(cause -> ": " + cause)
                                                .orElse("")));
            }
        }
        return open;
    }

    /** The step at exactly this offset, with the next variant that does not scale it. */
    static PlannedStep at(PlannedStep step, Duration offset) {
        int variant =
                step.variant()
                        + Math.floorMod(
                                OFFSET_PERCENTS.indexOf(100) - step.variant(),
                                OFFSET_PERCENTS.size());
        return new PlannedStep(step.type(), step.targets(), offset, step.length(), variant);
    }

    static boolean isLong(PlannedStep fault) {
        return fault.variant() % LONG_FAULTS == 1;
    }

    private final class Context implements StepContext {
        private final PlannedStep planned;
        private final Step step;
        private final List<String> targets;
        private Optional<Duration> since = Optional.empty();
        private boolean started;
        private boolean returned;

        Context(PlannedStep planned, Step step) {
            this.planned = planned;
            this.step = Objects.requireNonNull(step, planned.type() + " is not simulated");
            this.targets =
                    planned.targetsAmong(world.members().stream().map(Machine::name).toList());
        }

        private void run() throws IOException, InterruptedException {
            int percent = planned.choose(OFFSET_PERCENTS);
            Thread.sleep(planned.offset().multipliedBy(Math.min(percent, 100)).dividedBy(100));
            if (percent > 100 && !isOperation()) {
                awaitOperations(planned.offset().multipliedBy(percent / 100));
            }
            started = true;
            log("runs " + targets);
            step.run(this);
            end();
            log("returns");
            returned = true;
        }

        private boolean isOperation() {
            return planned.type().isOperation();
        }

        @Override
        public PlannedStep planned() {
            return planned;
        }

        @Override
        public Round round() {
            return round;
        }

        @Override
        public List<String> targets() {
            return targets;
        }

        @Override
        public Duration now() {
            return world.now();
        }

        @Override
        public void begin() {
            since = since.or(() -> Optional.of(now()));
        }

        @Override
        public void end() {
            since.ifPresent(from -> activities.add(new Activity(planned.type(), from, now())));
            since = Optional.empty();
        }

        @Override
        public void cancelBegin(Duration attempted) {
            since.filter(from -> from.compareTo(attempted) >= 0)
                    .ifPresent(from -> failed.add(new Activity(planned.type(), from, now())));
            since = since.filter(from -> from.compareTo(attempted) < 0);
        }

        @Override
        public void hold() throws InterruptedException {
            Thread.sleep(
                    isLong(planned)
                            ? planned.length().multipliedBy(LONG_FAULTS)
                            : planned.length().dividedBy(2));
            world.scheduler()
                    .await(
                            Scheduler.FOREVER,
                            () ->
                                    contexts.stream()
                                            .allMatch(one -> one.started || !one.isOperation()));
        }

        @Override
        public void awaitOperations(Duration limit) throws InterruptedException {
            world.scheduler()
                    .await(
                            limit,
                            () ->
                                    contexts.stream()
                                            .allMatch(one -> one.returned || !one.isOperation()));
        }

        @Override
        public void observe(Observation observation) {
            world.observe(observation);
        }

        @Override
        public void log(String line) {
            world.scheduler().trace("step " + planned.type() + " " + line);
        }

        @Override
        public void revokeCertificate(String user, String certificate, String key) {
            throw new UnsupportedOperationException(
                    "the simulation has no step that revokes a user");
        }

        @Override
        public void revokeCredentials(Duration issuedBefore) {
            throw new AssertionError("the simulated rotation tracks its own credentials");
        }
    }
}

package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.Operations.Control;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Task.Place;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.TaskSource.Result;
import io.trireme.store.memory.InMemoryStore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Runs a plan through the real {@link Operations} and {@link Coordinator}, on one thread and in
 * virtual time. At every step, done or undone, it kills the coordinator and a machine. The actions
 * are models: they take time, leave their step half done when killed, and may fail.
 */
public final class OperationSimulation {
    public static final List<Machine> MACHINES =
            List.of(
                    new Machine("server-1", true, true, true),
                    new Machine("server-2", true, true, true),
                    new Machine("server-3", true, true, true),
                    new Machine("worker-1", false, true, true),
                    new Machine("worker-2", false, true, true));

    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");
    private static final Duration TICK = Duration.ofSeconds(5);
    private static final int TICKS_MAX = 20_000;

    private enum Effect {
        NONE,
        PARTIAL,
        DONE
    }

    private enum Trouble {
        NONE,
        FAILURE,
        ABORT,
        PAUSE
    }

    private record Run(Claim claim, int index, boolean undo, long endTick) {}

    private final Plan plan;
    private final int target;
    private final Random random;
    private final Trouble trouble;
    private final Operations operations;
    private final Effect[] effects;
    private final Map<String, Long> offUntil = new TreeMap<>();
    private final TreeSet<String> stopped = new TreeSet<>();
    private final Map<String, Run> runs = new TreeMap<>();
    private final List<Claim> stale = new ArrayList<>();
    private final TreeSet<String> struck = new TreeSet<>();
    private Coordinator coordinator;
    private String leader = SERVERS.getFirst();
    private long tick;
    private int waited;
    private boolean troubled;

    private OperationSimulation(Plan plan, int target, long seed, InMemoryStore store) {
        this.plan = plan;
        this.target = target;
        this.random = new Random(new Random(seed * 1000 + target).nextLong());
        this.trouble = Trouble.values()[(int) (seed % Trouble.values().length)];
        this.effects = new Effect[plan.steps().size()];
        Arrays.fill(effects, Effect.NONE);
        this.operations =
                new Operations(
                        store,
                        "cluster",
                        new Cluster(),
                        List.of(fixed(plan)),
                        InstantSource.fixed(Instant.EPOCH));
        this.coordinator = new Coordinator(operations);
    }

    /** The healthy cluster for which to make a plan. */
    public static ClusterState cluster() {
        return new FixedCluster(MACHINES);
    }

    /** Checks a plan for {@link #cluster}, and returns how often it ended in each way. */
    public static Map<Phase, Integer> check(Plan plan) throws IOException, InterruptedException {
        assertFalse(plan.steps().isEmpty());
        var ends = new TreeMap<Phase, Integer>();
        long first = Long.getLong("sim.seed", 0);
        for (int step = 0; step < plan.steps().size(); step++) {
            for (long seed = first; seed < first + Long.getLong("sim.seeds", 8); seed++) {
                try (var store = new InMemoryStore()) {
                    ends.merge(
                            new OperationSimulation(plan, step, seed, store).run(),
                            1,
                            Integer::sum);
                } catch (AssertionError e) {
                    throw new AssertionError(
                            "step %d, -Dsim.seed=%d: %s".formatted(step + 1, seed, e.getMessage()),
                            e);
                }
            }
        }
        return ends;
    }

    static OperationKind fixed(Plan plan) {
        return new OperationKind() {
            @Override
            public String name() {
                return plan.kind();
            }

            @Override
            public Plan plan(Map<String, String> parameters, ClusterState cluster) {
                return plan;
            }
        };
    }

    private Phase run() throws IOException, InterruptedException {
        operations.submit(
                new Operations.Submission(
                        "a", new Operations.Request(plan.kind(), Map.of(), false), plan.digest()),
                "admin");
        while (progress().phase().active()) {
            assertTrue(++tick < TICKS_MAX, () -> "ticks, at %s".formatted(progress()));
            List.copyOf(offUntil.keySet()).stream()
                    .filter(name -> offUntil.get(name) <= tick)
                    .forEach(offUntil::remove);
            if (SERVERS.stream().filter(this::serves).count() >= 2) {
                advance();
            } else {
                // Restarts need no quorum to end.
                stopped.clear();
            }
            // Time passes faster while the operation only waits for a machine.
            waited = runs.isEmpty() && !offUntil.isEmpty() ? waited + 1 : 0;
            tick += waited > 2 ? 30 : 0;
        }
        verify(progress());
        return progress().phase();
    }

    private void advance() throws InterruptedException {
        if (!serves(leader)) {
            elect();
        }
        coordinator.step(TICK.multipliedBy(tick).toNanos());
        for (Claim claim : stale) {
            if (claim.serial() != progress().serial()) {
                Progress before = progress();
                assertFalse(operations.report(report(claim, Result.DONE)));
                assertEquals(before, progress());
            }
        }
        work(Place.CLUSTER, leader);
        for (Machine machine : MACHINES) {
            if (!offUntil.containsKey(machine.name())) {
                work(Place.HOST, machine.name());
                if (serves(machine.name())) {
                    work(Place.SERVER, machine.name());
                }
            }
        }
        if (progress().phase().active()) {
            disturb(progress());
        }
    }

    private void work(Place place, String machine) throws InterruptedException {
        String worker = machine + "/" + place;
        Run run = runs.get(worker);
        if (run == null) {
            operations.claim(place, machine).ifPresent(claim -> begin(worker, claim));
        } else if (tick >= run.endTick()) {
            runs.remove(worker);
            stopped.remove(place == Place.HOST ? machine : "");
            boolean fails = trouble == Trouble.FAILURE && !troubled && run.index() == target;
            troubled |= fails;
            if (!fails && run.claim().serial() == progress().serial()) {
                effects[run.index()] = run.undo() ? Effect.NONE : Effect.DONE;
            }
            // A result may be lost, and the task then runs again.
            if (fails || random.nextInt(10) > 0) {
                var _ = operations.report(report(run.claim(), fails ? Result.FAILED : Result.DONE));
            }
        }
    }

    private void begin(String worker, Claim claim) {
        Progress now = progress();
        if (claim.task().stopsServer()) {
            stopped.add(claim.task().machine());
            assertEquals(
                    2,
                    SERVERS.stream().filter(this::serves).count(),
                    () -> "servers beside %s".formatted(claim));
        }
        effects[now.index()] = Effect.PARTIAL;
        runs.put(
                worker,
                new Run(
                        claim,
                        now.index(),
                        now.phase() == Phase.UNDOING,
                        tick + 1 + random.nextInt(2)));
    }

    private void disturb(Progress now) {
        if (now.paused() && random.nextInt(20) == 0) {
            operations.control(Control.RESUME, "admin");
        }
        boolean due = now.phase() == Phase.UNDOING || now.index() == target;
        if (due && now.current().running() && struck.add(now.phase() + "/" + now.index())) {
            String own = operations.find().orElseThrow().findTask().orElseThrow().machine();
            String other = MACHINES.get(random.nextInt(MACHINES.size())).name();
            kill(own.isEmpty() || random.nextBoolean() ? other : own);
            lose(leader + "/" + Place.CLUSTER);
            elect();
        }
        if (!troubled
                && now.index() == target
                && now.phase() == Phase.RUNNING
                && trouble != Trouble.FAILURE
                && random.nextBoolean()) {
            troubled = true;
            if (trouble != Trouble.NONE) {
                intervene(trouble == Trouble.ABORT ? Control.ABORT : Control.PAUSE);
            }
        }
    }

    private void intervene(Control control) {
        try {
            operations.control(control, "admin");
        } catch (RejectedException e) {
            assertTrue(e.getMessage().contains("can no longer be undone"));
            assertTrue(hasPassedIrreversibleStep());
        }
    }

    /** Half of the machines stay off for longer than any timeout. */
    private void kill(String machine) {
        offUntil.put(machine, tick + (random.nextBoolean() ? 2 : 800));
        stopped.remove(machine);
        for (Place place : Place.values()) {
            lose(machine + "/" + place);
        }
    }

    private void lose(String worker) {
        Optional.ofNullable(runs.remove(worker)).ifPresent(run -> stale.add(run.claim()));
    }

    private void elect() {
        var up = SERVERS.stream().filter(this::serves).toList();
        if (!up.isEmpty()) {
            lose(leader + "/" + Place.CLUSTER);
            leader = up.get(random.nextInt(up.size()));
            coordinator = new Coordinator(operations);
        }
    }

    private void verify(Progress end) {
        assertTrue(List.of(Phase.FINISHED, Phase.UNDONE).contains(end.phase()));
        assertFalse(end.phase() == Phase.UNDONE && hasPassedIrreversibleStep());
        assertTrue(end.skipped().stream().noneMatch(SERVERS::contains));
        assertTrue(end.notUndone().stream().noneMatch(SERVERS::contains));
        for (int index = 0; index < effects.length; index++) {
            Step step = plan.steps().get(index);
            String machine = step.task().machine();
            if (end.skipped().contains(machine)) {
                assertEquals(Effect.NONE, effects[index], step.description());
            } else if (end.phase() == Phase.FINISHED) {
                assertEquals(Effect.DONE, effects[index], step.description());
            } else if (step.undo().isPresent() && !end.notUndone().contains(machine)) {
                assertEquals(Effect.NONE, effects[index], step.description());
            }
        }
    }

    private boolean hasPassedIrreversibleStep() {
        return IntStream.range(0, effects.length)
                .anyMatch(index ->
                        plan.steps().get(index).irreversible() && effects[index] != Effect.NONE);
    }

    private boolean serves(String name) {
        return SERVERS.contains(name) && !offUntil.containsKey(name) && !stopped.contains(name);
    }

    private Progress progress() {
        return operations.find().orElseThrow().progress();
    }

    private static Report report(Claim claim, Result result) {
        return new Report(
                claim.operation(),
                claim.serial(),
                result,
                result == Result.FAILED ? "planted" : "");
    }

    private final class Cluster implements ClusterState {
        @Override
        public List<Machine> machines() {
            return MACHINES.stream()
                    .map(one ->
                            new Machine(
                                    one.name(),
                                    one.server(),
                                    true,
                                    one.server() || !offUntil.containsKey(one.name())))
                    .toList();
        }

        @Override
        public Optional<Machine> findMachine(String name) {
            return machines().stream().filter(one -> one.name().equals(name)).findFirst();
        }

        @Override
        public boolean survivesStop() {
            return true;
        }

        @Override
        public Optional<String> findStopObstacle(String server) {
            return SERVERS.stream()
                    .filter(one -> !one.equals(server) && !serves(one))
                    .map(one -> one + " is down")
                    .findFirst();
        }
    }
}

package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.Progress.Phase;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

final class TaskNotifierTest implements NodeAnnotation.Nodes {
    private final InMemoryStore store = new InMemoryStore();
    private final Map<String, String> annotations = new TreeMap<>();
    private final List<String> started = new ArrayList<>();
    private Operations operations;
    private long nanos;

    @AfterEach
    void close() {
        store.close();
    }

    @Override
    public Map<String, String> annotated() {
        return Map.copyOf(annotations);
    }

    @Override
    public void annotate(String node, Optional<String> value) {
        annotations.compute(node, (_, _) -> value.orElse(null));
    }

    private void submit(String machine) throws Exception {
        submit(Restarts.ofAgent(machine));
    }

    private void submit(Task task) throws Exception {
        var plan =
                new Plan(
                        "test", "test", List.of(Step.of("change", task).undoneBy(task)), List.of());
        operations =
                new Operations(
                        store,
                        "cluster",
                        OperationSimulation.cluster(),
                        List.of(OperationSimulation.fixed(plan)),
                        InstantSource.system());
        var request = new Operations.Request("test", Map.of(), false);
        operations.submit(new Operations.Submission("a", request, plan.digest()), "ann");
    }

    private TaskNotifier notifier(RunnerStarter starter) {
        return new TaskNotifier(operations, "server-1", starter, this, () -> nanos);
    }

    @Test
    void serverStartsItsOwnRunnerOnceInEachPeriod() throws Exception {
        submit("server-1");
        var notifier = notifier(started::add);

        notifier.observe(operations.find(), false);
        notifier.observe(operations.find(), false);
        assertEquals(List.of("server-1"), started);

        nanos += TaskNotifier.REPEAT.toNanos();
        notifier.observe(operations.find(), false);
        assertEquals(List.of("server-1", "server-1"), started);
    }

    @Test
    void leaderMarksAWorkerAndItsSuccessorRemovesTheMark() throws Exception {
        submit("worker-1");
        var notifier = notifier(started::add);
        notifier.observe(operations.find(), false);
        assertEquals(Map.of(), annotations);

        notifier.observe(operations.find(), true);
        String first = annotations.get("worker-1");
        nanos += TaskNotifier.REPEAT.toNanos();
        notifier.observe(operations.find(), true);
        assertEquals(Set.of("worker-1"), annotations.keySet());
        assertNotEquals(first, annotations.get("worker-1"));

        operations.control(Operations.Control.ABORT, "ann");
        notifier(started::add).observe(operations.find(), true);
        assertEquals(Map.of(), annotations);
        assertEquals(List.of(), started);
    }

    @Test
    void anotherServersNodeIsMarkedOnlyIfThatServerDoesNothing() throws Exception {
        submit("server-2");
        var notifier = notifier(started::add);

        notifier.observe(operations.find(), true);
        assertEquals(Map.of(), annotations);

        nanos += TaskNotifier.REPEAT.toNanos();
        notifier.observe(operations.find(), true);
        assertEquals(Set.of("server-2"), annotations.keySet());
    }

    @Test
    void machineWithoutARunnerEndsTheOperationAndHasNothingToUndo() throws Exception {
        submit("server-1");

        notifier(
                        _ -> {
                            throw new RejectedException("no unit");
                        })
                .observe(operations.find(), false);

        Progress progress = operations.find().orElseThrow().progress();
        assertEquals(Phase.UNDONE, progress.phase());
        assertEquals("change: server-1 cannot do this: no unit", progress.cause());
    }

    @Test
    void refusalNamesTheManualWayOfTheTask() throws Exception {
        submit(Task.of(Task.Place.HOST, "server-1", "any", Map.of(Task.MANUAL_WAY, "see a.md")));

        operations.decline("server-1", "no unit");

        assertEquals(
                "change: server-1 cannot do this: no unit; see a.md",
                operations.find().orElseThrow().progress().cause());
    }

    @Test
    void maintenanceMarkOutlastsALeaderAndARollbackButNotTheOperation() throws Exception {
        submit("server-2");
        new MaintenanceMarker(true, this, () -> nanos).observe(operations.find(), true);
        assertEquals(Set.of("server-2"), annotations.keySet());

        var successor = new MaintenanceMarker(true, this, () -> nanos);
        endTask("server-2", TaskSource.Result.FAILED);
        successor.observe(operations.find(), true);
        assertEquals(Set.of("server-2"), annotations.keySet());

        endTask("server-2", TaskSource.Result.DONE);
        successor.observe(operations.find(), true);
        assertEquals(Map.of(), annotations);
    }

    @Test
    void maintenanceMarkNeedsTheLeaderFastFailoverAndNoPause() throws Exception {
        submit("worker-1");
        var marker = new MaintenanceMarker(true, this, () -> nanos);
        new MaintenanceMarker(false, this, () -> nanos).observe(operations.find(), true);
        marker.observe(operations.find(), false);
        assertEquals(Map.of(), annotations);

        marker.observe(operations.find(), true);
        operations.control(Operations.Control.PAUSE, "ann");
        marker.observe(operations.find(), true);
        assertEquals(Map.of(), annotations);

        operations.control(Operations.Control.RESUME, "ann");
        marker.observe(operations.find(), true);
        assertEquals(Set.of("worker-1"), annotations.keySet());
    }

    @Test
    void leaderRemovesARestoredOrLateMarkButNotAnAdministrators() throws Exception {
        annotations.putAll(Map.of("restored", "operation", "own", "manual"));
        var marker = new MaintenanceMarker(true, this, () -> nanos);
        marker.observe(Optional.empty(), true);
        assertEquals(Set.of("own"), annotations.keySet());

        annotations.put("late", "operation");
        nanos += Duration.ofMinutes(1).toNanos();
        marker.observe(Optional.empty(), true);
        assertEquals(Set.of("own"), annotations.keySet());
    }

    private void endTask(String machine, TaskSource.Result result) throws InterruptedException {
        var claim = operations.claim(Task.Place.HOST, machine).orElseThrow();
        var _ =
                operations.report(
                        new TaskSource.Report(claim.operation(), claim.serial(), result, ""));
    }
}

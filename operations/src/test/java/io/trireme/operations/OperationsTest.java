package io.trireme.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.ClusterState.Machine;
import io.trireme.operations.Operations.Control;
import io.trireme.operations.Operations.Request;
import io.trireme.operations.Operations.Submission;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Task.Place;
import io.trireme.operations.TaskSource.Claim;
import io.trireme.operations.TaskSource.Report;
import io.trireme.operations.TaskSource.Result;
import io.trireme.store.Bytes;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

final class OperationsTest {
    private static final Request REQUEST = new Request("test", Map.of(), false);

    private final InMemoryStore store = new InMemoryStore();
    private final List<Machine> machines = new ArrayList<>(OperationSimulation.MACHINES);
    private final Plan plan = plan();
    private final Operations operations = operations("cluster");

    @AfterEach
    void close() {
        store.close();
    }

    private static Plan plan() {
        var steps = new ArrayList<Step>();
        for (Machine machine : OperationSimulation.MACHINES) {
            Task task = Task.of(Place.HOST, machine.name(), "change", Map.of());
            task = machine.server() ? task.stoppingServer() : task;
            Step step = Step.of("change " + machine.name(), task).undoneBy(task);
            steps.add(machine.server() ? step : step.skippedIfOff());
        }
        steps.add(
                Step.of("commit", Task.of(Place.CLUSTER, "", "commit", Map.of())).withoutReturn());
        steps.add(Step.of("clean up", Task.of(Place.SERVER, "server-1", "clean", Map.of())));
        return new Plan("test", "test change", steps, List.of());
    }

    private Operations operations(String clusterId) {
        return new Operations(
                store,
                clusterId,
                new FixedCluster(machines),
                List.of(OperationSimulation.fixed(plan)),
                InstantSource.system());
    }

    @Test
    void everyRunEndsFinishedOrUndoneThroughKills() throws Exception {
        assertEquals(
                Set.of(Phase.FINISHED, Phase.UNDONE), OperationSimulation.check(plan).keySet());
    }

    @Test
    void oneOperationRunsAtATimeAndItsSubmissionMayBeRepeated() throws Exception {
        submit("a");
        finish(1);
        submit("a");

        assertEquals(1, progress().index());
        assertRejected(() -> submit("b"), "one operation runs at a time", "change server-2");
    }

    @Test
    void planForThousandsOfMachinesIsStoredInLessThanAMebibyte() throws Exception {
        var steps = new ArrayList<Step>();
        for (int i = 0; i < 20_000; i++) {
            steps.add(Step.of("restart worker-" + i, Restarts.ofAgent("worker-" + i)));
        }
        var large = new Plan("test", "large change", steps, List.of());
        new Operations(
                        store,
                        "cluster",
                        new FixedCluster(machines),
                        List.of(OperationSimulation.fixed(large)),
                        InstantSource.system())
                .submit(new Submission("a", REQUEST, large.digest()), "ann");

        assertEquals(large, operations.find().orElseThrow().plan());
        var found =
                (RangeOutcome.Found)
                        store.range(RangeRequest.of(Bytes.utf8("/trireme/operations/plan")));
        assertTrue(found.entries().getFirst().value().array().length < 1 << 20);
    }

    @Test
    void kindsRecordAnEndedOperationBeforeTheNextReplacesIt() throws Exception {
        var recorded = new ArrayList<String>();
        var recorder =
                new OperationKind() {
                    @Override
                    public String name() {
                        return "recorder";
                    }

                    @Override
                    public Plan plan(Map<String, String> parameters, ClusterState cluster) {
                        return plan;
                    }

                    @Override
                    public void recordEnd(Operation ended) {
                        recorded.add(ended.header().id());
                    }
                };
        submit("a");
        operations.control(Control.ABANDON, "ann");

        new Operations(
                        store,
                        "cluster",
                        new FixedCluster(machines),
                        List.of(OperationSimulation.fixed(plan), recorder),
                        InstantSource.system())
                .submit(new Submission("b", REQUEST, plan.digest()), "ann");

        assertEquals(List.of("a"), recorded);
    }

    @Test
    void planThatWasNotSeenDoesNotStart() {
        assertRejected(
                () -> operations.submit(new Submission("a", REQUEST, "other"), "ann"),
                "has changed since the plan");
        assertTrue(operations.find().isEmpty());
    }

    @Test
    void smallClusterNeedsConsentToDowntime() throws Exception {
        machines.removeFirst();

        assertRejected(() -> operations.plan(REQUEST), "--allow-downtime");
        assertEquals(plan, operations.plan(new Request("test", Map.of(), true)));
    }

    @Test
    void restoredClusterIgnoresTheOperationInItsBackup() throws Exception {
        submit("a");
        Operations restored = operations("restored");

        assertTrue(restored.claim(Place.HOST, "server-1").isEmpty());
        restored.submit(new Submission("b", REQUEST, plan.digest()), "ann");
        assertEquals("b", restored.find().orElseThrow().header().id());
    }

    @Test
    void newClaimEndsTheOldOneAndRaisesTheToken() throws Exception {
        submit("a");
        Claim first = claim();
        Claim second = claim();

        assertTrue(second.token() > first.token());
        assertFalse(report(first, Result.DONE));
        assertEquals(0, progress().index());
    }

    @Test
    void abortWaitsForTheRunningTaskAndUndoesItFirst() throws Exception {
        submit("a");
        finish(1);
        Claim running = claim();
        operations.control(Control.ABORT, "ann");

        assertEquals(Phase.RUNNING, progress().phase());
        assertFalse(report(running, Result.RUNNING));
        report(running, Result.FAILED);
        assertEquals(List.of("server-2", "server-1"), finish(2));
        assertEquals(
                "test change: undone; the cause: aborted by ann",
                operations.findStatus().orElseThrow().describe());
    }

    @Test
    void previewListsTheStepsThatAControlWouldLeadTo() throws Exception {
        submit("a");
        finish(1);
        var _ = claim();
        var now = new Transitions(plan, progress());
        List<String> steps = plan.steps().stream().map(Step::description).toList();

        assertEquals(List.of(steps.get(1)), now.preview(Control.PAUSE));
        assertEquals(steps.subList(1, steps.size()), now.preview(Control.RESUME));
        assertEquals(
                List.of(steps.get(1), "undo: " + steps.get(1), "undo: " + steps.get(0)),
                now.preview(Control.ABORT));
        assertEquals(List.of(), now.preview(Control.ABANDON));
    }

    @Test
    void pauseBeginsNoFurtherTaskAndNeverTimesOut() throws Exception {
        submit("a");
        Claim running = claim();
        operations.control(Control.PAUSE, "ann");
        report(running, Result.DONE);
        var coordinator = new Coordinator(operations);
        coordinator.step(0);
        coordinator.step(Duration.ofDays(1).toNanos());

        assertTrue(operations.claim(Place.HOST, "server-2").isEmpty());
        operations.control(Control.RESUME, "ann");
        assertEquals(List.of("server-2"), finish(1));
    }

    @Test
    void workerThatIsOffIsSkipped() throws Exception {
        submit("a");
        finish(3);
        machines.set(3, new Machine("worker-1", false, true, false));
        new Coordinator(operations).step(0);

        assertEquals(List.of("worker-1"), progress().skipped());
        assertEquals(List.of("worker-2"), finish(1));
    }

    @Test
    void serverIsSkippedOnlyIfItStaysOutOfTheMembership() throws Exception {
        submit("a");
        var coordinator = new Coordinator(operations);
        long limit = Coordinator.CLAIM_TIMEOUT.toNanos();
        Machine repairing = machines.removeFirst();
        coordinator.step(0);
        coordinator.step(limit);
        machines.addFirst(repairing);
        assertEquals(List.of("server-1"), finish(1));

        machines.remove(1);
        coordinator.step(2 * limit);
        assertEquals(List.of(), progress().skipped());
        coordinator.step(3 * limit + 1);
        assertEquals(List.of("server-2"), progress().skipped());
    }

    @Test
    void failuresAfterTheIrreversibleStepPause() throws Exception {
        submit("a");
        finish(6);
        for (int i = 0; i < 3; i++) {
            report(claim(), Result.FAILED);
        }

        assertTrue(
                operations
                        .findStatus()
                        .orElseThrow()
                        .describe()
                        .endsWith("paused after failures: disk full"));
        assertRejected(() -> operations.control(Control.ABORT, "ann"), "can no longer be undone");
        operations.control(Control.RESUME, "ann");
        finish(1);
        assertEquals(Phase.FINISHED, progress().phase());
    }

    @Test
    void resultOfTheLastOperationOutlivesTheStartOfTheNext() throws Exception {
        submit("a");
        operations.control(Control.ABANDON, "ann");
        submit("b");

        assertEquals(Phase.ABANDONED, operations.readStatus("a").orElseThrow().progress().phase());
    }

    private static void assertRejected(Executable call, String... words) {
        String message = assertThrows(RejectedException.class, call).getMessage();
        assertTrue(List.of(words).stream().allMatch(message::contains), message);
    }

    private void submit(String id) throws Exception {
        operations.submit(new Submission(id, REQUEST, plan.digest()), "ann");
    }

    private Claim claim() throws InterruptedException {
        Task task = operations.find().orElseThrow().findTask().orElseThrow();
        return operations.claim(task.place(), task.machine()).orElseThrow();
    }

    private boolean report(Claim claim, Result result) {
        return operations.report(
                new Report(
                        claim.operation(),
                        claim.serial(),
                        result,
                        result == Result.FAILED ? "disk full" : ""));
    }

    private List<String> finish(int tasks) throws InterruptedException {
        var done = new ArrayList<String>();
        for (int i = 0; i < tasks; i++) {
            Claim claim = claim();
            done.add(claim.task().machine());
            report(claim, Result.DONE);
        }
        return done;
    }

    private Progress progress() {
        return operations.find().orElseThrow().progress();
    }

    @Test
    void stuckOperationNamesTheWayOut() throws Exception {
        submit("a");
        finish(6);
        for (int i = 0; i < 3; i++) {
            report(claim(), Result.FAILED);
        }

        assertTrue(
                operations
                        .findStatus()
                        .flatMap(OperationStatus::findProblem)
                        .orElseThrow()
                        .text()
                        .contains("abort --force"));
    }

    @Test
    void removedServerHoldsUpOnlyItsFirstStep() throws Exception {
        submit("a");
        var coordinator = new Coordinator(operations);
        long later = Coordinator.CLAIM_TIMEOUT.toNanos() + 1;
        machines.removeFirst();
        coordinator.step(0);
        coordinator.step(later);
        finish(plan.steps().size() - 2);

        coordinator.step(later);

        assertEquals(Phase.FINISHED, progress().phase());
    }
}

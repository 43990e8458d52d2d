package io.trireme.operations;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.Progress.Current;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Task.Place;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of an operation. Pure.
 *
 * <pre>
 * RUNNING  last step done                       FINISHED
 * RUNNING  failure or abort                     UNDOING, from the last step that has begun
 * UNDOING  first step undone                    UNDONE
 * either   failure where there is no way back   the task again, and a pause after the third
 * either   forced abort                         ABANDONED
 * </pre>
 */
record Transitions(Plan plan, Progress now) {
    private static final int FAILURES_MAX = 3;

    Step step() {
        return plan.steps().get(now.index());
    }

    Optional<Task> findTask() {
        return switch (now.phase()) {
            case RUNNING -> Optional.of(step().task());
            case UNDOING -> step().undo();
            case FINISHED, UNDONE, ABANDONED -> Optional.empty();
        };
    }

    boolean canUndo() {
        int begun = now.index() + (now.current().begun() ? 1 : 0);
        return now.phase() == Phase.RUNNING
                && plan.steps().subList(0, begun).stream().noneMatch(Step::irreversible);
    }

    /** Whether the current step is left out because its machine is gone, or off from the start. */
    boolean isSkipped(ClusterState cluster) {
        String machine = findTask().map(Task::machine).orElse("");
        if (machine.isEmpty()) {
            return false;
        }
        return cluster.findMachine(machine)
                .map(found -> !found.ready() && step().skippable() && isFirstStepOf(machine))
                .orElse(true);
    }

    private boolean isFirstStepOf(String machine) {
        return now.phase() == Phase.RUNNING
                && !now.current().begun()
                && plan.steps().subList(0, now.index()).stream()
                        .noneMatch(one -> one.skippable() && one.task().machine().equals(machine));
    }

    Progress skip() {
        String machine = findTask().orElseThrow().machine();
        return new Transitions(plan, now.plusSkipped(machine)).done();
    }

    /** A process that claims a task again has ended its last run, so an abort can go ahead. */
    Progress claim() {
        if (now.aborting()) {
            return undo(now.cause());
        }
        Current last = now.current();
        return now.withTask(
                new Current(true, true, last.failures(), last.detail()), now.serial() + 1);
    }

    Progress describe(String detail) {
        Current last = now.current();
        return now.withTask(
                new Current(last.begun(), last.running(), last.failures(), detail), now.serial());
    }

    Progress done() {
        if (now.phase() == Phase.UNDOING) {
            return undoFrom(now, now.index() - 1);
        }
        if (now.aborting()) {
            return undo(now.cause());
        }
        for (int next = now.index() + 1; next < plan.steps().size(); next++) {
            if (!now.skipped().contains(plan.steps().get(next).task().machine())) {
                return now.at(Phase.RUNNING, next);
            }
        }
        return now.at(Phase.FINISHED, plan.steps().size() - 1);
    }

    Progress fail(String reason) {
        if (canUndo()) {
            return undo(now.aborting() ? now.cause() : step().description() + ": " + reason);
        }
        int failures = now.current().failures() + 1;
        return now.withTask(
                        new Current(now.current().begun(), false, failures, reason),
                        now.serial() + 1)
                .withPaused(now.paused() || failures >= FAILURES_MAX);
    }

    /** A worker that is off does not hold up the undoing of the other machines. */
    Progress timeOut(String reason, ClusterState cluster) {
        Task task = findTask().orElseThrow();
        boolean off = cluster.findMachine(task.machine()).filter(one -> !one.ready()).isPresent();
        if (now.phase() == Phase.UNDOING
                && step().skippable()
                && task.place() != Place.CLUSTER
                && off) {
            return undoFrom(now.plusNotUndone(task.machine()), now.index() - 1);
        }
        return fail(reason);
    }

    Progress after(Operations.Control control, String user) {
        return switch (control) {
            case PAUSE -> pause();
            case RESUME -> resume();
            case ABORT -> abort(user);
            case ABANDON -> abandon(user);
        };
    }

    /** The steps that would run after a control, if none fails. */
    List<String> preview(Operations.Control control) {
        var steps = new ArrayList<String>();
        var next = new Transitions(plan, after(control, ""));
        while (next.now.phase().active() && (!next.now.paused() || next.now.current().running())) {
            steps.add(
                    (next.now.phase() == Phase.UNDOING ? "undo: " : "")
                            + next.step().description());
            next = new Transitions(plan, next.done());
        }
        return steps;
    }

    Progress pause() {
        return now.withPaused(true);
    }

    Progress resume() {
        Current last = now.current();
        return now.withTask(
                        new Current(last.begun(), last.running(), 0, last.detail()), now.serial())
                .withPaused(false);
    }

    /**
     * A running task ends first: it may be about to stop a server.
     *
     * @throws RejectedException if there is no way back
     */
    Progress abort(String user) {
        if (now.phase() == Phase.UNDOING) {
            return resume();
        }
        if (!canUndo()) {
            throw new RejectedException(
                    "the %s can no longer be undone; let it finish, or leave it as it is with --force"
                            .formatted(plan.summary()));
        }
        String cause = "aborted by " + user;
        return now.current().running() ? now.abortingFor(cause) : undo(cause);
    }

    Progress abandon(String user) {
        return now.abortingFor("abandoned by " + user).at(Phase.ABANDONED, now.index());
    }

    private Progress undo(String cause) {
        return undoFrom(now.abortingFor(cause), now.index() - (now.current().begun() ? 0 : 1));
    }

    private Progress undoFrom(Progress progress, int last) {
        for (int next = last; next >= 0; next--) {
            Optional<Task> undo = plan.steps().get(next).undo();
            if (undo.isPresent() && !isLeftOut(undo.get(), progress)) {
                return progress.at(Phase.UNDOING, next);
            }
        }
        return progress.at(Phase.UNDONE, 0);
    }

    private static boolean isLeftOut(Task undo, Progress progress) {
        return progress.skipped().contains(undo.machine())
                || (undo.place() != Place.CLUSTER && progress.notUndone().contains(undo.machine()));
    }
}

package io.trireme.operations;

import io.trireme.config.report.Problem;

import java.time.Instant;
import java.util.Optional;

/**
 * An operation without its plan. The components are the fields of a JSON document.
 *
 * @param step the description of the step at {@code progress.index}
 * @param waitingFor why the next task cannot begin; empty if it can
 */
public record OperationStatus(
        String id,
        String kind,
        String summary,
        String user,
        Instant started,
        int steps,
        String step,
        String waitingFor,
        Progress progress) {

    static OperationStatus of(Operation operation, String waitingFor) {
        Plan plan = operation.plan();
        return new OperationStatus(
                operation.header().id(),
                plan.kind(),
                plan.summary(),
                operation.header().user(),
                operation.header().started(),
                plan.steps().size(),
                operation.transitions().step().description(),
                waitingFor,
                operation.progress());
    }

    /** One line on where it stands. */
    public String describe() {
        String position = "step %d of %d (%s)".formatted(progress.index() + 1, steps, step);
        String state =
                switch (progress.phase()) {
                    case RUNNING ->
                            progress.aborting() ? "aborting after " + position : "at " + position;
                    case UNDOING ->
                            "undoing %s; the cause: %s".formatted(position, progress.cause());
                    case FINISHED -> "finished";
                    case UNDONE -> "undone; the cause: " + progress.cause();
                    case ABANDONED -> progress.cause() + " at " + position;
                };
        String remark = remark();
        return summary + ": " + state + (remark.isEmpty() ? "" : "; " + remark);
    }

    /** What the current task does or waits for; may be empty. */
    public String remark() {
        Progress.Current current = progress.current();
        if (progress.paused() && !current.running()) {
            return current.failures() > 0 ? "paused after failures: " + current.detail() : "paused";
        }
        return waitingFor.isEmpty() ? current.detail() : "waiting: " + waitingFor;
    }

    /** A paused operation blocks all others, and leaves its change half done. */
    public Optional<Problem> findProblem() {
        if (!progress.paused() || progress.current().running()) {
            return Optional.empty();
        }
        String resume = "trireme operation resume";
        return Optional.of(
                progress.current().failures() > 0
                        ? Problem.error(
                                "operation-stuck",
                                describe()
                                        + "; `trireme operation abort --force` gives it up; otherwise fix the cause first",
                                resume)
                        : Problem.warning("operation-paused", describe(), resume));
    }
}

package io.trireme.deploy.command;

import io.trireme.config.wait.Wait;
import io.trireme.operations.OperationStatus;
import io.trireme.operations.OperationsClient;
import io.trireme.operations.Plan;
import io.trireme.operations.Progress;
import io.trireme.operations.Progress.Phase;
import io.trireme.operations.Step;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Follows an operation until it ends, needs the operator, or outlasts {@code --wait}. */
public final class OperationWatch {
    /** Above the reboot of a single server. */
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(20);

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            converter = WaitOption.Converter.class,
            description =
                    "how long to wait for the end; the operation goes on afterwards (default: no limit)")
    private Duration limit = ChronoUnit.FOREVER.getDuration();

    @Mixin private ProgressDisplay display;
    private int announced;
    private int undoing = -1;

    /**
     * @param id empty if nothing was started
     * @param operation its last status; empty if the command did not follow it
     */
    record Report(
            String cluster, Plan plan, Optional<String> id, Optional<OperationStatus> operation) {}

    public ProgressDisplay display() {
        return display;
    }

    /**
     * @param first the index of the first step to print
     * @return the last status
     */
    public OperationStatus follow(
            ClusterTarget cluster, OperationsClient client, Plan plan, String id, int first)
            throws IOException, InterruptedException {
        announced = first;
        Wait wait = Wait.upTo(limit).every(Retry.PAUSE);
        OperationStatus status;
        do {
            status = read(client, id, wait);
            printSteps(plan, status.progress());
            if (!status.progress().phase().active() || isStuck(status.progress())) {
                break;
            }
            display.details(List.of(status.remark()));
        } while (wait.pause());
        printResult(status, display::result);
        if (isStuck(status.progress())) {
            display.result("Remove the cause, and run `" + cluster.hint("operation resume") + "`.");
        } else if (status.progress().phase().active()) {
            String watch = cluster.hint("operation watch");
            display.result("It has not ended within --wait, and goes on; see `" + watch + "`.");
        }
        display.report(new Report(cluster.name(), plan, Optional.of(id), Optional.of(status)));
        return status;
    }

    private static boolean isStuck(Progress progress) {
        return progress.paused() && progress.current().failures() > 0;
    }

    private OperationStatus read(OperationsClient client, String id, Wait wait)
            throws IOException, InterruptedException {
        Wait silence = Wait.upTo(SILENCE_LIMIT);
        Optional<OperationStatus> found;
        try {
            found = wait.retry(() -> client.find(id), e -> tolerates(e, silence.elapsed()));
        } catch (IOException e) {
            throw new IOException(
                    "cannot follow the operation, which may go on: " + e.getMessage(), e);
        }
        String gone = "the operation has ended, and later ones have replaced its result";
        return found.orElseThrow(() -> new IOException(gone));
    }

    /** A server that has just restarted may reject a request for a moment. */
    private boolean tolerates(Exception failure, Duration silence) {
        if (silence.compareTo(Retry.LIMIT) < 0) {
            return failure instanceof IOException;
        }
        display.details(List.of("no response from the cluster"));
        return Retry.isTemporary(failure) && silence.compareTo(SILENCE_LIMIT) < 0;
    }

    private void printSteps(Plan plan, Progress progress) {
        int count = plan.steps().size();
        boolean forward = progress.phase() == Phase.RUNNING || progress.phase() == Phase.FINISHED;
        while (forward && announced <= progress.index()) {
            Step step = plan.steps().get(announced++);
            boolean skipped = progress.skipped().contains(step.task().machine());
            display.step(announced, count, step.description() + (skipped ? ": skipped" : ""));
        }
        if (progress.phase() == Phase.UNDOING && undoing != progress.index()) {
            if (undoing < 0) {
                display.progress("Undoing the steps. The cause: " + progress.cause());
            }
            undoing = progress.index();
            display.step(undoing + 1, count, "undo: " + plan.steps().get(undoing).description());
        }
    }

    public static int exitCode(OperationStatus status) {
        return status.progress().phase() == Phase.FINISHED ? 0 : 1;
    }

    public static void printResult(OperationStatus status, Consumer<String> out) {
        Progress progress = status.progress();
        out.accept("The " + status.describe());
        if (!progress.skipped().isEmpty()) {
            out.accept(
                    "Skipped, since they were off or gone: "
                            + String.join(", ", progress.skipped()));
        }
        if (!progress.notUndone().isEmpty()) {
            out.accept(
                    "Not undone, since they were off: " + String.join(", ", progress.notUndone()));
        }
    }
}

package io.trireme.deploy.command;

import io.trireme.deploy.admin.ClientErrorException;
import io.trireme.deploy.operations.OperationStatus;
import io.trireme.deploy.operations.OperationsClient;
import io.trireme.deploy.operations.Plan;
import io.trireme.deploy.operations.Progress;
import io.trireme.deploy.operations.Progress.Phase;
import io.trireme.deploy.operations.Step;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;

/** Prints an operation's progress until it ends or needs the operator. */
final class OperationWatch {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration RETRY_LIMIT = Duration.ofSeconds(15);

    /** Above the reboot of a single server. */
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(20);

    private final OperationsClient client;
    private final Plan plan;
    private final PrintWriter out;
    private final ClusterTarget cluster;
    private int announced;
    private int undoing = -1;
    private String remark = "";

    /** A request that may be repeated. */
    interface Call<T> {
        T send() throws IOException, InterruptedException;
    }

    OperationWatch(OperationsClient client, Plan plan, PrintWriter out, ClusterTarget cluster) {
        this.client = client;
        this.plan = plan;
        this.out = out;
        this.cluster = cluster;
    }

    /** Repeats a call through an election. */
    static <T> T retry(Call<T> call) throws IOException, InterruptedException {
        return retry(call, RETRY_LIMIT);
    }

    private static <T> T retry(Call<T> call, Duration limit)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.send();
            } catch (IOException e) {
                if (e instanceof ClientErrorException
                        || System.nanoTime() - start > limit.toNanos()) {
                    throw e;
                }
                Thread.sleep(POLL);
            }
        }
    }

    /**
     * @param first the index of the first step to print
     * @return the last status
     */
    OperationStatus follow(String id, int first) throws IOException, InterruptedException {
        announced = first;
        while (true) {
            OperationStatus status = read(id);
            Progress progress = status.progress();
            printSteps(progress);
            if (!progress.phase().active()) {
                printResult(status, out);
                return status;
            }
            if (progress.paused() && progress.current().failures() > 0) {
                out.println("The " + status.describe());
                out.println(
                        "Remove the cause, and run `%s`."
                                .formatted(cluster.hint("operation resume")));
                out.flush();
                return status;
            }
            remark(status.remark());
            Thread.sleep(POLL);
        }
    }

    private OperationStatus read(String id) throws IOException, InterruptedException {
        Call<Optional<OperationStatus>> call = () -> client.find(id);
        Optional<OperationStatus> found;
        try {
            found = retry(call);
        } catch (IOException e) {
            remark("no response from the cluster: " + e.getMessage());
            found = retry(call, SILENCE_LIMIT);
        }
        return found.orElseThrow(
                () ->
                        new IOException(
                                "the operation has ended, and later ones have replaced its result"));
    }

    private void printSteps(Progress progress) {
        boolean forward = progress.phase() == Phase.RUNNING || progress.phase() == Phase.FINISHED;
        while (forward && announced <= progress.index()) {
            Step step = plan.steps().get(announced++);
            boolean skipped = progress.skipped().contains(step.task().machine());
            line(announced, step.description() + (skipped ? ": skipped" : ""));
        }
        if (progress.phase() == Phase.UNDOING && undoing != progress.index()) {
            if (undoing < 0) {
                out.println("Undoing the steps. The cause: " + progress.cause());
            }
            undoing = progress.index();
            line(undoing + 1, "undo: " + plan.steps().get(undoing).description());
        }
    }

    private void line(int number, String text) {
        out.println("[%d/%d] %s".formatted(number, plan.steps().size(), text));
        out.flush();
        remark = "";
    }

    private void remark(String text) {
        if (!text.isEmpty() && !text.equals(remark)) {
            out.print(text.indent(6));
            out.flush();
        }
        remark = text;
    }

    static int exitCode(OperationStatus status) {
        return status.progress().phase() == Phase.FINISHED ? 0 : 1;
    }

    static void printResult(OperationStatus status, PrintWriter out) {
        Progress progress = status.progress();
        out.println("The " + status.describe());
        if (!progress.skipped().isEmpty()) {
            out.println(
                    "Skipped, since they were off or gone: "
                            + String.join(", ", progress.skipped()));
        }
        if (!progress.notUndone().isEmpty()) {
            out.println(
                    "Not undone, since they were off: " + String.join(", ", progress.notUndone()));
        }
        out.flush();
    }
}

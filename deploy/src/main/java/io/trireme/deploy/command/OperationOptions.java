package io.trireme.deploy.command;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.admin.ClientErrorException;
import io.trireme.config.admin.RejectedException;
import io.trireme.deploy.command.OperationWatch.Report;
import io.trireme.operations.Operations.Request;
import io.trireme.operations.Operations.Submission;
import io.trireme.operations.OperationsClient;
import io.trireme.operations.Plan;
import io.trireme.operations.Step;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** The options and the course of a command that starts an operation. */
public final class OperationOptions {
    @Mixin private ChangeOptions options;
    @Mixin private Prompt prompt;
    @Mixin private OperationWatch watch;

    @Option(
            names = "--allow-downtime",
            description = "with one or two servers: accept that the API is down while one restarts")
    private boolean allowDowntime;

    /** Work that needs the operator's confirmation, and must precede the start. */
    public interface Preparation {
        void run() throws IOException, InterruptedException;
    }

    /** Whether a successful {@link #run} has seen the operation end. */
    public boolean waitsForEnd() {
        return !options.dryRun && !options.noWait;
    }

    public boolean isDryRun() {
        return options.dryRun;
    }

    public ProgressDisplay display() {
        return watch.display();
    }

    /** Prints the plan, asks, starts the operation and waits for it. Returns the exit code. */
    public int run(ClusterTarget cluster, String kind, Map<String, String> parameters)
            throws IOException, InterruptedException {
        return run(cluster, kind, parameters, () -> {});
    }

    public int run(
            ClusterTarget cluster,
            String kind,
            Map<String, String> parameters,
            Preparation preparation)
            throws IOException, InterruptedException {
        options.requireValid();
        ProgressDisplay display = display();
        try (AdminClient json = cluster.client()) {
            var client = new OperationsClient(json);
            var request = new Request(kind, parameters, allowDowntime);
            Plan plan = plan(client, request);
            print(cluster, plan, display::result);
            if (options.dryRun || plan.steps().isEmpty()) {
                display.report(
                        new Report(cluster.name(), plan, Optional.empty(), Optional.empty()));
                return 0;
            }
            prompt.require("Start it on " + cluster.name() + "?");
            preparation.run();
            var submission = new Submission(UUID.randomUUID().toString(), request, plan.digest());
            String status = cluster.hint("operation status");
            submit(client, submission, status);
            String started =
                    "Started. It goes on if you close this terminal; see `" + status + "`.";
            if (options.noWait) {
                display.result(started);
                display.report(
                        new Report(
                                cluster.name(),
                                plan,
                                Optional.of(submission.id()),
                                Optional.empty()));
                return 0;
            }
            display.progress(started);
            return OperationWatch.exitCode(watch.follow(cluster, client, plan, submission.id(), 0));
        }
    }

    /** A rejected plan has the exit code of bad input, unlike an operation that has failed. */
    private static Plan plan(OperationsClient client, Request request)
            throws IOException, InterruptedException {
        try {
            return Retry.call(() -> client.plan(request));
        } catch (ClientErrorException e) {
            throw new RejectedException(e.getMessage(), e);
        }
    }

    private static void submit(OperationsClient client, Submission submission, String statusHint)
            throws IOException, InterruptedException {
        try {
            var _ =
                    Retry.call(() -> {
                        client.submit(submission);
                        return submission;
                    });
        } catch (ClientErrorException e) {
            throw new RejectedException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; whether it has started is unknown, see `"
                            + statusHint
                            + "`",
                    e);
        }
    }

    public static void print(ClusterTarget cluster, Plan plan, Consumer<String> out) {
        out.accept("Cluster: " + cluster.name());
        out.accept(plan.steps().isEmpty() ? "Nothing to do." : "Plan: " + plan.summary());
        int number = 0;
        for (Step step : plan.steps()) {
            out.accept(
                    "%4d. %s%s"
                            .formatted(
                                    ++number,
                                    step.description(),
                                    step.irreversible() ? " (cannot be undone)" : ""));
        }
        plan.notes().forEach(out);
    }
}

package io.trireme.deploy.command;

import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.admin.ClientErrorException;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.operations.Operations.Request;
import io.trireme.deploy.operations.Operations.Submission;
import io.trireme.deploy.operations.OperationsClient;
import io.trireme.deploy.operations.Plan;
import io.trireme.deploy.operations.Step;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import java.util.UUID;

/** The options and the course of a command that starts an operation. */
final class OperationOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    private boolean yes;

    @Option(names = "--no-wait", description = "return once the operation has started")
    private boolean noWait;

    @Option(
            names = "--allow-downtime",
            description = "with one or two servers: accept that the API is down while one restarts")
    private boolean allowDowntime;

    /** Work that needs the operator's confirmation, and must precede the start. */
    interface Preparation {
        void run() throws IOException, InterruptedException;
    }

    /** Whether a successful {@link #run} has seen the operation end. */
    boolean waitsForEnd() {
        return !dryRun && !noWait;
    }

    /** Prints the plan, asks, starts the operation and waits for it. Returns the exit code. */
    int run(ClusterTarget cluster, String kind, Map<String, String> parameters)
            throws IOException, InterruptedException {
        return run(cluster, kind, parameters, () -> {});
    }

    int run(
            ClusterTarget cluster,
            String kind,
            Map<String, String> parameters,
            Preparation preparation)
            throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (AdminClient json = cluster.client()) {
            var client = new OperationsClient(json);
            var request = new Request(kind, parameters, allowDowntime);
            Plan plan = plan(client, request);
            print(plan, out);
            if (dryRun || plan.steps().isEmpty()) {
                return 0;
            }
            if (!yes && !Confirmation.ask(spec.commandLine(), "Start it?")) {
                throw new IOException("not confirmed; nothing was changed");
            }
            preparation.run();
            var submission = new Submission(UUID.randomUUID().toString(), request, plan.digest());
            submit(client, submission);
            out.println(
                    "Started. It goes on if you close this terminal; see `%s`."
                            .formatted(cluster.hint("operation status")));
            out.flush();
            return noWait
                    ? 0
                    : OperationWatch.exitCode(
                            new OperationWatch(client, plan, out, cluster)
                                    .follow(submission.id(), 0));
        }
    }

    /** A rejected plan has the exit code of bad input, unlike an operation that has failed. */
    private static Plan plan(OperationsClient client, Request request)
            throws IOException, InterruptedException {
        try {
            return OperationWatch.retry(() -> client.plan(request));
        } catch (ClientErrorException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }

    private static void submit(OperationsClient client, Submission submission)
            throws IOException, InterruptedException {
        try {
            var _ =
                    OperationWatch.retry(
                            () -> {
                                client.submit(submission);
                                return submission;
                            });
        } catch (ClientErrorException e) {
            throw new ConfigException(e.getMessage(), e);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; whether it has started is unknown, see `trireme operation status`",
                    e);
        }
    }

    static void print(Plan plan, PrintWriter out) {
        out.println(plan.steps().isEmpty() ? "Nothing to do." : "Plan: " + plan.summary());
        int number = 0;
        for (Step step : plan.steps()) {
            out.println(
                    "%4d. %s%s"
                            .formatted(
                                    ++number,
                                    step.description(),
                                    step.irreversible() ? " (cannot be undone)" : ""));
        }
        plan.notes().forEach(out::println);
        out.flush();
    }
}

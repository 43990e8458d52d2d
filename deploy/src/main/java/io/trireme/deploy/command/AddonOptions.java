package io.trireme.deploy.command;

import io.trireme.deploy.addons.AddonRoutes;
import io.trireme.deploy.addons.AddonRoutes.Listing;
import io.trireme.deploy.addons.AddonStatus;
import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.Change;
import io.trireme.deploy.addons.IngressAddon;
import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.status.StatusTable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The options and the course of a command that changes an add-on. */
final class AddonOptions {
    private static final Duration POLL = Duration.ofMillis(300);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--dry-run", description = "print the plan, and change nothing")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask for confirmation")
    private boolean yes;

    @Option(names = "--no-wait", description = "return once the change is stored")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeoutOption.Converter.class,
            description =
                    "how long to wait for the result; the cluster goes on afterwards (default: 5m)")
    private Duration timeout = Duration.ofMinutes(5);

    @Mixin private ReportFormat format;

    /**
     * @param addon empty after a dry run, and once the add-on is removed
     */
    private record Report(Change.Plan plan, Optional<AddonStatus> addon) {}

    /** Prints the plan, asks, stores the change and waits for it. Returns the exit code. */
    int run(ClusterTarget cluster, Change change) throws IOException, InterruptedException {
        try (AdminClient client = cluster.client()) {
            Change.Plan plan = plan(client, change);
            print(change, plan);
            if (dryRun) {
                report(plan, Optional.empty());
                return 0;
            }
            String version = plan.version();
            if (plan.needed()) {
                if (!yes && !Confirmation.ask(spec.commandLine(), "Go ahead?")) {
                    throw new IOException("not confirmed; nothing was changed");
                }
                version = submit(client, change, plan);
                say(
                        "Stored. The cluster goes on if you close this terminal; see `%s`."
                                .formatted(cluster.hint("addon list")));
            }
            Optional<AddonStatus> last =
                    noWait ? find(client, change) : follow(client, change, version);
            report(plan, last);
            return noWait ? 0 : conclude(client, change, last);
        }
    }

    static Change.Plan plan(AdminClient client, Change change)
            throws IOException, InterruptedException {
        return OperationWatch.retry(() -> client.post(AddonRoutes.PLAN, change, Change.Plan.class));
    }

    /** Returns the add-on's new version. */
    static String submit(AdminClient client, Change change, Change.Plan plan)
            throws IOException, InterruptedException {
        var submission =
                new Change.Submission(change, plan.version(), UUID.randomUUID().toString());
        var _ =
                OperationWatch.retry(
                        () -> client.post(AddonRoutes.ADDONS, submission, Listing.class));
        return submission.version();
    }

    private void print(Change change, Change.Plan plan) {
        String action = change.removes() ? "remove" : plan.version().isEmpty() ? "add" : "update";
        say(
                plan.needed()
                        ? "Plan: %s the add-on %s".formatted(action, change.name())
                        : "The cluster already has this change of the add-on "
                                + change.name()
                                + ".");
        if (!plan.steps().isEmpty()) {
            List<List<String>> rows =
                    plan.steps().stream()
                            .map(
                                    step ->
                                            List.of(
                                                    "  " + step.action(),
                                                    step.object(),
                                                    step.remark()))
                            .toList();
            say(StatusTable.table(rows).stripTrailing());
        }
        if (plan.unchanged() > 0) {
            say("  unchanged objects: " + plan.unchanged());
        }
        plan.notes().forEach(this::say);
    }

    /** Prints new findings until the add-on is healthy, failed or gone, or the time is up. */
    private Optional<AddonStatus> follow(AdminClient client, Change change, String version)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<Finding> printed = List.of();
        while (true) {
            Optional<AddonStatus> found = find(client, change);
            if (found.map(one -> !one.version().equals(version)).orElse(!change.removes())) {
                throw new IOException("another command has changed the add-on " + change.name());
            }
            if (found.isEmpty()) {
                return found;
            }
            AddonStatus status = found.get();
            for (Finding finding : status.findings()) {
                if (!printed.contains(finding)) {
                    String prefix = finding.phase() == Phase.FAILED ? "error: " : "";
                    say("  " + prefix + finding.describe());
                }
            }
            printed = status.findings();
            if (status.phase() == Phase.HEALTHY
                    || status.phase() == Phase.FAILED
                    || System.nanoTime() - start > timeout.toNanos()) {
                return found;
            }
            Thread.sleep(POLL);
        }
    }

    private static Optional<AddonStatus> find(AdminClient client, Change change)
            throws IOException, InterruptedException {
        return OperationWatch.retry(() -> client.get(AddonRoutes.ADDONS, Listing.class))
                .addons()
                .stream()
                .filter(one -> one.name().equals(change.name()))
                .findFirst();
    }

    private int conclude(AdminClient client, Change change, Optional<AddonStatus> last)
            throws IOException, InterruptedException {
        String addon = "The add-on " + change.name();
        if (last.isEmpty()) {
            say(addon + " is removed.");
            return 0;
        }
        Phase phase = last.get().phase();
        if (phase != Phase.HEALTHY) {
            say(
                    addon
                            + (phase == Phase.FAILED
                                    ? " has failed."
                                    : " is not done within --timeout.")
                            + " The cluster keeps trying.");
            return 1;
        }
        say(addon + " is healthy.");
        if (change.action() == Change.Action.ENABLE) {
            JsonNode address =
                    OperationWatch.retry(() -> client.get(IngressAddon.SERVICE, JsonNode.class))
                            .at("/status/loadBalancer/ingress/0");
            say(
                    "It serves ports 80 and 443 of %s."
                            .formatted(
                                    address.path("ip")
                                            .asString(
                                                    address.path("hostname")
                                                            .asString("its Service"))));
        }
        return 0;
    }

    private void report(Change.Plan plan, Optional<AddonStatus> addon) {
        if (format.isJson()) {
            format.print(spec.commandLine().getOut(), new Report(plan, addon));
        }
    }

    /** With {@code -o json}, the standard output is kept for the report. */
    private void say(String line) {
        PrintWriter out =
                format.isJson() ? spec.commandLine().getErr() : spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}

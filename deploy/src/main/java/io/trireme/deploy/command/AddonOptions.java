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
import io.trireme.deploy.wait.Wait;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** The options and the course of a command that changes an add-on. */
final class AddonOptions {
    /** A dry run waits for webhooks, and large CRDs take seconds each. */
    static final Duration VALIDATION_TIMEOUT = Duration.ofMinutes(1);

    @Mixin private ChangeOptions options;
    @Mixin private Prompt prompt;

    @Option(
            names = {"--wait", "--timeout"},
            paramLabel = "DURATION",
            converter = WaitOption.Converter.class,
            description =
                    "how long to wait for the result, and for each of a chart's hooks (default: 5m)")
    private Duration timeout = Duration.ofMinutes(5);

    @Mixin private ProgressDisplay display;

    /**
     * @param addon empty after a dry run, and once the add-on is removed
     */
    private record Report(Change.Plan plan, Optional<AddonStatus> addon) {}

    void requireValid() {
        options.requireValid();
    }

    void note(String line) {
        display.progress(line);
    }

    /** The time for each step of Helm, which has no way to wait for none. */
    Duration timeout() {
        return timeout.isZero() ? Duration.ofMinutes(5) : timeout;
    }

    static AddonRoutes.Context context(AdminClient client, String addon)
            throws IOException, InterruptedException {
        return Retry.call(
                () ->
                        client.post(
                                AddonRoutes.CONTEXT,
                                new AddonRoutes.Named(addon),
                                AddonRoutes.Context.class));
    }

    /** Prints the plan, asks, stores the change and waits for it. Returns the exit code. */
    int run(ClusterTarget cluster, Change change) throws IOException, InterruptedException {
        options.requireValid();
        try (AdminClient client = cluster.client();
                AdminClient patient = cluster.client(VALIDATION_TIMEOUT)) {
            Change.Plan plan = plan(change.flag(Change.VALIDATE) ? patient : client, change);
            return run(
                    cluster,
                    change,
                    plan,
                    () -> {
                        String version = submit(client, change, plan.version());
                        Consumer<String> out = options.noWait ? display::result : display::progress;
                        out.accept(
                                "Stored. The cluster goes on if you close this terminal; see `%s`."
                                        .formatted(cluster.hint("addon list")));
                        return version;
                    });
        }
    }

    /**
     * @param work carries out the plan, and returns the add-on's new version
     */
    int run(
            ClusterTarget cluster,
            Change change,
            Change.Plan plan,
            Wait.Attempt<String, IOException> work)
            throws IOException, InterruptedException {
        try (AdminClient client = cluster.client()) {
            display.result("Cluster: " + cluster.name());
            print(change, plan);
            boolean invalid =
                    plan.steps().stream()
                            .anyMatch(step -> step.action().equals(Change.Step.INVALID));
            if (invalid) {
                display.result("The plan has invalid objects. Nothing was changed.");
            }
            if (options.dryRun || invalid) {
                display.report(new Report(plan, Optional.empty()));
                return invalid ? 1 : 0;
            }
            String version = plan.version();
            if (plan.needed()) {
                prompt.require("Apply this to " + cluster.name() + "?");
                version = work.run();
            }
            Optional<AddonStatus> last =
                    options.noWait ? find(client, change.name()) : follow(client, change, version);
            display.report(new Report(plan, last));
            return options.noWait ? 0 : conclude(client, change, last);
        }
    }

    static Change.Plan plan(AdminClient client, Change change)
            throws IOException, InterruptedException {
        return Retry.call(() -> client.post(AddonRoutes.PLAN, change, Change.Plan.class));
    }

    /** Returns the add-on's new version. */
    static String submit(AdminClient client, Change change, String planned)
            throws IOException, InterruptedException {
        var submission = new Change.Submission(change, planned, UUID.randomUUID().toString());
        var _ = Retry.call(() -> client.post(AddonRoutes.ADDONS, submission, Listing.class));
        return submission.version();
    }

    private void print(Change change, Change.Plan plan) {
        String action = change.removes() ? "remove" : plan.version().isEmpty() ? "add" : "update";
        display.result(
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
            display.result(StatusTable.table(rows).stripTrailing());
        }
        if (plan.unchanged() > 0) {
            display.result("  unchanged objects: " + plan.unchanged());
        }
        plan.notes().forEach(display::result);
    }

    /** Prints new findings until the add-on is healthy, failed or gone, or the time is up. */
    private Optional<AddonStatus> follow(AdminClient client, Change change, String version)
            throws IOException, InterruptedException {
        Wait wait = Wait.upTo(timeout);
        while (true) {
            Optional<AddonStatus> found = find(client, change.name());
            if (found.map(one -> !one.version().equals(version)).orElse(!change.removes())) {
                throw new IOException("another command has changed the add-on " + change.name());
            }
            if (found.isEmpty()) {
                return found;
            }
            AddonStatus status = found.get();
            display.details(
                    status.findings().stream()
                            .filter(finding -> finding.phase() != Phase.FAILED)
                            .map(Finding::describe)
                            .toList());
            if (status.phase() == Phase.HEALTHY
                    || status.phase() == Phase.FAILED
                    || !wait.pause()) {
                return found;
            }
        }
    }

    static List<AddonStatus> list(AdminClient client) throws IOException, InterruptedException {
        return Retry.call(() -> client.get(AddonRoutes.ADDONS, Listing.class)).addons();
    }

    /** Warnings of the hooks that release 0.4.0 has not finished, and later servers do not run. */
    static List<String> unfinishedHooks(AdminClient client) throws InterruptedException {
        try {
            return client.get(AddonRoutes.ADDONS, Listing.class).addons().stream()
                    .filter(
                            addon ->
                                    addon.findings().stream()
                                            .anyMatch(
                                                    one ->
                                                            one.message()
                                                                    .matches(
                                                                            "(pre|post)-\\w+ hook: .*")))
                    .map(
                            addon ->
                                    "the chart "
                                            + addon.name()
                                            + " has unfinished hooks; let them finish first, or repeat its `trireme addon` command after the upgrade")
                    .toList();
        } catch (IOException e) {
            return List.of(
                    "cannot find out whether a chart has unfinished hooks: " + e.getMessage());
        }
    }

    static Optional<AddonStatus> find(AdminClient client, String name)
            throws IOException, InterruptedException {
        return list(client).stream().filter(one -> one.name().equals(name)).findFirst();
    }

    private int conclude(AdminClient client, Change change, Optional<AddonStatus> last)
            throws IOException, InterruptedException {
        String addon = "The add-on " + change.name();
        if (last.isEmpty()) {
            display.result(addon + " is removed.");
            return 0;
        }
        Phase phase = last.get().phase();
        if (phase != Phase.HEALTHY) {
            last.get().findings().stream()
                    .filter(finding -> finding.phase() == Phase.FAILED)
                    .forEach(finding -> display.result("  error: " + finding.describe()));
            display.result(
                    addon
                            + (phase == Phase.FAILED
                                    ? " has failed."
                                    : " is not done within --wait.")
                            + (last.get().fromChart() ? "" : " The cluster keeps trying."));
            return 1;
        }
        display.result(addon + " is healthy.");
        if (change.action() == Change.Action.ENABLE) {
            JsonNode address =
                    Retry.call(() -> client.get(IngressAddon.SERVICE, JsonNode.class))
                            .at("/status/loadBalancer/ingress/0");
            String host = address.path("hostname").asString("its Service");
            display.result(
                    "It serves ports 80 and 443 of " + address.path("ip").asString(host) + ".");
        }
        return 0;
    }
}

package io.trireme.deploy.command.change;

import io.trireme.config.admin.AdminClient;
import io.trireme.config.wait.Wait;
import io.trireme.deploy.command.ChangeOptions;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.command.ProgressDisplay;
import io.trireme.deploy.command.Prompt;
import io.trireme.deploy.command.Retry;
import io.trireme.deploy.command.WaitOption;
import io.trireme.operations.addons.AddonRoutes;
import io.trireme.operations.addons.AddonRoutes.Context;
import io.trireme.operations.addons.AddonRoutes.Listing;
import io.trireme.operations.addons.AddonStatus;
import io.trireme.operations.addons.AddonStatus.Finding;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.Addons;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.IngressAddon;
import io.trireme.operations.status.StatusTable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The options and the course of a command that changes an add-on. */
public final class AddonOptions {
    /** A dry run waits for webhooks, and large CRDs take seconds each. */
    static final Duration VALIDATION_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration POLL = Duration.ofMillis(100);

    @Mixin private ChangeOptions options;
    @Mixin private Prompt prompt;

    @Option(
            names = "--wait",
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

    static Context context(AdminClient client, String addon)
            throws IOException, InterruptedException {
        Addons.requireValidName(addon);
        var named = new AddonRoutes.Named(addon);
        return Retry.call(() -> client.post(AddonRoutes.CONTEXT, named, Context.class));
    }

    /** Runs a change that the servers carry out alone. */
    int run(ClusterTarget cluster, AdminClient client, Change change)
            throws IOException, InterruptedException {
        Change.Plan plan = plan(client, change);
        String version = plan.version();
        if (confirm(cluster, change, plan)) {
            version = submit(client, change, version);
            Consumer<String> out = options.noWait ? display::result : display::progress;
            out.accept(
                    "Stored. The cluster goes on if you close this terminal; see `%s`."
                            .formatted(cluster.hint("addon list")));
        }
        return finish(client, change, plan, version);
    }

    /** Prints the plan, asks, and returns whether to carry it out. */
    boolean confirm(ClusterTarget cluster, Change change, Change.Plan plan) throws IOException {
        display.result("Cluster: " + cluster.name());
        print(change, plan);
        if (plan.invalid()) {
            display.result("The plan has invalid objects. Nothing was changed.");
        } else if (plan.needed() && !options.dryRun) {
            prompt.require("Apply this to " + cluster.name() + "?");
            return true;
        }
        return false;
    }

    /** Waits for the result of the add-on's version, and returns the exit code. */
    int finish(AdminClient client, Change change, Change.Plan plan, String version)
            throws IOException, InterruptedException {
        if (options.dryRun || plan.invalid()) {
            display.report(new Report(plan, Optional.empty()));
            return plan.invalid() ? 1 : 0;
        }
        Optional<AddonStatus> last =
                options.noWait
                        ? find(client, change.name())
                        : follow(client, change, version, timeout);
        display.report(new Report(plan, last));
        return options.noWait ? 0 : conclude(client, change, last);
    }

    public static Change.Plan plan(AdminClient client, Change change)
            throws IOException, InterruptedException {
        return Retry.call(() -> client.post(AddonRoutes.PLAN, change, Change.Plan.class));
    }

    /** Returns the add-on's new version. */
    public static String submit(AdminClient client, Change change, String planned)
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
                        : "The cluster already has this change of the add-on %s."
                                .formatted(change.name()));
        if (!plan.steps().isEmpty()) {
            var rows =
                    plan.steps().stream()
                            .map(one -> List.of("  " + one.action(), one.object(), one.remark()));
            display.result(StatusTable.table(rows.toList()).stripTrailing());
        }
        if (plan.unchanged() > 0) {
            display.result("  unchanged objects: " + plan.unchanged());
        }
        plan.notes().forEach(display::result);
    }

    /** Prints new findings until the add-on is done or needs Helm, or the time is up. */
    Optional<AddonStatus> follow(AdminClient client, Change change, String version, Duration limit)
            throws IOException, InterruptedException {
        Wait wait = Wait.upTo(limit).every(POLL);
        while (true) {
            Optional<AddonStatus> found = find(client, change.name());
            if (found.map(one -> !one.version().equals(version)).orElse(!change.removes())) {
                throw new IOException("another command has changed the add-on " + change.name());
            }
            if (found.isEmpty() || found.get().awaitsHelm()) {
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
        Predicate<Finding> ofHook = one -> one.message().matches("(pre|post)-\\w+ hook: .*");
        try {
            return client.get(AddonRoutes.ADDONS, Listing.class).addons().stream()
                    .filter(addon -> addon.findings().stream().anyMatch(ofHook))
                    .map(AddonStatus::name)
                    .map(
                            "the chart %s has unfinished hooks; let them finish first, or repeat its `trireme addon` command after the upgrade"
                                    ::formatted)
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

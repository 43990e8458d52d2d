package io.trireme.deploy.command.change;

import io.trireme.config.admin.AdminClient;
import io.trireme.deploy.command.ClusterTarget;
import io.trireme.deploy.helm.Helm;
import io.trireme.operations.addons.AddonRoutes.Context;
import io.trireme.operations.addons.AddonStatus.Finding;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.Change;
import io.trireme.operations.addons.ChartRelease;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The course of a command that adds or removes a chart. If it is interrupted at any step, the same
 * command finishes the change.
 */
final class ChartChange {
    final ChartRelease release;
    private final AdminClient client;
    private final AddonOptions options;
    private String version = "";

    ChartChange(AdminClient client, AddonOptions options, String name, Optional<String> namespace)
            throws IOException, InterruptedException {
        this.client = client;
        this.options = options;
        Context context = AddonOptions.context(client, name);
        String target = namespace.or(context::namespace).orElse("default");
        release = new ChartRelease(client, name, target, context);
    }

    /**
     * Returns the exit code.
     *
     * @param change has all of the chart's objects, and is only planned
     */
    int add(ClusterTarget cluster, Helm helm, Helm.Chart chart, Change change, boolean hooks)
            throws IOException, InterruptedException {
        Change.Plan plan = release.join(plan(change));
        if (options.confirm(cluster, change, plan)) {
            begin(change.source());
            options.note("Running helm. Keep this terminal open until it has finished.");
            Change stored = release.definitions(change.source(), change.deleteData());
            String result = "";
            try {
                options.note(helm.upgrade(chart, release, flags(hooks)));
                result = release.readResult();
            } finally {
                submit(stored.with(Change.HELM_RESULT, result));
            }
        }
        return options.finish(client, change, plan, version);
    }

    /** Returns the exit code. */
    int remove(ClusterTarget cluster, String source, Change removal, boolean hooks)
            throws IOException, InterruptedException {
        try (var helm = Helm.open("helm")) {
            Change.Plan plan = release.joinRemoval(plan(removal), hooks);
            if (options.confirm(cluster, removal, plan)) {
                if (release.needsHandover()) {
                    begin(source);
                }
                options.note(helm.uninstall(release, flags(hooks)));
                submit(removal);
            }
            return options.finish(client, removal, plan, version);
        }
    }

    private Change.Plan plan(Change change) throws IOException, InterruptedException {
        Change.Plan plan = AddonOptions.plan(client, marked(change));
        version = plan.version();
        return plan;
    }

    /**
     * Waits until the servers have applied the chart's CRDs, and left its other objects to Helm.
     */
    private void begin(String source) throws IOException, InterruptedException {
        release.prepare(Instant.now());
        Change change = release.definitions(source, false);
        submit(change);
        var status = options.follow(client, change, version, options.timeout()).orElseThrow();
        if (status.phase() == Phase.HEALTHY) {
            throw new IOException(
                    "the Raft leader is older than this command; finish the upgrade, and repeat it");
        }
        if (!status.awaitsHelm()) {
            List<String> findings = status.findings().stream().map(Finding::describe).toList();
            throw new IOException(
                    "Helm was not run, because the add-on is not ready for it: " + findings);
        }
    }

    private Change marked(Change change) {
        return change.with(Change.HELM_NAMESPACE, release.namespace());
    }

    private void submit(Change change) throws IOException, InterruptedException {
        version = AddonOptions.submit(client, marked(change), version);
    }

    private List<String> flags(boolean hooks) {
        return List.of("--no-hooks=" + !hooks, "--timeout=" + options.timeout().toMillis() + "ms");
    }
}

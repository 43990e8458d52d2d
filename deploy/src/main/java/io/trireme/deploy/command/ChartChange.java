package io.trireme.deploy.command;

import io.trireme.deploy.addons.AddonRoutes.Context;
import io.trireme.deploy.addons.AddonStatus;
import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.Addons;
import io.trireme.deploy.addons.Change;
import io.trireme.deploy.addons.ChartRelease;
import io.trireme.deploy.addons.RenderedChart;
import io.trireme.deploy.admin.AdminClient;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.helm.Helm;
import io.trireme.deploy.wait.Wait;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The course of a command that adds or removes a chart. If it is interrupted at any step, the same
 * command finishes the change.
 */
final class ChartChange {
    final Helm.Release release;
    final ChartRelease state;
    private final AdminClient client;
    private final AddonOptions options;
    private String version = "";

    ChartChange(AdminClient client, AddonOptions options, String name, Optional<String> namespace)
            throws IOException, InterruptedException {
        this.client = client;
        this.options = options;
        Addons.requireValidName(name);
        Context context = AddonOptions.context(client, name);
        release =
                new Helm.Release(name, namespace.or(context::namespace).orElse("default"), client);
        Addons.requireValidNamespace(release.namespace());
        if (context.manifests().isEmpty()) {
            throw new RejectedException(
                    "charts need servers as new as this command; run `trireme upgrade apply` first. Nothing was changed");
        }
        if (context.namespace().filter(old -> !old.equals(release.namespace())).isPresent()) {
            throw new RejectedException(
                    "the add-on %s is in the namespace %s; pass another --name for a second copy. Nothing was changed"
                            .formatted(name, context.namespace().get()));
        }
        state = new ChartRelease(client.api(), name, release.namespace(), context);
    }

    /**
     * Returns the exit code.
     *
     * @param change has all of the chart's objects, and is only planned
     */
    int add(ClusterTarget cluster, Helm helm, Helm.Chart chart, Change change, boolean hooks)
            throws IOException, InterruptedException {
        Change.Plan plan = plan(change);
        return options.run(
                cluster,
                change,
                plan,
                () -> {
                    begin(change.source());
                    options.note("Running helm. Keep this terminal open until it has finished.");
                    String result = "";
                    try {
                        options.note(helm.upgrade(chart, release, state, plan, flags(hooks)));
                        result = state.readResult();
                    } finally {
                        submit(
                                definitions(change.source(), change.deleteData())
                                        .with(Change.HELM_RESULT, result));
                    }
                    return version;
                });
    }

    /** Returns the exit code. */
    int remove(ClusterTarget cluster, AddonStatus addon, boolean deleteData, boolean hooks)
            throws IOException, InterruptedException {
        try (var helm = Helm.open("helm")) {
            boolean inHelm = state.exists() && !state.needsHandover();
            state.planRemoval(inHelm ? helm.hooks(release) : new RenderedChart(""), hooks);
            Change removal = Change.remove(addon.name(), false, deleteData);
            Change.Plan plan = plan(removal);
            Wait.Attempt<String, IOException> work =
                    () -> {
                        if (state.needsHandover()) {
                            begin(addon.source());
                        }
                        options.note(helm.uninstall(release, state, plan, flags(hooks)));
                        submit(removal);
                        return version;
                    };
            return options.run(cluster, removal, plan, work);
        }
    }

    private Change.Plan plan(Change change) throws IOException, InterruptedException {
        Change.Plan plan = AddonOptions.plan(client, marked(change));
        version = plan.version();
        state.steps().addAll(plan.steps());
        return new Change.Plan(
                version, true, List.copyOf(state.steps()), plan.unchanged(), plan.notes());
    }

    /**
     * Waits until the servers have applied the chart's CRDs, and left its other objects to Helm.
     */
    private void begin(String source) throws IOException, InterruptedException {
        String name = release.name();
        Wait wait = Wait.upTo(options.timeout());
        state.prepare(Instant.now());
        if (state.needsHandover()) {
            submit(Change.remove(name, true, false));
            wait.until(
                    "the servers to release " + name,
                    () -> AddonOptions.find(client, name).isEmpty());
            version = "";
        }
        submit(definitions(source, false));
        wait.until(
                "the servers to prepare " + name + "; see `trireme addon list`",
                () -> isPrepared(name));
    }

    private boolean isPrepared(String name) throws IOException, InterruptedException {
        AddonStatus status =
                AddonOptions.find(client, name)
                        .filter(one -> one.version().equals(version))
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "another command has changed the add-on " + name));
        List<String> findings = status.findings().stream().map(Finding::describe).toList();
        if (status.phase() == Phase.FAILED) {
            throw new IOException("Helm was not run: " + String.join("; ", findings));
        }
        if (status.phase() == Phase.HEALTHY) {
            throw new IOException(
                    "the Raft leader is older than this command; finish the upgrade, and repeat it");
        }
        return findings.equals(List.of(Finding.AWAITS_HELM));
    }

    private Change definitions(String source, boolean deleteData) {
        return Change.add(release.name(), source, state.packDefinitions(), deleteData);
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

package io.trireme.deploy.addons;

import io.trireme.client.ApiClient;
import io.trireme.deploy.addons.Change.Step;
import io.trireme.deploy.admin.RejectedException;
import io.trireme.deploy.config.ConfigException;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A command's view of a chart's add-on and its Helm release, as they were before the change. */
public final class ChartRelease {
    private final DynamicClient client;
    private final String name;
    private final String namespace;
    private final Optional<HelmRelease> latest;
    private final boolean installed;
    private final boolean hasValues;

    /** The add-on, if the servers apply all of its objects. */
    private final Optional<Bundle> stored;

    /** The chart's directory {@code crds}, which the servers apply. */
    private final List<Manifest> definitions = new ArrayList<>();

    /** The steps that the servers' plan lacks. */
    private final List<Step> steps = new ArrayList<>();

    /** The kept objects that Helm has deleted in order to create them as hooks. */
    private final Set<ObjectRef> replaced = ConcurrentHashMap.newKeySet();

    public ChartRelease(ApiClient api, String name, String namespace, AddonRoutes.Context context)
            throws InterruptedException {
        this.client = new DynamicClient(api);
        this.name = name;
        this.namespace = namespace;
        latest = HelmRelease.findLatest(client, namespace, name, HelmRelease.CURRENT);
        stored = context.manifests().filter(one -> !one.isEmpty()).map(Bundle::unpack);
        if (stored.isPresent()) {
            installed = context.installed();
            hasValues = context.hasValues();
            stored.get().manifests().stream()
                    .filter(one -> stored.get().chart().isPresent() && RenderedChart.isInCrds(one))
                    .forEach(definitions::add);
        } else {
            installed =
                    exists()
                            && HelmRelease.findLatest(
                                            client, namespace, name, "+in+(deployed,superseded)")
                                    .isPresent();
            hasValues =
                    exists()
                            && (!latest.get().config().isEmpty()
                                    || HelmRelease.HANDED_OVER.equals(
                                            latest.get().info().description()));
        }
    }

    public boolean needsHandover() {
        return stored.isPresent();
    }

    public boolean exists() {
        return needsHandover() || latest.filter(one -> !one.is("uninstalled")).isPresent();
    }

    /** Whether the install hooks have succeeded, so that the next change is an upgrade. */
    public boolean isInstalled() {
        return installed;
    }

    /** Whether the last change had values, or may have had some. */
    public boolean hasValues() {
        return hasValues;
    }

    /** Whether Helm 4 would use server-side apply. */
    public boolean isServerSide() {
        return needsHandover() || !installed || "ssa".equals(latest.orElseThrow().applyMethod());
    }

    /** Reads the {@link Change#HELM_RESULT}, once Helm has succeeded. */
    public String readResult() throws InterruptedException {
        return HelmRelease.findLatest(client, namespace, name, HelmRelease.CURRENT)
                .map(HelmRelease::digest)
                .orElse("");
    }

    public List<Step> steps() {
        return steps;
    }

    /** The manifests that the servers store. */
    public String packDefinitions() {
        return new Bundle(namespace, definitions, List.of(), List.of()).pack();
    }

    /**
     * Checks an installation or upgrade, and returns the manifests for the servers' plan.
     *
     * @throws RejectedException if a generated value would be lost
     */
    public String planUpdate(RenderedChart chart, GeneratedValues generated, boolean runHooks)
            throws InterruptedException {
        if (latest.filter(one -> one.is("pending-.*")).isPresent()) {
            throw new RejectedException(
                    "another change of %s is in progress. If its Helm has died, run `kubectl delete secret -n %s %s`, and repeat this command. Nothing was changed"
                            .formatted(
                                    name,
                                    namespace,
                                    HelmRelease.secretName(name, latest.get().version())));
        }
        // Without this check, a wrong value could delete everything.
        if (chart.manifests().isEmpty()) {
            throw new ConfigException("the chart yields no objects with these values");
        }
        definitions.clear();
        var objects = new ArrayList<Manifest>();
        String due = installed ? "(pre|post)-upgrade" : "(pre|post)-install";
        for (Manifest manifest : chart.manifests()) {
            List<String> events = Hook.find(manifest).map(Hook::events).orElse(List.of());
            if (RenderedChart.isInCrds(manifest)) {
                // Charts often bring copies of shared CRDs, which may be older than the cluster's.
                if (client.find(manifest, namespace)
                        .filter(live -> !new Ownership(name, namespace).owns(live))
                        .isPresent()) {
                    addStep("skip", manifest, "it exists, and is not from this add-on");
                } else {
                    definitions.add(manifest);
                }
            } else if (events.isEmpty()
                    || (runHooks && events.stream().anyMatch(one -> one.matches(due)))) {
                if (generated.isIn(manifest)) {
                    client.find(manifest, namespace)
                            .flatMap(live -> generated.plan(manifest, live))
                            .ifPresent(steps::add);
                }
                // The plan must know a Namespace, because other objects need it.
                if (events.isEmpty() || manifest.written().hasKind("Namespace")) {
                    objects.add(manifest);
                } else {
                    addStep("run", manifest, String.join(", ", events) + " hook");
                }
            }
        }
        generated.requireNoneLost();
        objects.addAll(definitions);
        return new Bundle(namespace, objects, List.of(), List.of()).pack();
    }

    /**
     * @param hooks the release's, unless it {@link #needsHandover}
     */
    public void planRemoval(RenderedChart hooks, boolean runHooks) {
        for (Hook hook :
                Hook.of(Hook.DELETE, stored.map(Bundle::hooks).orElse(hooks.manifests()))) {
            addStep(
                    runHooks ? "run" : "skip",
                    hook.manifest(),
                    runHooks ? "delete hook" : "a delete hook may erase data; --hooks runs it");
        }
    }

    private void addStep(String action, Manifest manifest, String remark) {
        steps.add(new Step(action, manifest.written().toString(), remark));
    }

    /** Creates the namespace, and writes the objects that the servers apply as Helm's revision. */
    public void prepare(Instant now) throws InterruptedException {
        if (!client.hasNamespace(namespace)) {
            client.createNamespace(namespace);
        }
        if (stored.isPresent()) {
            int version = latest.map(HelmRelease::version).orElse(0) + 1;
            String status = installed ? "deployed" : "failed";
            client.createSecret(
                    namespace, HelmRelease.handOver(name, stored.get(), version, status, now));
        }
    }

    /** Whether Helm may delete the object at a path. Thread-safe. */
    public boolean allowsDeletion(String path, Change.Plan plan) throws InterruptedException {
        Optional<JsonNode> found = client.get(path);
        if (found.isEmpty()
                || found.get().path("type").asString("").equals(HelmRelease.SECRET_TYPE)) {
            return true;
        }
        JsonNode live = found.get();
        var object =
                ObjectRef.of(
                        live.path("apiVersion").asString(),
                        live.path("kind").asString(),
                        live.at("/metadata/namespace").asString(""),
                        live.at("/metadata/name").asString());
        boolean runs = has(steps, "run", object) || has(steps, "run", object.inNamespace(""));
        if (runs || live.at("/metadata/annotations").has(Hook.ANNOTATION)) {
            // Helm replaces an object that has become a hook, and then prunes it as a leftover.
            return !Ownership.holdsData(object)
                    && (!has(plan.steps(), "keep", object) || (runs && replaced.add(object)));
        }
        return has(plan.steps(), "delete", object);
    }

    private static boolean has(List<Step> steps, String action, ObjectRef object) {
        return steps.stream()
                .anyMatch(
                        step ->
                                step.action().equals(action)
                                        && step.object().equals(object.toString()));
    }
}

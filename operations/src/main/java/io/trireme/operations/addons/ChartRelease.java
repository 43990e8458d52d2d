package io.trireme.operations.addons;

import io.trireme.client.ApiClient;
import io.trireme.client.ApiTransport;
import io.trireme.config.ConfigException;
import io.trireme.config.admin.RejectedException;
import io.trireme.operations.addons.Change.Step;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A command's view of a chart's add-on and its Helm release, as they were before the change. */
public final class ChartRelease {
    private final ApiTransport cluster;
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

    private final List<Step> steps = new ArrayList<>();

    /** The kept objects that Helm has deleted in order to create them as hooks. */
    private final Set<ObjectRef> replaced = ConcurrentHashMap.newKeySet();

    public ChartRelease(
            ApiTransport cluster, String name, String namespace, AddonRoutes.Context context)
            throws InterruptedException {
        Addons.requireValidNamespace(namespace);
        if (context.manifests().isEmpty()) {
            throw new RejectedException(
                    "charts need servers as new as this command; run `trireme upgrade apply` first. Nothing was changed");
        }
        if (!context.namespace().orElse(namespace).equals(namespace)) {
            throw new RejectedException(
                    "the add-on %s is in the namespace %s; pass another --name for a second copy. Nothing was changed"
                            .formatted(name, context.namespace().get()));
        }
        this.cluster = cluster;
        this.client = new DynamicClient(new ApiClient(cluster));
        this.name = name;
        this.namespace = namespace;
        latest = findLatest(HelmRelease.CURRENT);
        stored = context.manifests().filter(one -> !one.isEmpty()).map(Bundle::unpack);
        if (stored.isPresent()) {
            installed = context.installed();
            hasValues = context.hasValues();
        } else {
            installed = exists() && findLatest("+in+(deployed,superseded)").isPresent();
            hasValues = exists() && latest.get().mayHaveValues();
        }
    }

    private Optional<HelmRelease> findLatest(String status) throws InterruptedException {
        return HelmRelease.findLatest(client, namespace, name, status);
    }

    public ApiTransport cluster() {
        return cluster;
    }

    public String name() {
        return name;
    }

    public String namespace() {
        return namespace;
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
        return findLatest(HelmRelease.CURRENT).map(HelmRelease::digest).orElse("");
    }

    /** The add-on as the servers store it. */
    public Change definitions(String source, boolean deleteData) {
        return Change.add(name, source, new Bundle(namespace, definitions).pack(), deleteData);
    }

    /**
     * Checks an installation or upgrade, and returns the manifests for the servers' plan.
     *
     * @param rendered two renderings of the chart
     * @param regenerate the objects whose generated values may be replaced
     * @throws RejectedException if another generated value would be lost
     */
    public String planUpdate(
            List<RenderedChart> rendered, List<String> regenerate, boolean runHooks)
            throws InterruptedException {
        if (latest.filter(one -> one.is("pending-.*")).isPresent()) {
            String secret = HelmRelease.secretName(name, latest.get().version());
            throw new RejectedException(
                    "another change of %s is in progress. If its Helm has died, run `kubectl delete secret -n %s %s`, and repeat this command. Nothing was changed"
                            .formatted(name, namespace, secret));
        }
        // Without this check, a wrong value could delete everything.
        if (rendered.getFirst().manifests().isEmpty()) {
            throw new ConfigException("the chart yields no objects with these values");
        }
        var applied = new ArrayList<Manifest>();
        var objects = new ArrayList<Manifest>();
        String due = installed ? "(pre|post)-upgrade" : "(pre|post)-install";
        for (Manifest manifest : rendered.getFirst().manifests()) {
            Hook hook = Hook.of(manifest);
            if (RenderedChart.isInCrds(manifest)) {
                definitions.add(manifest);
            } else if (hook.events().isEmpty() || (runHooks && hook.runsAt(due))) {
                applied.add(manifest);
                // The plan must know a Namespace, because other objects need it.
                if (hook.events().isEmpty() || manifest.written().hasKind("Namespace")) {
                    objects.add(manifest);
                } else {
                    addStep("run", manifest, String.join(", ", hook.events()) + " hook");
                }
            }
        }
        var generated = new GeneratedValues(rendered.getLast().manifests(), regenerate);
        steps.addAll(generated.plan(applied, client, namespace));
        objects.addAll(definitions);
        return new Bundle(namespace, objects).pack();
    }

    /** As {@link #join}, for a removal. */
    public Change.Plan joinRemoval(Change.Plan plan, boolean runHooks) throws InterruptedException {
        stored.filter(one -> one.chart().isPresent()).stream()
                .flatMap(one -> one.manifests().stream().filter(RenderedChart::isInCrds))
                .forEach(definitions::add);
        List<String> planned = plan.steps().stream().map(Step::object).toList();
        var inHelm = latest.filter(_ -> exists()).map(HelmRelease::hookObjects);
        for (Manifest manifest : stored.map(Bundle::hooks).or(() -> inHelm).orElse(List.of())) {
            boolean due = Hook.of(manifest).runsAt("(pre|post)-delete");
            if (due && runHooks) {
                addStep("run", manifest, "delete hook");
                continue;
            }
            if (due) {
                addStep("skip", manifest, "a delete hook may erase data; --hooks runs it");
            }
            client.find(manifest, namespace)
                    .map(ObjectRef::of)
                    .map(object -> Step.of("keep", object, "Helm leaves its hooks"))
                    .filter(step -> !planned.contains(step.object()))
                    .ifPresent(steps::add);
        }
        return join(plan);
    }

    private void addStep(String action, Manifest manifest, String remark) {
        steps.add(Step.of(action, manifest.written(), remark));
    }

    /** Completes the servers' plan with Helm's steps. Helm may delete only what it shows. */
    public Change.Plan join(Change.Plan plan) {
        steps.addAll(plan.steps());
        definitions.removeIf(one -> has("skip", one.written()));
        return new Change.Plan(
                plan.version(), true, List.copyOf(steps), plan.unchanged(), plan.notes());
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
    public boolean allowsDeletion(String path) throws InterruptedException {
        JsonNode live = client.get(path).orElse(MissingNode.getInstance());
        if (live.isMissingNode()
                || live.path("type").asString("").equals(HelmRelease.SECRET_TYPE)) {
            return true;
        }
        var object = ObjectRef.of(live);
        // A step does not name the API group, so it may be about another object.
        boolean kept = has("keep", object);
        boolean runs = has("run", object) || has("run", object.inNamespace(""));
        if (runs || live.at("/metadata/annotations").has(Hook.ANNOTATION)) {
            // Helm replaces an object that has become a hook, and then prunes it as a leftover.
            return !Ownership.holdsData(object) && (!kept || (runs && replaced.add(object)));
        }
        return !kept && has("delete", object);
    }

    private boolean has(String action, ObjectRef object) {
        String id = object.toString();
        return steps.stream()
                .anyMatch(one -> one.action().equals(action) && one.object().equals(id));
    }
}

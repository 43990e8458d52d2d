package io.trireme.deploy.addons;

import io.trireme.api.text.Sha256;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.Change.Action;
import io.trireme.deploy.addons.Change.Step;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a change, before it is stored.
 *
 * @param bundle for a removal, the stored one of a chart
 * @param steps for the plan, beside those that follow from the objects
 */
record Draft(
        Spec spec, String manifests, Optional<Bundle> bundle, HookQueue hooks, List<Step> steps) {
    /**
     * An add-on as it is stored.
     *
     * @param bundle empty also if it cannot be read, so that it can be replaced or removed
     */
    record Before(Optional<Spec> spec, Optional<Bundle> bundle, HookQueue hooks) {
        String version() {
            return spec.map(Spec::version).orElse("");
        }

        /** False once a removal has begun to delete objects. */
        boolean exists() {
            return spec.filter(one -> !one.removes() || hooks.events().contains(Hook.PRE_DELETE))
                    .isPresent();
        }
    }

    static Draft ofFiles(Change change, Bundle given, String version) {
        // The hooks are not stored, because a leader that runs 0.3.0 would apply them.
        Bundle kept = given.withoutSkippedHooks();
        String packed = kept.equals(given) ? change.manifests() : kept.pack();
        List<Step> skipped =
                given.manifests().stream()
                        .flatMap(one -> Hook.find(one).stream())
                        .filter(hook -> !hook.installs())
                        .map(
                                hook ->
                                        skip(
                                                hook.manifest(),
                                                "%s: Helm's %s hooks are not applied"
                                                        .formatted(
                                                                hook.manifest().place(),
                                                                String.join(", ", hook.events()))))
                        .toList();
        return new Draft(
                added(change, packed, version), packed, Optional.of(kept), HookQueue.NONE, skipped);
    }

    static Draft ofChart(
            Change change, Bundle given, Before before, DynamicClient client, String version)
            throws InterruptedException {
        var steps = new ArrayList<Step>();
        var own = new ArrayList<Manifest>();
        var ownership = new Ownership(change.name());
        for (Manifest manifest : given.manifests()) {
            // Charts often bring copies of shared CRDs, which may be older than the cluster's.
            if (RenderedChart.isInCrds(manifest)
                    && client.find(manifest, given.namespace())
                            .filter(live -> !ownership.owns(live))
                            .isPresent()) {
                steps.add(skip(manifest, "it exists, and is not from this add-on"));
            } else {
                own.add(manifest);
            }
        }
        var generated =
                new GeneratedValues(
                        new Bundle(given.namespace(), own, given.chart().orElseThrow()),
                        change.options().getOrDefault(Change.REGENERATE, ""));
        var live = new HashMap<Manifest, JsonNode>();
        for (Manifest manifest : generated.manifests()) {
            client.find(manifest, given.namespace())
                    .ifPresent(object -> live.put(manifest, object));
        }
        Bundle bundle = generated.keep(before.bundle(), live);
        steps.addAll(generated.steps());
        String packed = bundle.pack();
        return new Draft(
                added(change, packed, version),
                packed,
                Optional.of(bundle),
                planHooks(change, bundle, before, version),
                steps);
    }

    private static HookQueue planHooks(
            Change change, Bundle bundle, Before before, String version) {
        if (!change.flag(Change.HOOKS, true)) {
            return HookQueue.of(version, List.of());
        }
        if (!before.exists() && !change.flag(Change.ADOPTS_RELEASE, false)) {
            return HookQueue.of(version, List.of(Hook.PRE_INSTALL, Hook.POST_INSTALL));
        }
        boolean repeated =
                before.bundle().equals(Optional.of(bundle))
                        && !before.spec().orElseThrow().removes();
        return repeated ? before.hooks().planRepeat(version) : before.hooks().planUpdate(version);
    }

    /** A delete hook may erase data, so it runs only if the user has asked for that or for it. */
    static Draft ofRemoval(Change change, Before before, String version) {
        Spec old = before.spec().orElseThrow();
        Optional<Bundle> chart =
                before.bundle()
                        .filter(one -> one.chart().isPresent() && change.action() == Action.REMOVE);
        HookQueue hooks = HookQueue.of(version, List.of());
        var steps = new ArrayList<Step>();
        if (chart.isPresent()) {
            HookQueue due =
                    old.removes() && before.hooks().events().contains(Hook.POST_DELETE)
                            ? before.hooks().planRepeat(version)
                            : HookQueue.of(version, List.of(Hook.PRE_DELETE, Hook.POST_DELETE));
            if (change.flag(Change.HOOKS, change.deleteData())) {
                hooks = due;
            } else {
                for (String event : due.events()) {
                    Hook.of(event, chart.get().hooks())
                            .forEach(
                                    hook ->
                                            steps.add(
                                                    skip(
                                                            hook.manifest(),
                                                            "a "
                                                                    + event
                                                                    + " hook may erase data; --hooks runs it")));
                }
            }
        }
        var spec =
                new Spec(
                        version,
                        change.action(),
                        old.source(),
                        chart.isPresent() ? old.digest() : "",
                        Map.of(),
                        change.deleteData());
        return new Draft(spec, "", chart, chart.isPresent() ? hooks : HookQueue.NONE, steps);
    }

    static Draft ofBuiltIn(Bundle bundle, Map<String, String> options, String version) {
        String packed = bundle.pack();
        var spec = new Spec(version, Action.ENABLE, "built-in", Sha256.hex(packed), options, false);
        return new Draft(spec, packed, Optional.of(bundle), HookQueue.NONE, List.of());
    }

    /** Whether storing it would change anything. It must have the stored version. */
    boolean differsFrom(Before before) {
        return !before.spec().equals(Optional.of(spec))
                || before.hooks().failure().isPresent()
                || !before.hooks().events().equals(hooks.events());
    }

    private static Spec added(Change change, String packed, String version) {
        return new Spec(
                version,
                Action.ADD,
                change.source(),
                Sha256.hex(packed),
                Map.of(),
                change.deleteData());
    }

    private static Step skip(Manifest manifest, String remark) {
        return new Step("skip", manifest.written().toString(), remark);
    }
}

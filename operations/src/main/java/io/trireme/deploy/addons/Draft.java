package io.trireme.deploy.addons;

import com.google.common.collect.Maps;

import io.trireme.api.text.Sha256;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.Change.Action;
import io.trireme.deploy.addons.Change.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of a change, before it is stored.
 *
 * @param bundle empty for a removal
 * @param steps for the plan, beside those that follow from the objects
 */
record Draft(Spec spec, String manifests, Optional<Bundle> bundle, List<Step> steps) {
    static Draft ofFiles(Change change, Bundle given, String version) {
        var skipped = new ArrayList<Step>();
        for (Manifest manifest : given.manifests()) {
            Hook.find(manifest)
                    .filter(hook -> !hook.installs())
                    .map(hook -> String.join(", ", hook.events()))
                    .map(
                            events ->
                                    manifest.place()
                                            + ": Helm's "
                                            + events
                                            + " hooks are not applied")
                    .ifPresent(
                            why ->
                                    skipped.add(
                                            new Step("skip", manifest.written().toString(), why)));
        }
        var spec =
                new Spec(
                        version,
                        Action.ADD,
                        change.source(),
                        Sha256.hex(change.manifests()),
                        helmOptions(change.options()),
                        change.deleteData());
        return new Draft(spec, change.manifests(), Optional.of(given), skipped);
    }

    static Draft ofRemoval(Change change, Spec old, String version) {
        var spec =
                new Spec(
                        version,
                        change.action(),
                        old.source(),
                        "",
                        helmOptions(old.options()),
                        change.deleteData());
        return new Draft(spec, "", Optional.empty(), List.of());
    }

    static Draft ofBuiltIn(Bundle bundle, Map<String, String> options, String version) {
        String packed = bundle.pack();
        var spec = new Spec(version, Action.ENABLE, "built-in", Sha256.hex(packed), options, false);
        return new Draft(spec, packed, Optional.of(bundle), List.of());
    }

    private static Map<String, String> helmOptions(Map<String, String> options) {
        return Maps.filterKeys(options, key -> key.startsWith("helm-"));
    }
}

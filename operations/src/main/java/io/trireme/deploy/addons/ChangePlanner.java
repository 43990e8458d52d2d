package io.trireme.deploy.addons;

import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.deploy.addons.AddonStore.Entry;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.Change.Step;
import io.trireme.deploy.addons.DynamicClient.Resource;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps of one plan, from the manifests, the inventory and the live objects. It only reads. */
final class ChangePlanner {
    private final Ownership ownership;
    private final DynamicClient client;
    private final Map<String, State> others;
    private final Map<ObjectRef, Entry> remaining = new LinkedHashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private int unchanged;

    /** Whether the kinds that the manifests define are namespaced. */
    private final Map<String, Boolean> defined = new HashMap<>();

    ChangePlanner(Ownership ownership, DynamicClient client, State own, Map<String, State> others) {
        this.ownership = ownership;
        this.client = client;
        this.others = others;
        own.inventory().forEach(entry -> remaining.put(entry.object(), entry));
    }

    List<Step> steps() {
        return steps;
    }

    int unchanged() {
        return unchanged;
    }

    void planApply(List<Manifest> manifests, String namespace) throws InterruptedException {
        var order = Comparator.comparing((Manifest one) -> Stage.of(one.written()));
        for (Manifest manifest : manifests.stream().sorted(order).toList()) {
            if (Stage.of(manifest.written()) == Stage.DEFINITIONS) {
                JsonNode spec = manifest.tree().path("spec");
                defined.put(
                        spec.at("/names/kind").asString("") + "." + spec.path("group").asString(""),
                        spec.path("scope").asString("").equals("Namespaced"));
            }
            try {
                planApply(manifest, namespace);
            } catch (ApiClientException e) {
                remaining.remove(manifest.ref(true, namespace));
                remaining.remove(manifest.ref(false, namespace));
                add("apply", manifest.written(), e.getMessage());
            }
        }
    }

    private void planApply(Manifest manifest, String namespace) throws InterruptedException {
        ObjectRef written = manifest.written();
        Optional<Resource> resource = client.findInAnyVersion(manifest.apiVersion(), written);
        Optional<Boolean> namespaced =
                resource.map(Resource::namespaced)
                        .or(() -> Optional.ofNullable(defined.get(written.groupKind())));
        if (namespaced.isEmpty()) {
            add("create", written, manifest.place() + ": the cluster has no such kind yet");
            return;
        }
        ObjectRef object = manifest.ref(namespaced.get(), namespace);
        Optional<Entry> entry = Optional.ofNullable(remaining.remove(object));
        Optional<String> holder = Ownership.findHolder(object, others);
        if (holder.isPresent()) {
            String action = object.hasKind("Namespace") ? "share" : "conflict";
            add(action, object, manifest.place() + ": it belongs to the add-on " + holder.get());
        } else if (entry.map(Entry::digest).equals(Optional.of(manifest.digest()))) {
            unchanged++;
        } else if (resource.isEmpty() || client.find(resource.get(), object).isEmpty()) {
            add("create", object, "");
        } else if (entry.isPresent()) {
            add("update", object, "");
        } else {
            add("adopt", object, "it exists, and will belong to this add-on");
        }
    }

    void planSkippedHook(Manifest manifest) {
        manifest.findSkippedHook()
                .map(
                        events ->
                                "%s: Helm's %s hooks are not applied"
                                        .formatted(manifest.place(), events))
                .ifPresent(remark -> add("skip", manifest.written(), remark));
    }

    /** Call it after {@link #planApply}. */
    void planPrune(ObjectReader reader, boolean deleteData) throws InterruptedException {
        var pruner = new Pruner(ownership, client, reader);
        var order = Comparator.comparing((Entry one) -> Stage.of(one.object())).reversed();
        for (Entry entry : remaining.values().stream().sorted(order).toList()) {
            try {
                pruner.inspect(entry, others, deleteData)
                        .map(Pruner.Leftover::decision)
                        .ifPresent(
                                decision ->
                                        add(
                                                decision.fate() == Ownership.Fate.DELETE
                                                        ? "delete"
                                                        : "keep",
                                                entry.object(),
                                                decision.reason()));
            } catch (ApiClientException e) {
                add("prune", entry.object(), e.getMessage());
            }
        }
    }

    void planForget() {
        remaining.keySet().forEach(object -> add("keep", object, ""));
    }

    private void add(String action, ObjectRef object, String remark) {
        steps.add(new Step(action, object.toString(), remark));
    }
}

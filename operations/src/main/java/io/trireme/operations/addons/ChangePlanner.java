package io.trireme.operations.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.operations.addons.AddonStore.Entry;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.Change.Step;
import io.trireme.operations.addons.DynamicClient.Address;
import io.trireme.operations.addons.Ownership.Fate;
import io.trireme.operations.addons.RenderedChart.Kind;
import io.trireme.store.Consistency;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The steps of one plan, from the manifests, the inventory and the live objects. It only reads. */
final class ChangePlanner {
    private final State own;
    private final Optional<Validator> validator;
    private final Ownership ownership;
    private final DynamicClient client;
    private final Map<String, State> others;
    private final Map<ObjectRef, String> holders;
    private final Map<ObjectRef, Entry> remaining = new LinkedHashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Set<String> namespaces = new HashSet<>();
    private final boolean release;
    private int unchanged;

    /** Whether the kinds that this change defines or redefines are namespaced. */
    private final Map<String, Boolean> defined = new HashMap<>();

    ChangePlanner(
            Ownership ownership,
            DynamicClient client,
            AddonStore store,
            Optional<Validator> validator)
            throws InterruptedException {
        this.ownership = ownership;
        this.client = client;
        this.validator = validator;
        this.release = !ownership.releaseNamespace().isEmpty();
        this.own = store.state(ownership.addon(), Consistency.LINEARIZABLE).value();
        this.others = store.otherStates(ownership.addon()).value();
        this.holders = Ownership.holders(others);
        own.inventory().forEach(entry -> remaining.put(entry.object(), entry));
        if (release) {
            addRelease();
        }
    }

    /** The inventory lacks the objects of a release that is being taken over. */
    private void addRelease() throws InterruptedException {
        String namespace = ownership.releaseNamespace();
        var latest =
                HelmRelease.findLatest(client, namespace, ownership.addon(), HelmRelease.CURRENT);
        for (Manifest manifest : latest.map(HelmRelease::objects).orElse(List.of())) {
            client.locateInAnyVersion(manifest.apiVersion(), manifest.written(), namespace)
                    .map(one -> new Entry(one.object(), one.apiVersion(), manifest.digest()))
                    .ifPresent(entry -> remaining.putIfAbsent(entry.object(), entry));
        }
    }

    /** Whether the add-on has objects, and the change would keep none of them. */
    boolean sharesNoObject() {
        return !remaining.isEmpty() && remaining.size() == own.inventory().size();
    }

    void planApply(Bundle bundle, Predicate<GroupVersionKind> served) throws InterruptedException {
        var order = Comparator.comparing((Manifest one) -> Stage.of(one.written()));
        for (Manifest manifest : bundle.select(served).stream().sorted(order).toList()) {
            try {
                planApply(manifest, bundle.namespace());
            } catch (ApiClientException e) {
                manifest.refs(bundle.namespace()).forEach(remaining::remove);
                add("apply", manifest.written(), e.getMessage());
            }
        }
        for (Manifest manifest : bundle.manifests()) {
            Hook hook = Hook.of(manifest);
            if (!hook.installs()) {
                String why =
                        ": Helm's " + String.join(", ", hook.events()) + " hooks are not applied";
                add("skip", manifest.written(), manifest.place() + why);
            }
        }
        validator.flatMap(Validator::findNote).ifPresent(notes::add);
        bundle.findMissingKinds(served).ifPresent(notes::add);
    }

    private void planApply(Manifest manifest, String namespace) throws InterruptedException {
        ObjectRef written = manifest.written();
        if (RenderedChart.isForeign(manifest, ownership, client)) {
            add("skip", written, "it exists, and is not from this add-on");
            return;
        }
        if (Stage.of(written) == Stage.DEFINITIONS
                && own.inventory().stream()
                        .noneMatch(one -> one.digest().equals(manifest.digest()))) {
            Kind.of(manifest)
                    .forEach(one ->
                            defined.put(
                                    one.name() + "." + one.version().group(), one.namespaced()));
        }
        var address = client.locateInAnyVersion(manifest.apiVersion(), written, namespace);
        if (address.isEmpty() && !defined.containsKey(written.groupKind())) {
            String remark = manifest.place() + ": the cluster has no such kind yet";
            addIfValid(manifest, namespace, Step.of("create", written, remark));
            return;
        }
        ObjectRef object =
                address.map(Address::object)
                        .orElseGet(
                                () -> written.scoped(defined.get(written.groupKind()), namespace));
        Optional<Entry> entry = Optional.ofNullable(remaining.remove(object));
        planNamespace(object, namespace);
        if (holders.containsKey(object)) {
            planConflict(manifest, object, holders.get(object));
        } else if (entry.map(Entry::digest).equals(Optional.of(manifest.digest()))) {
            unchanged++;
        } else {
            Optional<JsonNode> live = client.find(manifest, namespace);
            Optional<String> owner = live.flatMap(HelmRelease::findOwner);
            if (release && owner.isPresent() && !ownership.owns(live.get())) {
                steps.add(
                        Step.invalid(
                                manifest, object, "it belongs to the Helm release " + owner.get()));
            } else if (live.isPresent() && entry.isEmpty()) {
                String remark = "it exists, and will belong to this add-on";
                addIfValid(manifest, namespace, Step.of("adopt", object, remark));
            } else {
                addIfValid(
                        manifest,
                        namespace,
                        Step.of(live.isPresent() ? "update" : "create", object, ""));
            }
        }
    }

    private void planConflict(Manifest manifest, ObjectRef object, String holder) {
        String remark = manifest.place() + ": it belongs to the add-on " + holder;
        if (object.hasKind("Namespace")) {
            add("share", object, remark);
            return;
        }
        // The servers would wait for the object, but Helm would take it.
        add(release ? Step.INVALID : "conflict", object, remark);
        notes.add(
                "If this is a new version of the add-on %1$s, pass --name %1$s instead."
                        .formatted(holder));
    }

    private void planNamespace(ObjectRef object, String ofAddon) throws InterruptedException {
        String name = object.namespace();
        if (object.hasKind("Namespace")) {
            namespaces.add(object.name());
        } else if (!name.isEmpty() && namespaces.add(name) && !client.hasNamespace(name)) {
            var namespace = new ObjectRef("", "Namespace", "", name);
            if (name.equals(ofAddon)) {
                add("create", namespace, "it stays when the add-on is removed");
            } else {
                String remark = "it does not exist; create it, or pass --namespace " + name;
                add(validator.isPresent() ? Step.INVALID : "await", namespace, remark);
            }
        }
    }

    /** Plans the fate of the objects that {@link #planApply} has not met. */
    void planPrune(Spec spec, ObjectReader reader) throws InterruptedException {
        if (spec.action() == Change.Action.FORGET) {
            remaining.keySet().forEach(object -> add("keep", object, ""));
            return;
        }
        var pruner = new Pruner(ownership.addon(), spec, client, reader);
        for (Entry entry : remaining.values().stream().sorted(Pruner.ORDER).toList()) {
            try {
                var decision = pruner.inspect(entry, others).map(Pruner.Leftover::decision);
                if (decision.isPresent()) {
                    String action = decision.get().fate() == Fate.DELETE ? "delete" : "keep";
                    add(action, entry.object(), decision.get().reason());
                }
            } catch (ApiClientException e) {
                add("prune", entry.object(), e.getMessage());
            }
        }
    }

    Change.Plan finish(String version, boolean needed, List<String> moreNotes) {
        notes.addAll(moreNotes);
        return new Change.Plan(version, needed, steps, unchanged, List.copyOf(notes));
    }

    private void addIfValid(Manifest manifest, String namespace, Step step)
            throws InterruptedException {
        boolean redefined = defined.containsKey(manifest.written().groupKind());
        steps.add(
                validator.isEmpty()
                        ? step
                        : validator.get().check(manifest, namespace, redefined).orElse(step));
    }

    private void add(String action, ObjectRef object, String remark) {
        steps.add(Step.of(action, object, remark));
    }
}

package io.trireme.deploy.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.deploy.addons.AddonStore.Entry;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.Applier.Target;
import io.trireme.deploy.addons.Change.Step;
import io.trireme.deploy.addons.DynamicClient.Resource;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The steps of one plan, from the manifests, the inventory and the live objects. It only reads. */
final class ChangePlanner {
    private final Change change;
    private final State own;
    private final Validator validator;
    private final Ownership ownership;
    private final DynamicClient client;
    private final Map<String, State> others;
    private final Map<ObjectRef, Entry> remaining = new LinkedHashMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> holders = new TreeSet<>();
    private final Set<String> namespaces = new HashSet<>();
    private final boolean release;
    private int unchanged;

    /** Whether the kinds that this change defines or redefines are namespaced. */
    private final Map<String, Boolean> defined = new HashMap<>();

    /**
     * @param helmApplies whether Helm has the fields of the add-on's objects
     */
    ChangePlanner(
            Change change,
            DynamicClient client,
            State own,
            Map<String, State> others,
            boolean helmApplies) {
        this.change = change;
        this.own = own;
        this.ownership =
                new Ownership(
                        change.name(), change.options().getOrDefault(Change.HELM_NAMESPACE, ""));
        this.release = !ownership.releaseNamespace().isEmpty();
        this.validator =
                new Validator(
                        ownership,
                        client,
                        helmApplies ? HelmRelease.FIELD_MANAGER : ownership.fieldManager());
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

    List<String> notes() {
        return Stream.concat(
                        validator.findNote().stream(),
                        holders.stream()
                                .map(
                                        "If this is a new version of the add-on %1$s, pass --name %1$s instead."
                                                ::formatted))
                .toList();
    }

    /** Whether the add-on has objects, and the change would keep none of them. */
    boolean sharesNoObject() {
        return !remaining.isEmpty() && remaining.size() == own.inventory().size();
    }

    void plan(Draft draft, Predicate<GroupVersionKind> served, ObjectReader reader)
            throws InterruptedException {
        if (draft.spec().isRelease()) {
            addRelease(draft.spec().releaseNamespace());
        }
        if (!change.removes()) {
            Bundle bundle = draft.bundle().orElseThrow();
            planApply(bundle.select(served), bundle.namespace());
        }
        if (change.action() == Change.Action.FORGET) {
            remaining.keySet().forEach(object -> add("keep", object, ""));
        } else {
            planPrune(new Pruner(change.name(), draft.spec(), client, reader));
        }
        steps.addAll(draft.steps());
    }

    /** The inventory lacks the objects of a release that is being taken over. */
    private void addRelease(String namespace) throws InterruptedException {
        var latest = HelmRelease.findLatest(client, namespace, change.name(), HelmRelease.CURRENT);
        for (Manifest manifest : latest.map(HelmRelease::objects).orElse(List.of())) {
            client.findInAnyVersion(manifest.apiVersion(), manifest.written())
                    .map(resource -> manifest.ref(resource.namespaced(), namespace))
                    .ifPresent(
                            object ->
                                    remaining.putIfAbsent(
                                            object,
                                            new Entry(
                                                    object,
                                                    manifest.apiVersion(),
                                                    manifest.digest())));
        }
    }

    /** Returns the step to show instead, if the object cannot simply be applied. */
    private Optional<Step> validate(Manifest manifest, String namespace, boolean replaces)
            throws InterruptedException {
        if (!change.flag(Change.VALIDATE)) {
            return Optional.empty();
        }
        ObjectRef written = manifest.written();
        Optional<Resource> resource = client.findResource(manifest.apiVersion(), written.kind());
        if (resource.isEmpty() && Stage.of(written) != Stage.CUSTOM_RESOURCES) {
            return Optional.of(
                    invalid(
                            manifest,
                            written,
                            "the cluster has no kind %s in %s"
                                    .formatted(written.kind(), manifest.apiVersion())));
        }
        if (resource.isEmpty() || defined.containsKey(written.groupKind())) {
            validator.skip();
            return Optional.empty();
        }
        var target = new Target(manifest, resource.get(), namespace);
        Optional<ApiClientException> fault = validator.findFault(target, replaces);
        if (!replaces && !release && fault.filter(target::needsReplacing).isPresent()) {
            return validate(manifest, namespace, true)
                    .or(
                            () ->
                                    Optional.of(
                                            new Step(
                                                    "replace",
                                                    target.object().toString(),
                                                    "it runs again")));
        }
        return fault.map(e -> invalid(manifest, target.object(), e.getMessage()));
    }

    private static Step invalid(Manifest manifest, ObjectRef object, String reason) {
        String message = AddonStatus.Finding.of("", Health.failed(reason)).message();
        return new Step(Step.INVALID, object.toString(), manifest.place() + ": " + message);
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
                add(
                        change.flag(Change.VALIDATE) ? Step.INVALID : "await",
                        namespace,
                        "it does not exist; create it, or pass --namespace " + name);
            }
        }
    }

    private void planApply(List<Manifest> manifests, String namespace) throws InterruptedException {
        var order = Comparator.comparing((Manifest one) -> Stage.of(one.written()));
        for (Manifest manifest : manifests.stream().sorted(order).toList()) {
            if (Stage.of(manifest.written()) == Stage.DEFINITIONS
                    && own.inventory().stream()
                            .noneMatch(entry -> entry.digest().equals(manifest.digest()))) {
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
            steps.add(
                    validate(manifest, namespace, false)
                            .orElse(
                                    new Step(
                                            "create",
                                            written.toString(),
                                            manifest.place()
                                                    + ": the cluster has no such kind yet")));
            return;
        }
        ObjectRef object = manifest.ref(namespaced.get(), namespace);
        Optional<Entry> entry = Optional.ofNullable(remaining.remove(object));
        Optional<String> holder = Ownership.findHolder(object, others);
        planNamespace(object, namespace);
        if (holder.isPresent()) {
            holder.filter(_ -> !object.hasKind("Namespace")).ifPresent(holders::add);
            // The servers would wait for the object, but Helm would take it.
            String conflict = release ? Step.INVALID : "conflict";
            String action = object.hasKind("Namespace") ? "share" : conflict;
            add(action, object, manifest.place() + ": it belongs to the add-on " + holder.get());
        } else if (entry.map(Entry::digest).equals(Optional.of(manifest.digest()))) {
            unchanged++;
        } else {
            Optional<JsonNode> live =
                    resource.isEmpty() ? Optional.empty() : client.find(resource.get(), object);
            boolean exists = live.isPresent();
            Optional<String> owner = live.flatMap(HelmRelease::findOwner);
            if (release && owner.isPresent() && !ownership.owns(live.get())) {
                steps.add(
                        invalid(manifest, object, "it belongs to the Helm release " + owner.get()));
                return;
            }
            Step step =
                    exists && entry.isEmpty()
                            ? new Step(
                                    "adopt",
                                    object.toString(),
                                    "it exists, and will belong to this add-on")
                            : new Step(exists ? "update" : "create", object.toString(), "");
            steps.add(validate(manifest, namespace, false).orElse(step));
        }
    }

    private void planPrune(Pruner pruner) throws InterruptedException {
        var order = Comparator.comparing((Entry one) -> Stage.of(one.object())).reversed();
        for (Entry entry : remaining.values().stream().sorted(order).toList()) {
            try {
                pruner.inspect(entry, others)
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

    private void add(String action, ObjectRef object, String remark) {
        steps.add(new Step(action, object.toString(), remark));
    }
}

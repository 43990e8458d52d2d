package io.trireme.deploy.addons;

import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.client.Fence;
import io.trireme.deploy.addons.AddonStatus.Finding;
import io.trireme.deploy.addons.AddonStatus.Phase;
import io.trireme.deploy.addons.AddonStore.Entry;
import io.trireme.deploy.addons.AddonStore.Spec;
import io.trireme.deploy.addons.AddonStore.State;
import io.trireme.deploy.addons.AddonStore.Stored;
import io.trireme.deploy.addons.Applier.Target;
import io.trireme.deploy.addons.DynamicClient.Resource;
import io.trireme.deploy.addons.Pruner.Leftover;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;

import java.time.Duration;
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
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** One pass over an add-on: it applies stage after stage, prunes, and records the result. */
final class AddonSync {
    private static final int FINDINGS_MAX = 20;

    /** How long errors such as an unreachable webhook count as progress. */
    private static final Duration OUTAGE_GRACE = Duration.ofMinutes(2);

    /** How long a new kind, or a new namespace's service account and quota, may be missing. */
    private static final Duration SETTLING_GRACE = Duration.ofSeconds(3);

    private final Parts parts;
    private final String name;
    private final BooleanSupplier superseded;
    private final Duration failingFor;
    private final Map<ObjectRef, Entry> inventory = new LinkedHashMap<>();
    private final Map<ObjectRef, Manifest> wanted = new HashMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private final Set<ObjectRef> contested = new LinkedHashSet<>();
    private final List<ObjectRef> kept = new ArrayList<>();
    private Stored<State> stored;
    private boolean errors;

    /** Whether an object that was applied is not healthy yet. */
    private boolean starting;

    /** What outlives a pass. */
    record Parts(
            Ownership ownership,
            AddonStore store,
            Fence fence,
            DynamicClient client,
            ObjectReader reader,
            Applier applier) {}

    /** The spec, the fence or an inventory has changed, so the pass must begin again. */
    static final class OutdatedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * @param superseded whether the spec has changed since the pass began
     * @param failingFor how long the passes for this spec have had errors
     */
    AddonSync(Parts parts, BooleanSupplier superseded, Duration failingFor) {
        this.parts = parts;
        this.name = parts.ownership().addon();
        this.superseded = superseded;
        this.failingFor = failingFor;
        this.stored = parts.store().state(name, Consistency.SERIALIZABLE);
        stored.value().inventory().forEach(entry -> inventory.put(entry.object(), entry));
    }

    /** Returns whether all manifests are applied. */
    boolean apply(List<Manifest> manifests, String namespace) throws InterruptedException {
        for (Stage stage : Stage.values()) {
            var targets = new ArrayList<Target>();
            for (Manifest manifest : manifests) {
                if (Stage.of(manifest.written()) == stage) {
                    findTarget(manifest, namespace).filter(this::want).ifPresent(targets::add);
                }
            }
            int before = findings.size();
            applyAll(claim(targets), parts.applier()::ensure);
            boolean waits =
                    findings.stream().skip(before).anyMatch(one -> one.phase() != Phase.HEALTHY);
            // Later stages need the kinds that this one defines.
            if (errors || (stage == Stage.DEFINITIONS && waits)) {
                contestRest(manifests, namespace);
                return false;
            }
        }
        return true;
    }

    /**
     * Claims the objects of a Helm release.
     *
     * @param deployed whether they should all be healthy
     */
    void observe(List<Manifest> manifests, String namespace, boolean deployed)
            throws InterruptedException {
        var targets = new ArrayList<Target>();
        for (Manifest manifest : manifests) {
            if (deployed
                    || parts.client()
                            .findResource(manifest.apiVersion(), manifest.written().kind())
                            .isPresent()) {
                findTarget(manifest, namespace)
                        .filter(target -> wanted.putIfAbsent(target.object(), manifest) == null)
                        .ifPresent(targets::add);
            }
        }
        applyAll(
                claim(targets),
                (target, _) -> {
                    Health health = parts.applier().observe(target);
                    return deployed ? health : Health.HEALTHY;
                });
    }

    /** Objects of stages that were not reached can be handed over too, instead of being pruned. */
    private void contestRest(List<Manifest> manifests, String namespace) {
        if (contested.isEmpty()) {
            return;
        }
        var held = new HashSet<ObjectRef>();
        for (State other : parts.store().otherStates(name).value().values()) {
            other.inventory().forEach(entry -> held.add(entry.object()));
        }
        manifests.stream()
                .flatMap(one -> Stream.of(one.ref(true, namespace), one.ref(false, namespace)))
                .filter(held::contains)
                .forEach(contested::add);
    }

    private boolean want(Target target) {
        Manifest other = wanted.putIfAbsent(target.object(), target.manifest());
        if (other != null) {
            error(
                    Finding.of(
                            target.manifest(),
                            target.object(),
                            Health.failed("also defined at " + other.place())));
        }
        return other == null;
    }

    /** Records an error if the kind is not served. */
    private Optional<Target> findTarget(Manifest manifest, String namespace)
            throws InterruptedException {
        ObjectRef written = manifest.written();
        Optional<Resource> resource;
        try {
            resource = parts.client().findResource(manifest.apiVersion(), written.kind());
        } catch (ApiClientException e) {
            error(Finding.of(manifest, written, healthAfter(e)));
            return Optional.empty();
        }
        if (resource.isEmpty()) {
            String message =
                    "the cluster has no kind %s in %s"
                            .formatted(written.kind(), manifest.apiVersion());
            // An operator that is still starting may define the kind.

            Health health =
                    starting || isWithin(SETTLING_GRACE)
                            ? Health.waiting(message)
                            : Health.failed(message);
            error(Finding.of(manifest, written, health));
            return Optional.empty();
        }
        return Optional.of(new Target(manifest, resource.get(), namespace));
    }

    /** Adds objects to the stored inventory, and returns those that no other add-on has. */
    private List<Target> claim(List<Target> targets) {
        if (targets.stream().allMatch(target -> inventory.containsKey(target.object()))) {
            return targets;
        }
        var others = parts.store().otherStates(name);
        int before = inventory.size();
        for (Target target : targets) {
            ObjectRef object = target.object();
            if (inventory.containsKey(object)) {
                continue;
            }
            Optional<String> holder = Ownership.findHolder(object, others.value());
            if (holder.isEmpty()) {
                inventory.put(object, new Entry(object, target.manifest().apiVersion(), ""));
                continue;
            }
            contested.add(object);
            // Add-ons often share a namespace. The first one applies it.
            if (!object.hasKind("Namespace")) {
                String message = "it belongs to the add-on " + holder.get();
                error(Finding.of(target.manifest(), object, Health.failed(message)));
            }
        }
        if (inventory.size() > before) {
            State next = stored.value().withInventory(List.copyOf(inventory.values()));
            var write = new Stored<>(next, stored.revision());
            written(next, parts.store().claim(parts.fence(), name, write, others.revision()));
        }
        return targets.stream().filter(target -> inventory.containsKey(target.object())).toList();
    }

    private interface Action {
        Health take(Target target, boolean appliedBefore) throws InterruptedException;
    }

    private void applyAll(List<Target> targets, Action action) throws InterruptedException {
        for (Target target : targets) {
            requireCurrent();
            Manifest manifest = target.manifest();
            ObjectRef object = target.object();
            try {
                boolean applied = inventory.get(object).digest().equals(manifest.digest());
                Health health = action.take(target, applied);
                inventory.put(object, new Entry(object, manifest.apiVersion(), manifest.digest()));
                if (!health.equals(Health.HEALTHY)) {
                    findings.add(Finding.of(manifest, object, health));
                    starting |= health.phase() == Phase.PROGRESSING;
                }
            } catch (ApiClientException e) {
                error(Finding.of(manifest, object, healthAfter(e)));
                if (e.code() >= 500) {
                    // A webhook that hangs would cost its timeout for each further object.
                    return;
                }
            }
        }
    }

    /** Deletes what the manifests no longer have. A stage is gone before the one below begins. */
    void prune(Spec spec) throws InterruptedException {
        parts.applier().retain(wanted.keySet());
        List<Entry> leftovers =
                inventory.values().stream()
                        .filter(entry -> !wanted.containsKey(entry.object()))
                        .toList();
        if (leftovers.isEmpty()) {
            return;
        }
        Map<String, State> others = parts.store().otherStates(name).value();
        var pruner = new Pruner(name, spec, parts.client(), parts.reader());
        int before = findings.size();
        for (Stage stage : List.of(Stage.values()).reversed()) {
            for (Entry entry : leftovers) {
                if (Stage.of(entry.object()) == stage) {
                    requireCurrent();
                    try {
                        prune(entry.object(), pruner.inspect(entry, others));
                    } catch (ApiClientException e) {
                        error(Finding.of(entry.object().toString(), healthAfter(e)));
                        return;
                    }
                }
            }
            if (findings.size() > before) {
                return;
            }
        }
    }

    private void prune(ObjectRef object, Optional<Leftover> found) throws InterruptedException {
        switch (found.map(one -> one.decision().fate()).orElse(Ownership.Fate.RELEASE)) {
            case RELEASE -> inventory.remove(object);
            case KEEP -> kept.add(object);
            case DELETE -> delete(object, found.orElseThrow());
        }
    }

    private void delete(ObjectRef object, Leftover leftover) throws InterruptedException {
        parts.client().delete(leftover.resource(), object, leftover.live());
        var remaining = parts.client().find(leftover.resource(), object);
        if (remaining.isEmpty()) {
            inventory.remove(object);
            return;
        }
        var finalizers = remaining.get().at("/metadata/finalizers");
        String message =
                "it is being deleted" + (finalizers.isEmpty() ? "" : "; finalizers: " + finalizers);
        findings.add(Finding.of(object.toString(), Health.waiting(message)));
    }

    void fail(String message) {
        error(Finding.of("", Health.failed(message)));
    }

    /** Whether a request failed, or a manifest could not be applied. */
    boolean hasErrors() {
        return errors;
    }

    Phase phase() {
        return findings.stream()
                .map(Finding::phase)
                .min(Comparator.naturalOrder())
                .orElse(Phase.HEALTHY);
    }

    /** Writes the state if it has changed, and returns whether it had. */
    boolean record(String version) {
        var next =
                new State(
                        version,
                        phase(),
                        findings.stream()
                                .sorted(Comparator.comparing(Finding::phase))
                                .limit(FINDINGS_MAX)
                                .toList(),
                        List.copyOf(inventory.values()),
                        List.copyOf(contested),
                        List.copyOf(kept));
        if (next.equals(stored.value())) {
            return false;
        }
        var write = new Stored<>(next, stored.revision());
        written(next, parts.store().writeState(parts.fence(), name, write));
        return true;
    }

    private void written(State next, Optional<Revision> revision) {
        stored = new Stored<>(next, revision.orElseThrow(OutdatedException::new));
    }

    private void requireCurrent() {
        if (superseded.getAsBoolean()) {
            throw new OutdatedException();
        }
    }

    void report(Finding finding) {
        findings.add(finding);
    }

    private void error(Finding finding) {
        findings.add(finding);
        errors = true;
    }

    private Health healthAfter(ApiClientException e) {
        boolean mayPass =
                (e.code() >= 500 && !Validator.isSchemaError(e))
                        || e.isConflict()
                        || e.isTooManyRequests()
                        || e.isNamespaceTerminating();
        boolean settling = e.isForbidden() || e.isNotFound();
        return (mayPass && isWithin(OUTAGE_GRACE)) || (settling && isWithin(SETTLING_GRACE))
                ? Health.waiting(e.getMessage())
                : Health.failed(e.getMessage());
    }

    private boolean isWithin(Duration grace) {
        return failingFor.compareTo(grace) < 0;
    }
}

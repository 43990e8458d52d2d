package io.trireme.operations.addons;

import io.trireme.api.GroupVersionKind;
import io.trireme.apiserver.ObjectReader;
import io.trireme.client.ApiClientException;
import io.trireme.client.Fence;
import io.trireme.operations.addons.AddonStatus.Finding;
import io.trireme.operations.addons.AddonStatus.Phase;
import io.trireme.operations.addons.AddonStore.Entry;
import io.trireme.operations.addons.AddonStore.Spec;
import io.trireme.operations.addons.AddonStore.State;
import io.trireme.operations.addons.AddonStore.Stored;
import io.trireme.operations.addons.Applier.Target;
import io.trireme.operations.addons.Pruner.Leftover;
import io.trireme.store.Consistency;
import io.trireme.store.Revision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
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
    private final Spec spec;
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
            Predicate<GroupVersionKind> served,
            Applier applier) {}

    /** The spec, the fence or an inventory has changed, so the pass must begin again. */
    static final class OutdatedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * @param superseded whether the spec has changed since the pass began
     * @param failingFor how long the passes for this spec have had errors
     */
    AddonSync(Parts parts, Spec spec, BooleanSupplier superseded, Duration failingFor) {
        this.spec = spec;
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
                if (Stage.of(manifest.written()) == stage && !isForeign(manifest)) {
                    findTarget(manifest, namespace).filter(this::want).ifPresent(targets::add);
                }
            }
            int before = findings.size();
            applyAll(claim(targets), parts.applier()::ensure);
            boolean waits =
                    findings.stream().skip(before).anyMatch(one -> one.phase() != Phase.HEALTHY);
            // Later stages need the kinds that this one defines.
            if (errors || (stage == Stage.DEFINITIONS && waits)) {
                contestRest(manifests.stream().flatMap(one -> one.refs(namespace)));
                return false;
            }
        }
        return true;
    }

    /** Another program may have installed a chart's CRD since the plan. */
    private boolean isForeign(Manifest manifest) throws InterruptedException {
        var release = new Ownership(name, spec.releaseNamespace());
        return !inventory.containsKey(manifest.written().inNamespace(""))
                && RenderedChart.isForeign(manifest, release, parts.client());
    }

    /** Claims the objects of a Helm release, and prunes what Helm was not allowed to. */
    void observe(Optional<HelmRelease> latest, List<Manifest> objects) throws InterruptedException {
        String namespace = spec.releaseNamespace();
        String result = spec.options().get(Change.HELM_RESULT);
        // Until Helm has succeeded, objects and their kinds may be missing.
        boolean deployed = result != null && latest.filter(one -> one.is("deployed")).isPresent();
        var targets = new ArrayList<Target>();
        for (Manifest manifest : objects) {
            (deployed ? findTarget(manifest, namespace) : locate(manifest, namespace))
                    .filter(target -> wanted.putIfAbsent(target.object(), manifest) == null)
                    .ifPresent(targets::add);
        }
        applyAll(
                claim(targets),
                (target, _) -> {
                    Health health = parts.applier().observe(target);
                    return deployed ? health : Health.HEALTHY;
                });
        if (result == null) {
            report(Health.waiting(Finding.AWAITS_HELM));
        } else if (!deployed) {
            String gone =
                    "Helm has no such release; repeat `trireme addon add`, or remove the add-on";
            report(latest.map(HelmRelease::health).orElse(Health.failed(gone)));
        } else if (!result.equals(latest.get().digest())) {
            // Whoever may write the namespace's Secrets can write a revision, so it prunes nothing.
            String remark = "Helm's revision is not from the last `addon add`; see `helm history`";
            report(new Health(Phase.HEALTHY, remark));
        } else if (!errors) {
            prune();
        }
    }

    /** Objects of stages that were not reached can be handed over too, instead of being pruned. */
    private void contestRest(Stream<ObjectRef> objects) {
        if (!contested.isEmpty()) {
            var holders = Ownership.holders(parts.store().otherStates(name).value());
            objects.filter(holders::containsKey).forEach(contested::add);
        }
    }

    private boolean want(Target target) {
        Manifest other = wanted.putIfAbsent(target.object(), target.manifest());
        if (other != null) {
            fail(target, "also defined at " + other.place());
        }
        return other == null;
    }

    /** Records an error if the kind is not served. */
    private Optional<Target> findTarget(Manifest manifest, String namespace)
            throws InterruptedException {
        try {
            Optional<Target> target = locate(manifest, namespace);
            if (target.isEmpty()) {
                // An operator that is still starting may define the kind.
                Phase phase =
                        starting || isWithin(SETTLING_GRACE) ? Phase.PROGRESSING : Phase.FAILED;
                var health = new Health(phase, manifest.describeMissingKind());
                error(Finding.of(manifest, manifest.written(), health));
            }
            return target;
        } catch (ApiClientException e) {
            error(Finding.of(manifest, manifest.written(), healthAfter(e)));
            return Optional.empty();
        }
    }

    private Optional<Target> locate(Manifest manifest, String namespace)
            throws InterruptedException {
        var address = parts.client().locate(manifest.apiVersion(), manifest.written(), namespace);
        return address.map(one -> new Target(manifest, one, namespace));
    }

    /** Adds objects to the stored inventory, and returns those that no other add-on has. */
    private List<Target> claim(List<Target> targets) {
        if (targets.stream().allMatch(target -> inventory.containsKey(target.object()))) {
            return targets;
        }
        var others = parts.store().otherStates(name);
        var holders = Ownership.holders(others.value());
        int before = inventory.size();
        for (Target target : targets) {
            ObjectRef object = target.object();
            if (inventory.containsKey(object) || !holders.containsKey(object)) {
                inventory.putIfAbsent(
                        object, new Entry(object, target.manifest().apiVersion(), ""));
                continue;
            }
            contested.add(object);
            // Add-ons often share a namespace. The first one applies it.
            if (!object.hasKind("Namespace")) {
                fail(target, "it belongs to the add-on " + holders.get(object));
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
    void prune() throws InterruptedException {
        parts.applier().retain(wanted.keySet());
        List<Entry> leftovers =
                inventory.values().stream()
                        .filter(entry -> !wanted.containsKey(entry.object()))
                        .sorted(Pruner.ORDER)
                        .toList();
        if (leftovers.isEmpty()) {
            return;
        }
        Map<String, State> others = parts.store().otherStates(name).value();
        var pruner = new Pruner(name, spec, parts.client(), parts.reader());
        int before = findings.size();
        Stage stage = Stage.of(leftovers.getFirst().object());
        for (Entry entry : leftovers) {
            if (Stage.of(entry.object()) != stage && findings.size() > before) {
                return;
            }
            stage = Stage.of(entry.object());
            requireCurrent();
            try {
                Optional<Leftover> found = pruner.inspect(entry, others);
                switch (found.map(one -> one.decision().fate()).orElse(Ownership.Fate.RELEASE)) {
                    case RELEASE -> inventory.remove(entry.object());
                    case KEEP -> kept.add(entry.object());
                    case DELETE -> delete(entry.object(), found.orElseThrow());
                }
            } catch (ApiClientException e) {
                error(Finding.of(entry.object().toString(), healthAfter(e)));
                return;
            }
        }
    }

    private void delete(ObjectRef object, Leftover leftover) throws InterruptedException {
        var remaining = parts.client().delete(leftover.address(), leftover.live(), "Background");
        if (remaining.isEmpty()) {
            inventory.remove(object);
            return;
        }
        var finalizers = remaining.get().at("/metadata/finalizers");
        String message =
                "it is being deleted" + (finalizers.isEmpty() ? "" : "; finalizers: " + finalizers);
        findings.add(Finding.of(object.toString(), Health.waiting(message)));
    }

    /** Adds a finding about the whole add-on. */
    void report(Health health) {
        findings.add(Finding.of("", health));
        errors |= health.phase() == Phase.FAILED;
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

    /** Writes the state if it has changed, and returns whether its phase has. */
    boolean record() {
        findings.sort(Comparator.comparing(Finding::phase));
        var next =
                new State(
                        spec.version(),
                        phase(),
                        findings.stream().limit(FINDINGS_MAX).toList(),
                        List.copyOf(inventory.values()),
                        List.copyOf(contested),
                        List.copyOf(kept));
        State last = stored.value();
        if (!next.equals(last)) {
            var write = new Stored<>(next, stored.revision());
            written(next, parts.store().writeState(parts.fence(), name, write));
        }
        return next.phase() != last.phase();
    }

    private void written(State next, Optional<Revision> revision) {
        stored = new Stored<>(next, revision.orElseThrow(OutdatedException::new));
    }

    private void requireCurrent() {
        if (superseded.getAsBoolean()) {
            throw new OutdatedException();
        }
    }

    private void fail(Target target, String message) {
        error(Finding.of(target.manifest(), target.object(), Health.failed(message)));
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

package io.trireme.controllers.history;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.fabric8.kubernetes.api.model.apps.ControllerRevisionBuilder;
import io.trireme.api.pod.LabelMatcher;
import io.trireme.client.ApiClientException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.events.EventRecorder;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.history.HistoryPlan.Place;
import io.trireme.controllers.loop.AdmissionBrake;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.workload.ClaimPlan;
import io.trireme.controllers.workload.Claims;
import io.trireme.controllers.workload.Owners;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Keeps the ControllerRevisions of workloads of one kind, for one term.
 *
 * @param <O> the workload's kind
 */
public final class RevisionHistory<O extends HasMetadata> {
    /** Names are at most 253 characters long, the dash and the hash included. */
    private static final int NAME_PREFIX_MAX = 223;

    private final WorkloadCaches<O> caches;
    private final ResourceClient<O> owners;
    private final ResourceClient<ControllerRevision> revisions;
    private final String hashLabel;
    private final EventRecorder events;
    private final AdmissionBrake brake;

    /**
     * @param hashLabel the label that carries the hash of a revision's template
     */
    public RevisionHistory(
            WorkloadCaches<O> caches, LeaderTerm term, Class<O> kind, String hashLabel) {
        this.caches = requireNonNull(caches, "caches");
        this.events = term.events();
        this.brake = new AdmissionBrake(term);
        this.owners = term.client().resource(kind);
        this.revisions = term.client().resource(ControllerRevision.class);
        this.hashLabel = requireNonNull(hashLabel, "hashLabel");
    }

    /**
     * A workload as its history needs it.
     *
     * @param reference what makes the owner a revision's controller
     * @param collisionCount of its status; absent means none
     * @param used whether pods or the status still refer to a revision
     * @param historyLimit earlier revisions to keep; absent means 10
     * @param limitCountsUsed whether revisions in use count towards that limit, as in a DaemonSet
     */
    public record Workload<O extends HasMetadata>(
            O owner,
            OwnerReference reference,
            LabelSelector selector,
            PodTemplateSpec template,
            Integer collisionCount,
            Predicate<ControllerRevision> used,
            Integer historyLimit,
            boolean limitCountsUsed) {}

    /** Adopts what belongs to a living workload and sees to it that its template is the newest. */
    public Versions record(Workload<O> workload) throws InterruptedException {
        List<ControllerRevision> known = new ArrayList<>(claim(workload));
        known.sort(HistoryPlan.OLDEST_FIRST);
        int collisions = workload.collisionCount() == null ? 0 : workload.collisionCount();
        return switch (HistoryPlan.place(known, workload.template())) {
            case Place.Newest(var revision) ->
                    new Versions(
                            revision,
                            known,
                            HistoryPlan.collisions(revision, workload.template(), collisions));
            case Place.Earlier(var revision, long number) -> {
                var renumbered =
                        revisions.update(
                                new ControllerRevisionBuilder(revision)
                                        .withRevision(number)
                                        .build());
                caches.revisionWrites().wrote(ObjectKey.of(workload.owner()), renumbered);
                known.remove(revision);
                known.add(renumbered);
                yield new Versions(renumbered, known, collisions);
            }
            case Place.Missing(long number) -> {
                try {
                    yield create(workload, number, collisions, known);
                } catch (ApiClientException e) {
                    // The old revisions may be what fills the quota.
                    truncate(workload, known);
                    throw e;
                }
            }
        };
    }

    /** Earlier revisions that hold the present template too, as a restore can leave them. */
    public List<ControllerRevision> duplicates(Workload<O> workload, Versions versions) {
        return earlier(versions).stream()
                .filter(one -> one.getMetadata().getDeletionTimestamp() == null)
                .filter(one -> HistoryPlan.holds(one, workload.template()))
                .toList();
    }

    /** Deletes the oldest revisions that nothing uses, beyond the limit. */
    public void truncate(Workload<O> workload, Versions versions) throws InterruptedException {
        truncate(workload, earlier(versions));
    }

    private static List<ControllerRevision> earlier(Versions versions) {
        return versions.all().stream().filter(one -> !one.equals(versions.present())).toList();
    }

    private void truncate(Workload<O> workload, Collection<ControllerRevision> earlier)
            throws InterruptedException {
        for (var surplus :
                HistoryPlan.surplus(
                        earlier,
                        workload.used(),
                        workload.historyLimit(),
                        workload.limitCountsUsed())) {
            delete(workload, surplus);
        }
    }

    public void delete(Workload<O> workload, ControllerRevision revision)
            throws InterruptedException {
        if (revisions.delete(revision)) {
            caches.revisionWrites().deleted(ObjectKey.of(workload.owner()), revision);
        }
    }

    private List<ControllerRevision> claim(Workload<O> workload) throws InterruptedException {
        O owner = workload.owner();
        var candidates = ClusterCaches.candidates(caches.revisions(), owner);
        var plan = ClaimPlan.of(owner, LabelMatcher.of(workload.selector()), candidates);
        return new Claims<>(owners, revisions).claim(owner, workload.reference(), plan);
    }

    private Versions create(
            Workload<O> workload, long number, int collisionCount, List<ControllerRevision> known)
            throws InterruptedException {
        for (int collisions : HistoryPlan.collisionCounts(collisionCount).toArray()) {
            Optional<ControllerRevision> created =
                    createOrFind(workload, newRevision(workload, number, collisions));
            if (created.isPresent()) {
                caches.revisionWrites().wrote(ObjectKey.of(workload.owner()), created.get());
                known.add(created.get());
                return new Versions(created.get(), known, collisions);
            }
        }
        throw new IllegalStateException(
                HistoryPlan.COLLISIONS_MAX + " names for the next ControllerRevision are taken");
    }

    /** Empty when the name is taken by something else for good. */
    private Optional<ControllerRevision> createOrFind(
            Workload<O> workload, ControllerRevision wanted) throws InterruptedException {
        try {
            return Optional.of(
                    brake.create(
                            workload.owner(),
                            revisions,
                            wanted,
                            stored ->
                                    ClaimPlan.claims(workload.owner(), workload.selector(), stored)
                                            && HistoryPlan.holds(stored, workload.template())));
        } catch (ApiClientException e) {
            if (!e.isAlreadyExists()) {
                if (!e.isNamespaceTerminating()) {
                    events.warning(
                            workload.owner(),
                            "FailedCreate",
                            "Error creating ControllerRevision: " + e.getMessage());
                }
                throw e;
            }
            Optional<ControllerRevision> taken = revisions.find(ObjectKey.of(wanted));
            if (taken.filter(one -> Owners.isControlledBy(one, workload.owner())).isPresent()
                    && HistoryPlan.holds(taken.get(), workload.template())) {
                return taken;
            }
            if (taken.isEmpty() || passes(taken.get(), workload)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Whether a revision in the way will be adopted, or collected with an earlier owner of the same
     * name, as soon as the cache and the garbage collector have caught up.
     */
    private boolean passes(ControllerRevision taken, Workload<O> workload) {
        return Owners.controllerOf(taken)
                .map(owner ->
                        owner.getKind().equals(workload.reference().getKind())
                                && owner.getName().equals(workload.reference().getName())
                                && !owner.getUid().equals(workload.reference().getUid()))
                .orElseGet(() ->
                        LabelMatcher.of(workload.selector())
                                .matches(taken.getMetadata().getLabels()));
    }

    private ControllerRevision newRevision(Workload<O> workload, long number, int collisions) {
        var metadata = workload.owner().getMetadata();
        String hash = HistoryPlan.hash(workload.template(), collisions);
        String name = metadata.getName();
        String prefix = name.substring(0, Math.min(name.length(), NAME_PREFIX_MAX));
        var template = workload.template().getMetadata();
        return new ControllerRevisionBuilder()
                .withNewMetadata()
                .withName(prefix + "-" + hash)
                .withNamespace(metadata.getNamespace())
                .withLabels(template == null ? null : template.getLabels())
                .addToLabels(hashLabel, hash)
                .withAnnotations(metadata.getAnnotations())
                .withOwnerReferences(workload.reference())
                .endMetadata()
                .withData(TemplateData.of(workload.template()))
                .withRevision(number)
                .build();
    }
}

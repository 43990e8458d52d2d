package io.trireme.controllers.garbagecollector;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.trireme.api.cache.LruMaps;
import io.trireme.client.ApiClientException;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.cache.MetadataCaches.Cached;
import io.trireme.controllers.garbagecollector.DependentPlan.Dependents;
import io.trireme.controllers.garbagecollector.DependentPlan.OwnerState;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.workload.Owners;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects objects whose owners are gone, one key an object. */
public final class GarbageCollectorLoop {
    public static final String NAME = "garbage-collector-controller";

    /** As in Kubernetes, this controller has more workers than others: deletions come in crowds. */
    private static final int WORKERS_FACTOR = 4;

    private static final Duration SYNC_WAIT = Duration.ofMillis(200);

    /** Until a kind that cannot be read may be readable again. */
    private static final Duration UNREADABLE_WAIT = Duration.ofSeconds(1);

    private final LeaderTerm term;
    private final MetadataCaches caches;
    private final OwnerLookup owners;
    private final MetadataWrites writes;
    private final OwnerRelease release;
    private final Set<String> unseen;

    private GarbageCollectorLoop(
            WorkQueue<GcKey> queue,
            LeaderTerm term,
            MetadataCaches caches,
            Set<GoneOwner> gone,
            Set<String> unseen) {
        this.term = term;
        this.caches = caches;
        this.owners = new OwnerLookup(term.client(), caches, gone);
        this.writes = new MetadataWrites(term.client());
        this.unseen = unseen;
        this.release = new OwnerRelease(queue, caches, writes, term);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(MetadataCaches caches, int workers, MetricRegistry metrics) {
        WorkQueue<GcKey> queue = QueueLoop.queue(NAME, metrics);
        Set<GoneOwner> gone = LruMaps.setOfAtMost(OwnerLookup.ABSENT_MAX);
        Set<String> unseen = LruMaps.setOfAtMost(OwnerLookup.ABSENT_MAX);
        caches.addHandlers(new Wakers(queue, caches, gone, unseen)::handler);
        return new QueueLoop<>(
                NAME,
                NAME,
                workers * WORKERS_FACTOR,
                queue,
                term -> new GarbageCollectorLoop(queue, term, caches, gone, unseen)::reconcile);
    }

    private Optional<Duration> reconcile(GcKey key) throws InterruptedException {
        if (!caches.usable()) {
            return Optional.of(SYNC_WAIT);
        }
        Optional<PartialObjectMetadata> cached =
                caches.objects(key.resource())
                        .flatMap(objects -> objects.find(key.object()))
                        .filter(one -> one.getMetadata().getUid().equals(key.uid()));
        if (cached.isEmpty()) {
            return Optional.empty();
        }
        ObjectMeta object = cached.get().getMetadata();
        if (DependentPlan.orphansDependents(object)) {
            if (!caches.synced()) {
                // A dependent that is not seen now would be collected later instead of freed.
                return Optional.of(UNREADABLE_WAIT);
            }
            return release.withoutDependents(key, object);
        } else if (DependentPlan.waitsForDependents(object)) {
            return release.afterDependents(key, object);
        }
        // Where the cache shows every owner alive, the server need not be asked.
        List<OwnerReference> missing =
                Owners.references(object).stream()
                        .filter(one -> owners.cached(key, one) != OwnerState.PRESENT)
                        .toList();
        if (missing.isEmpty() || object.getDeletionTimestamp() != null) {
            return Optional.empty();
        }
        if (missing.stream().allMatch(one -> owners.isOfUnknownKind(key, one))) {
            // Its definition may be so young that nobody has looked since.
            return Optional.of(MetadataCaches.LOOK_PERIOD);
        }
        collect(key, object);
        return Optional.empty();
    }

    /**
     * By what the cache shows, which costs no read: each write names the version that was planned
     * for, so that an owner who was added meanwhile is seen first.
     */
    private void collect(GcKey key, ObjectMeta cached) throws InterruptedException {
        try {
            collectAsOf(key, cached);
        } catch (ApiClientException e) {
            if (!e.isConflict()) {
                throw e;
            }
            Optional<ObjectMeta> live =
                    writes.find(key)
                            .map(PartialObjectMetadata::getMetadata)
                            .filter(one -> one.getDeletionTimestamp() == null);
            if (live.isPresent()) {
                collectAsOf(key, live.get());
            }
        }
    }

    private void collectAsOf(GcKey key, ObjectMeta object) throws InterruptedException {
        Map<String, OwnerState> states = new HashMap<>();
        for (OwnerReference reference : Owners.references(object)) {
            if (caches.findUid(reference.getUid()).isEmpty()) {
                // Before anything else is asked, since it may come into the caches now.
                unseen.add(reference.getUid());
            }
            if (owners.isElsewhere(key, reference)) {
                warnOfNamespace(key, reference);
            }
            states.put(reference.getUid(), owners.live(key, reference));
        }
        switch (DependentPlan.of(object, states, dependents(key))) {
            case DependentPlan.Keep() -> {}
            case DependentPlan.KeepOwners(List<OwnerReference> references) -> {
                Optional<ObjectMeta> _ = writes.setOwners(key, object, references);
            }
            case DependentPlan.Delete(String policy, boolean unblock) -> {
                Optional<ObjectMeta> latest =
                        unblock ? unblockOwners(key, object) : Optional.of(object);
                if (latest.isPresent()) {
                    writes.delete(key, latest.get(), policy);
                }
            }
        }
    }

    private Dependents dependents(GcKey key) {
        List<Cached> dependents = caches.dependents(key.uid());
        if (dependents.isEmpty()) {
            return Dependents.NONE;
        }
        return dependents.stream()
                        .map(one -> one.object().getMetadata())
                        .anyMatch(DependentPlan::waitsForDependents)
                ? Dependents.WAITING
                : Dependents.SOME;
    }

    private Optional<ObjectMeta> unblockOwners(GcKey key, ObjectMeta object)
            throws InterruptedException {
        List<OwnerReference> unblocked =
                Owners.references(object).stream()
                        .map(one ->
                                new OwnerReferenceBuilder(one)
                                        .withBlockOwnerDeletion(false)
                                        .build())
                        .toList();
        return writes.setOwners(key, object, unblocked);
    }

    private void warnOfNamespace(GcKey key, OwnerReference reference) {
        String namespace = key.object().namespace();
        var about = new PartialObjectMetadata();
        about.setApiVersion(key.resource().apiVersion());
        about.setKind(key.resource().kind());
        about.setMetadata(
                new ObjectMetaBuilder()
                        .withNamespace(namespace.isEmpty() ? null : namespace)
                        .withName(key.object().name())
                        .withUid(key.uid())
                        .build());
        term.events()
                .warning(
                        about,
                        "OwnerRefInvalidNamespace",
                        "ownerRef [%s/%s, namespace: %s, name: %s, uid: %s] does not exist in namespace \"%s\""
                                .formatted(
                                        reference.getApiVersion(),
                                        reference.getKind(),
                                        namespace,
                                        reference.getName(),
                                        reference.getUid(),
                                        namespace));
    }
}

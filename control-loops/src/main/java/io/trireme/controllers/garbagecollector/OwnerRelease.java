package io.trireme.controllers.garbagecollector;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.trireme.api.cache.LruMaps;
import io.trireme.api.pod.Timestamps;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.MetadataCaches;
import io.trireme.controllers.cache.MetadataCaches.Cached;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.Timelines;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.SlowStart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Lets owners go that are being deleted, once nothing is left that depends on them. */
final class OwnerRelease {
    private static final int ORPHANED_AT_ONCE = 20;

    /** Until the caches show what the server has, or it is this owner's turn. */
    private static final Duration CACHE_WAIT = Duration.ofMillis(200);

    private final WorkQueue<GcKey> queue;
    private final MetadataCaches caches;
    private final MetadataWrites writes;
    private final Timelines<String> timelines;
    private final DependentSearch search;

    /**
     * For the uid of a waiting owner, that of one blocking dependent. Every dependent that goes
     * wakes the owner, which lists them all only when this one has gone.
     */
    private final Map<String, String> blockers = LruMaps.atMost(OwnerLookup.ABSENT_MAX);

    OwnerRelease(
            WorkQueue<GcKey> queue, MetadataCaches caches, MetadataWrites writes, LeaderTerm term) {
        this.queue = queue;
        this.caches = caches;
        this.writes = writes;
        this.timelines = new Timelines<>(term);
        this.search = new DependentSearch(caches);
    }

    /**
     * Dependents that block go first; the last one to go wakes this owner again. As in Kubernetes a
     * kind that cannot be read holds it for a while only: what is left of that is garbage later.
     *
     * @return when to look again, if nothing will wake this owner
     */
    Optional<Duration> afterDependents(GcKey key, ObjectMeta owner) throws InterruptedException {
        if (Optional.ofNullable(blockers.get(key.uid()))
                .flatMap(caches::findUid)
                .filter(one -> blocks(one, key.uid()))
                .isPresent()) {
            return Optional.empty();
        }
        List<Cached> cached = caches.dependents(key.uid());
        List<Cached> blocking = cached.stream().filter(one -> blocks(one, key.uid())).toList();
        if (!blocking.isEmpty()) {
            // Waiting for the middle one halves the list if they go in order, from either end.
            blockers.put(
                    key.uid(), blocking.get(blocking.size() / 2).object().getMetadata().getUid());
            cached.stream()
                    .filter(one -> one.object().getMetadata().getDeletionTimestamp() == null)
                    .forEach(one -> queue.add(GcKey.of(one)));
            return Optional.empty();
        }
        blockers.remove(key.uid());
        Optional<OwnedObjects> owned = search.find(key, owner);
        if (owned.isEmpty()
                || owned.get().objects().stream().anyMatch(one -> blocks(one, key.uid()))) {
            return Optional.of(CACHE_WAIT);
        }
        Optional<RuntimeException> failure = owned.get().failure();
        if (failure.isPresent() && !isLate(owner)) {
            throw failure.get();
        }
        writes.removeFinalizer(key, DependentPlan.FOREGROUND);
        timelines.forget(owner.getUid());
        return Optional.empty();
    }

    private static boolean blocks(Cached dependent, String owner) {
        return Owners.references(dependent.object().getMetadata()).stream()
                .filter(reference -> reference.getUid().equals(owner))
                .anyMatch(reference -> Boolean.TRUE.equals(reference.getBlockOwnerDeletion()));
    }

    private boolean isLate(ObjectMeta owner) {
        return Timestamps.parse(owner.getDeletionTimestamp())
                .map(deleted ->
                        timelines
                                .begin(owner.getUid())
                                .remaining(deleted, MetadataCaches.SYNC_LIMIT))
                .filter(Duration::isNegative)
                .isPresent();
    }

    /**
     * Frees the dependents. What is missed now would be garbage, so every kind has to be read.
     *
     * @return when to look again, if nothing will wake this owner
     */
    Optional<Duration> withoutDependents(GcKey key, ObjectMeta owner) throws InterruptedException {
        Optional<OwnedObjects> owned = search.find(key, owner);
        if (owned.isEmpty()) {
            return Optional.of(CACHE_WAIT);
        }
        List<Callable<Optional<ObjectMeta>>> patches = new ArrayList<>();
        for (Cached dependent : owned.get().objects()) {
            ObjectMeta metadata = dependent.object().getMetadata();
            List<OwnerReference> others =
                    Owners.references(metadata).stream()
                            .filter(reference -> !reference.getUid().equals(key.uid()))
                            .toList();
            patches.add(() -> writes.setOwners(GcKey.of(dependent), metadata, others));
        }
        var outcome = new SlowStart(ORPHANED_AT_ONCE).runAll(patches);
        if (!outcome.failures().isEmpty()) {
            throw outcome.failures().getFirst();
        }
        if (owned.get().failure().isPresent()) {
            throw owned.get().failure().get();
        }
        writes.removeFinalizer(key, DependentPlan.ORPHAN);
        return Optional.empty();
    }
}

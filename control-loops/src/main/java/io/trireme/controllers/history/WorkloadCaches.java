package io.trireme.controllers.history;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ControllerRevision;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.OwnWrites;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.OwnerWrites;
import io.trireme.controllers.workload.Owners;

import java.util.Optional;

/**
 * What a controller knows of workloads that own pods and ControllerRevisions, and what it wrote
 * that its caches may not show yet. Lives as long as the controller.
 *
 * @param writes to pods and the workloads themselves, by the workload's key
 * @param revisionWrites the same for ControllerRevisions
 */
public record WorkloadCaches<O extends HasMetadata>(
        Informer<O> workloads,
        Informer<Pod> pods,
        Informer<ControllerRevision> revisions,
        OwnerWrites<O, Pod> writes,
        OwnWrites<ControllerRevision> revisionWrites) {
    public WorkloadCaches {
        requireNonNull(workloads, "workloads");
        requireNonNull(pods, "pods");
        requireNonNull(revisions, "revisions");
    }

    public static <O extends HasMetadata> WorkloadCaches<O> of(
            Informer<O> workloads, ClusterCaches caches) {
        return new WorkloadCaches<>(
                workloads,
                caches.pods(),
                caches.controllerRevisions(),
                new OwnerWrites<>(caches.pods(), workloads),
                new OwnWrites<>(caches.controllerRevisions()));
    }

    /** Wakes a workload that loses a revision, since it may have to record its template again. */
    public void wakeOnLostRevision(String kind, WorkQueue<ObjectKey> queue) {
        revisions.addHandler(
                Handlers.deleted(revision ->
                        Owners.controllerOf(revision)
                                .filter(owner -> owner.getKind().equals(kind))
                                .ifPresent(owner ->
                                        queue.add(
                                                new ObjectKey(
                                                        revision.getMetadata().getNamespace(),
                                                        owner.getName())))));
    }

    /** {@link OwnerWrites#findSettled} with the revisions, too. */
    public Optional<O> findSettled(ObjectKey key) {
        return revisionWrites.settled(key) ? writes.findSettled(key) : Optional.empty();
    }

    /** Drops what is known of a workload that is gone. */
    public void forget(ObjectKey key) {
        writes.forget(key);
        revisionWrites.forget(key);
    }
}

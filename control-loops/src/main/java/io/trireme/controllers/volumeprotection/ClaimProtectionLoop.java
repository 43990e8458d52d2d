package io.trireme.controllers.volumeprotection;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.client.queue.WorkQueue;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.ControlLoop;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.loop.QueueLoop;
import io.trireme.controllers.workload.Finalizers;
import io.trireme.controllers.workload.PodClaims;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets PersistentVolumeClaims go that no pod uses. A key is a namespace: the pods of one are read
 * from the server once for all of its claims that are to go.
 */
public final class ClaimProtectionLoop {
    public static final String NAME = "persistentvolumeclaim-protection-controller";

    private static final String FINALIZER = "kubernetes.io/pvc-protection";

    private final Informer<PersistentVolumeClaim> cache;
    private final Informer<Pod> podCache;
    private final ResourceClient<PersistentVolumeClaim> claims;
    private final ResourceClient<Pod> pods;

    private ClaimProtectionLoop(
            Informer<PersistentVolumeClaim> cache, Informer<Pod> podCache, LeaderTerm term) {
        this.cache = cache;
        this.podCache = podCache;
        this.claims = term.client().resource(PersistentVolumeClaim.class);
        this.pods = term.client().resource(Pod.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<String> queue = QueueLoop.queue(NAME, metrics);
        Informer<PersistentVolumeClaim> claims = informers.informer(PersistentVolumeClaim.class);
        claims.addHandler(Handlers.each(claim -> wake(queue, claim)));
        caches.pods()
                .addHandler(
                        Handlers.bothStates(pod ->
                                PodClaims.of(pod).stream()
                                        .flatMap(key -> claims.find(key).stream())
                                        .forEach(claim -> wake(queue, claim))));
        return new QueueLoop<>(
                NAME,
                NAME,
                workers,
                queue,
                term -> new ClaimProtectionLoop(claims, caches.pods(), term)::reconcile);
    }

    private static void wake(WorkQueue<String> queue, PersistentVolumeClaim claim) {
        if (ProtectionPlan.of(claim, FINALIZER) != ProtectionPlan.KEEP) {
            queue.add(claim.getMetadata().getNamespace());
        }
    }

    /** One claim that cannot be written keeps no other; the namespace comes again for it. */
    private Optional<Duration> reconcile(String namespace) throws InterruptedException {
        Optional<List<Pod>> live = Optional.empty();
        Optional<ApiClientException> failure = Optional.empty();
        for (PersistentVolumeClaim claim : cache.listNamespace(namespace)) {
            try {
                switch (ProtectionPlan.of(claim, FINALIZER)) {
                    case KEEP -> {}
                    case ADD -> write(claim, true);
                    case REMOVE_IF_UNUSED -> {
                        if (isUsed(claim, cachedUsers(claim))) {
                            continue;
                        }
                        // A pod that was bound just before may not be in the cache yet.
                        if (live.isEmpty()) {
                            live = Optional.of(pods.list(namespace, ListOptions.ALL).items());
                        }
                        if (!isUsed(claim, live.get())) {
                            write(claim, false);
                        }
                    }
                }
            } catch (ApiClientException e) {
                if (!e.isNotFound()) {
                    failure = Optional.of(e);
                }
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return Optional.empty();
    }

    private List<Pod> cachedUsers(PersistentVolumeClaim claim) {
        return podCache.byIndex(ClusterCaches.CLAIM, ObjectKey.of(claim).toString());
    }

    private static boolean isUsed(PersistentVolumeClaim claim, List<Pod> pods) {
        return pods.stream().anyMatch(pod -> ProtectionPlan.uses(pod, claim));
    }

    private void write(PersistentVolumeClaim claim, boolean isProtected)
            throws InterruptedException {
        PersistentVolumeClaim _ =
                claims.update(
                        new PersistentVolumeClaimBuilder(claim)
                                .editMetadata()
                                .withFinalizers(
                                        isProtected
                                                ? Finalizers.with(claim, FINALIZER)
                                                : Finalizers.without(claim, FINALIZER))
                                .endMetadata()
                                .build());
    }
}

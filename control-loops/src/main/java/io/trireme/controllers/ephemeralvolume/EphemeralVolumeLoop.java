package io.trireme.controllers.ephemeralvolume;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.client.ApiClientException;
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
import io.trireme.controllers.workload.PodClaims;

import java.time.Duration;
import java.util.Optional;

/** Gives each pod the claims of its ephemeral volumes. */
public final class EphemeralVolumeLoop {
    public static final String NAME = "ephemeral-volume-controller";

    private static final String COMPONENT = "ephemeral_volume";

    private final Informer<Pod> pods;
    private final Informer<PersistentVolumeClaim> cache;
    private final LeaderTerm term;
    private final ResourceClient<PersistentVolumeClaim> claims;

    private EphemeralVolumeLoop(
            Informer<Pod> pods, Informer<PersistentVolumeClaim> cache, LeaderTerm term) {
        this.pods = pods;
        this.cache = cache;
        this.term = term;
        this.claims = term.client().resource(PersistentVolumeClaim.class);
    }

    /** The controller, watching from now on. */
    public static ControlLoop of(
            ClusterCaches caches,
            RequiredInformers informers,
            int workers,
            MetricRegistry metrics) {
        WorkQueue<ObjectKey> queue = QueueLoop.queue(NAME, metrics);
        Informer<PersistentVolumeClaim> claims = informers.informer(PersistentVolumeClaim.class);
        // What a pod asks for never changes, and its end is the garbage collector's matter.
        caches.pods().addHandler(Handlers.of(pod -> wake(queue, pod), (_, _) -> {}, _ -> {}));
        claims.addHandler(
                Handlers.deleted(claim ->
                        caches.pods()
                                .byIndex(ClusterCaches.CLAIM, ObjectKey.of(claim).toString())
                                .forEach(pod -> wake(queue, pod))));
        return new QueueLoop<>(
                NAME,
                COMPONENT,
                workers,
                queue,
                term -> new EphemeralVolumeLoop(caches.pods(), claims, term)::reconcile);
    }

    private static void wake(WorkQueue<ObjectKey> queue, Pod pod) {
        if (!EphemeralVolumePlan.volumes(pod).isEmpty()) {
            queue.add(ObjectKey.of(pod));
        }
    }

    private Optional<Duration> reconcile(ObjectKey key) throws InterruptedException {
        Optional<Pod> pod = pods.find(key);
        if (pod.isPresent()) {
            for (Volume volume : EphemeralVolumePlan.volumes(pod.get())) {
                Optional<PersistentVolumeClaim> present =
                        cache.find(PodClaims.claim(pod.get(), volume).orElseThrow());
                if (present.isEmpty()) {
                    create(pod.get(), volume);
                } else {
                    // The pod waits until the other claim is gone, which wakes it.
                    EphemeralVolumePlan.fault(pod.get(), present.get())
                            .ifPresent(why -> tell(pod.get(), volume, why));
                }
            }
        }
        return Optional.empty();
    }

    private void create(Pod pod, Volume volume) throws InterruptedException {
        PersistentVolumeClaim claim = EphemeralVolumePlan.claim(pod, volume);
        try {
            PersistentVolumeClaim _ = claims.create(claim);
        } catch (ApiClientException e) {
            if (e.isNamespaceTerminating()) {
                return;
            }
            tell(
                    pod,
                    volume,
                    "create PVC %s: %s".formatted(claim.getMetadata().getName(), e.getMessage()));
            throw e;
        }
    }

    private void tell(Pod pod, Volume volume, String what) {
        term.events()
                .warning(
                        pod,
                        "FailedBinding",
                        "ephemeral volume %s: %s".formatted(volume.getName(), what));
    }
}

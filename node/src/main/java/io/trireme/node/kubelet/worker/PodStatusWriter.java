package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.trireme.api.pod.PodOrigin;
import io.trireme.client.ApiClientException;
import io.trireme.client.ApiUnreachableException;
import io.trireme.client.ObjectKey;
import io.trireme.client.ResourceClient;
import io.trireme.client.informer.Informer;
import io.trireme.client.queue.ReconcileLoop;
import io.trireme.client.queue.WorkQueue;
import io.trireme.node.NodeContext;
import io.trireme.node.kubelet.pod.PodFootprint;
import io.trireme.node.kubelet.pod.PodStatusPlan;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The writer of pod statuses. Workers never wait for it, and of several statuses of a pod only the
 * latest is written. The status of a static pod goes to its mirror pod.
 */
final class PodStatusWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PodStatusWriter.class);
    private static final int THREADS = 4;
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** Most pods leave Pending within this time, which saves the writes of the steps on the way. */
    private static final Duration PENDING_DELAY = Duration.ofMillis(500);

    private record Published(ObjectKey key, PodStatus status) {}

    private final ResourceClient<Pod> client;
    private final Informer<Pod> pods;
    private final WorkQueue<String> queue;
    private final ReconcileLoop<String> loop;
    private final Map<String, Published> byUid = new ConcurrentHashMap<>();

    /** By uid, the pod as a response showed it, until the informer has caught up. */
    private final Map<String, Pod> ahead = new ConcurrentHashMap<>();

    private final AtomicBoolean failing = new AtomicBoolean();

    PodStatusWriter(NodeContext context, Informer<Pod> pods) {
        this.client = context.client().resource(Pod.class);
        this.pods = pods;
        this.queue = new WorkQueue<>("pod-status", context.metrics());
        this.loop = new ReconcileLoop<>("pod-status", queue, THREADS, this::reconcile);
    }

    void start() {
        loop.start();
    }

    /** The status must not be changed afterwards. */
    void publish(Pod pod, PodStatus status) {
        String uid = pod.getMetadata().getUid();
        byUid.put(uid, new Published(ObjectKey.of(pod), status));
        if (status.getPhase().equals("Pending")) {
            queue.addAfter(uid, PENDING_DELAY);
        } else {
            queue.add(uid);
        }
    }

    /** Compares the pod's status with the stored one again, as for a new mirror pod. */
    void retry(String podUid) {
        queue.add(podUid);
    }

    /** Whether the API has the pod's latest status, or no longer has the pod. */
    boolean isStored(String podUid) {
        return findStored(podUid)
                .filter(stored -> !withLatestStatus(stored).getStatus().equals(stored.getStatus()))
                .isEmpty();
    }

    void forget(String podUid) {
        byUid.remove(podUid);
        queue.add(podUid);
    }

    /** The pod with the status that was published last, whether or not that is written yet. */
    Pod withLatestStatus(Pod pod) {
        Published published = byUid.get(PodOrigin.nodeUid(pod));
        if (published == null) {
            return pod;
        }
        var latest = new Pod();
        latest.setMetadata(pod.getMetadata());
        latest.setSpec(pod.getSpec());
        latest.setStatus(PodStatusPlan.merge(pod.getStatus(), published.status()));
        return latest;
    }

    private Optional<Duration> reconcile(String uid) throws InterruptedException {
        Optional<Pod> stored = findStored(uid);
        if (stored.isEmpty()) {
            ahead.remove(uid);
            return Optional.empty();
        }
        Pod updated = withLatestStatus(stored.get());
        if (updated.getStatus().equals(stored.get().getStatus())) {
            return Optional.empty();
        }
        try {
            Optional<Duration> again = write(uid, stored.get(), updated);
            failing.set(false);
            return again;
        } catch (ApiClientException | ApiUnreachableException e) {
            if (!failing.getAndSet(true)) {
                log.atWarn()
                        .addKeyValue("pod", ObjectKey.of(updated))
                        .addKeyValue("reason", e.getMessage())
                        .log("pod status update failed, will retry");
            }
            return Optional.of(RETRY);
        }
    }

    private Optional<Duration> write(String uid, Pod stored, Pod updated)
            throws InterruptedException {
        try {
            ahead.put(
                    uid,
                    client.updateStatus(PodFootprint.isTrimmed(stored) ? whole(updated) : updated));
            return Optional.empty();
        } catch (ApiClientException e) {
            if (e.isNotFound()) {
                // A node may not read a pod that is gone. The informer will report the deletion.
                return Optional.empty();
            }
            if (!e.isConflict()) {
                throw e;
            }
            return client.find(ObjectKey.of(updated))
                    .filter(current -> uid.equals(PodOrigin.nodeUid(current)))
                    .map(current -> {
                        ahead.put(uid, current);
                        return Duration.ofMillis(5);
                    });
        }
    }

    /** A status update also replaces the annotations, which the cache lacks for a finished pod. */
    private Pod whole(Pod trimmed) throws InterruptedException {
        Pod pod = client.require(ObjectKey.of(trimmed));
        pod.getMetadata().setResourceVersion(trimmed.getMetadata().getResourceVersion());
        pod.setStatus(trimmed.getStatus());
        return pod;
    }

    private Optional<Pod> findStored(String uid) {
        return Optional.ofNullable(byUid.get(uid))
                .flatMap(published -> pods.find(published.key()))
                .filter(cached -> uid.equals(PodOrigin.nodeUid(cached)))
                .map(cached -> {
                    ahead.computeIfPresent(
                            uid, (_, pod) -> revision(pod) > revision(cached) ? pod : null);
                    return ahead.getOrDefault(uid, cached);
                });
    }

    private static long revision(Pod pod) {
        return Long.parseLong(pod.getMetadata().getResourceVersion());
    }

    @Override
    public void close() {
        loop.close();
        queue.close();
    }
}

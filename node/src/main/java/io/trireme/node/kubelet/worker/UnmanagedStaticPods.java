package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodOrigin;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.runtime.OrphanPods;
import io.trireme.node.kubelet.staticpod.ManifestScan;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The static pods that an earlier run of the agent started, and whose manifests cannot be read.
 * Without a spec they get no worker, so they are left as they are. One thread calls {@link
 * #update}, and any thread may read.
 */
final class UnmanagedStaticPods {
    private static final Logger log = LoggerFactory.getLogger(UnmanagedStaticPods.class);

    /**
     * @param faults by the name of each file that may define the pod
     */
    private record Unmanaged(ObjectKey key, SortedMap<String, String> faults) {}

    private final WorkerParts parts;
    private final PodWorkers workers;
    private volatile Map<String, Unmanaged> byUid = Map.of();
    private boolean surveyed;

    UnmanagedStaticPods(WorkerParts parts, PodWorkers workers) {
        this.parts = parts;
        this.workers = workers;
    }

    /** Ends the pods of the earlier run that no file can define any more, and keeps the others. */
    void update(ManifestScan manifests) throws IOException, InterruptedException {
        Set<String> leftovers = surveyed ? byUid.keySet() : workers.orphanUids(PodOrigin::isStatic);
        var kept = new TreeMap<String, Unmanaged>();
        for (String uid : leftovers) {
            Unmanaged before = byUid.get(uid);
            if (manifests.defines(uid)) {
                // Keep the mirror until the pod has a worker.
                if (before != null && workers.find(uid).isEmpty()) {
                    kept.put(uid, before);
                }
                continue;
            }
            ObjectKey key = before == null ? readKey(uid) : before.key();
            var pod = new Unmanaged(key, manifests.unreadableSources(key));
            if (pod.faults().isEmpty()) {
                workers.endOrphan(uid);
                continue;
            }
            kept.put(uid, pod);
            if (!pod.equals(before)) {
                log.atError()
                        .addKeyValue("pod", key)
                        .addKeyValue("files", pod.faults())
                        .log("static pod gets no probes or restarts until its manifest is valid");
            }
        }
        byUid = kept;
        surveyed = true;
    }

    private ObjectKey readKey(String uid) throws InterruptedException {
        return ObjectKey.of(OrphanPods.rebuild(uid, parts.runtime(), parts.context().clock()));
    }

    /** Whether another version of the pod is among these. */
    boolean conflictsWith(Pod pod) {
        return byUid.entrySet().stream()
                .filter(other -> !other.getKey().equals(pod.getMetadata().getUid()))
                .anyMatch(other -> other.getValue().key().equals(ObjectKey.of(pod)));
    }

    /** The message for a mirror pod that shows one of these pods, if that pod still runs. */
    Optional<String> findWarning(Pod mirror) {
        String uid = PodOrigin.nodeUid(mirror);
        return Optional.ofNullable(byUid.get(uid))
                .filter(pod -> pod.key().equals(ObjectKey.of(mirror)))
                .filter(_ ->
                        workers.find(uid).isEmpty() && parts.monitor().hasRunningContainer(uid))
                .map(pod ->
                        "The pod gets no probes or restarts until you fix or remove these manifests: "
                                + pod.faults());
    }
}

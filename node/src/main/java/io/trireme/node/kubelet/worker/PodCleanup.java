package io.trireme.node.kubelet.worker;

import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.node.cri.CriException;
import io.trireme.node.kubelet.pod.PodSituation;
import io.trireme.node.kubelet.volume.VolumeException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Objects;

/**
 * The end of a pod in which nothing runs any more. Volumes and the cgroup go at once. Containers
 * and logs stay until the pod is deleted and its final status is stored, and the API object goes
 * last. So an agent that is killed in between finds the pod again, and loses no exit code. An
 * evicted pod, and every pod under disk pressure, loses its containers and logs at once.
 */
final class PodCleanup {
    private static final Logger log = LoggerFactory.getLogger(PodCleanup.class);

    private final WorkerParts parts;
    private volatile boolean freed;
    private volatile boolean released;
    private volatile boolean removed;
    private volatile boolean removeEarly;

    PodCleanup(WorkerParts parts) {
        this.parts = parts;
    }

    /** Whether the pod has terminated, and an eviction could free nothing more of it. */
    boolean hasFreed() {
        return freed;
    }

    /** Whether its volumes and cgroup are gone. */
    boolean hasReleased() {
        return released;
    }

    /** Whether its containers and logs are gone too. */
    boolean hasRemoved() {
        return removed;
    }

    void removeEarly() {
        removeEarly = true;
    }

    /**
     * Returns whether nothing of the pod is left.
     *
     * @param gone whether the pod is gone from the API
     */
    boolean run(PodSituation situation, boolean gone) throws IOException, InterruptedException {
        Pod pod = situation.pod();
        String uid = pod.getMetadata().getUid();
        if (!freed) {
            freeSpace(situation);
            freed = true;
        }
        if (!released) {
            parts.references().release(uid);
            removeCanceledStarts(situation);
            parts.devices().release(pod);
            parts.users().release(uid);
            tearDownVolumes(pod);
            parts.cgroups().remove(uid);
            released = true;
        }
        boolean deleted = gone || (PodStates.terminating(pod) && PodStates.finished(pod));
        if (!deleted && !removeEarly) {
            return false;
        }
        removeContainers(situation);
        removed = true;
        if (gone) {
            parts.admission().release(uid);
            parts.statusWriter().forget(uid);
        } else if (deleted
                && !Objects.equals(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L)) {
            delete(pod);
        }
        return gone;
    }

    /** This comes before the storage volumes, since their driver may hang. */
    private void freeSpace(PodSituation situation) throws InterruptedException {
        try {
            parts.volumes().removeEmptyDirs(situation.pod().getMetadata().getUid());
            if (removeEarly) {
                removeContainers(situation);
            }
        } catch (IOException | CriException e) {
            // The later steps repeat this work and report a failure. It must not delay an unmount.
            log.atDebug().setCause(e).log("cannot free a terminated pod's disk space");
        }
    }

    private void removeContainers(PodSituation situation) throws IOException, InterruptedException {
        for (var sandbox : situation.runtime().sandboxes()) {
            // This removes its containers too.
            parts.runtime().removeSandbox(sandbox.id());
        }
        parts.files().removePod(situation.pod().getMetadata().getUid());
    }

    /** containerd can leave a process of such a start, which holds the volumes and the cgroup. */
    private void removeCanceledStarts(PodSituation situation) throws InterruptedException {
        for (var instance : situation.runtime().containers()) {
            if (instance.startWasCanceled()) {
                parts.runtime().removeContainer(instance.id());
            }
        }
    }

    private void tearDownVolumes(Pod pod) throws InterruptedException {
        try {
            parts.volumes().tearDown(pod.getMetadata().getUid());
        } catch (VolumeException e) {
            // A pod that was deleted while the agent was down may have left no name.
            if (!pod.getMetadata().getName().isEmpty()) {
                parts.events().warning(pod, "FailedUnmount", e.getMessage());
            }
            throw e;
        }
    }

    private void delete(Pod pod) throws InterruptedException {
        try {
            var _ =
                    parts.context()
                            .client()
                            .resource(Pod.class)
                            .delete(pod, DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
        } catch (ApiClientException e) {
            // A conflict means that another pod has the name already.
            if (!e.isConflict()) {
                throw e;
            }
        }
    }
}

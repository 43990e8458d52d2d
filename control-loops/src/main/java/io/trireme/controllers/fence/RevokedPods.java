package io.trireme.controllers.fence;

import static io.trireme.controllers.fence.FailoverObstacles.isProvenByExpiry;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.pod.PodStates;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.ResourceClient;
import io.trireme.client.lease.FenceDeclaration;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.volume.FencedVolumes;
import io.trireme.controllers.workload.PodDisruption;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The steps that follow from a stored revocation. Any leader can repeat them. */
record RevokedPods(ClusterCaches caches, FencedVolumes volumes, LeaderTerm term) {
    private static final PodDisruption DISRUPTION =
            new PodDisruption("DeletionByFence", "The node stopped the pod when its Lease expired");

    /** The volumes go first: once the pod is gone, nothing would repeat that step. */
    void remove(Lease lease) throws InterruptedException {
        String node = lease.getMetadata().getName();
        Set<String> revoked = FenceDeclaration.of(lease).revoked();
        if (revoked.isEmpty()) {
            return;
        }
        Set<String> guarded = Revocations.guardedIn(lease);
        Map<Boolean, List<Pod>> byRevoked =
                caches.pods().byIndex(ClusterCaches.NODE, node).stream()
                        .collect(Collectors.partitioningBy(pod -> revoked.contains(uid(pod))));
        var unused = new TreeSet<String>();
        for (Pod pod : byRevoked.get(true)) {
            volumes.of(pod)
                    .filter(one -> isProvenByExpiry(volumes.proof(one), uid(pod), guarded))
                    .flatMap(FencedVolumes::csiName)
                    .forEach(unused::add);
        }
        byRevoked.get(false).stream()
                .filter(pod -> !PodStates.finished(pod))
                .flatMap(volumes::of)
                .flatMap(FencedVolumes::csiName)
                .forEach(unused::remove);
        for (String volume : unused) {
            release(CsiVolumeId.parse(volume).orElseThrow().attachmentName(node), revoked);
        }

        for (Pod pod : byRevoked.get(true)) {
            delete(pod);
        }
    }

    private void release(String attachment, Set<String> revoked) throws InterruptedException {
        var annotations = Map.of(FencedVolumes.RELEASED, String.join(",", revoked));
        try {
            VolumeAttachment _ =
                    term.client()
                            .resource(VolumeAttachment.class)
                            .patch(
                                    ObjectKey.clusterScoped(attachment),
                                    PatchType.MERGE,
                                    Map.of("metadata", Map.of("annotations", annotations)));
        } catch (ApiClientException e) {
            // A missing one is detached already, or its driver does not attach.
            if (!e.isNotFound()) {
                throw e;
            }
        }
    }

    private void delete(Pod pod) throws InterruptedException {
        ResourceClient<Pod> pods = term.client().resource(Pod.class);
        if (!PodStates.finished(pod)) {
            PodDisruption.fail(pods, pod, Optional.of(DISRUPTION), term.clock().instant());
        }
        if (!Objects.equals(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L)) {
            boolean _ = pods.delete(pod, DeleteOptions.onlyUid(uid(pod)).withGracePeriodSeconds(0));
        }
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }
}

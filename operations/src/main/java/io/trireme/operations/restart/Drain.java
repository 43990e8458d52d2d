package io.trireme.operations.restart;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.workload.PodClaims;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The eviction of a node's pods, within their disruption budgets. */
public record Drain(ApiClient api, String node) {
    /** All but finished, DaemonSet and mirror pods. */
    public List<Pod> podsToEvict() throws InterruptedException {
        return api
                .resource(Pod.class)
                .list("", new ListOptions("", "spec.nodeName=" + node, 0, ""))
                .items()
                .stream()
                .filter(pod -> !isFinished(pod) && !belongsToNode(pod))
                .toList();
    }

    /** The claims of these pods that have a local volume, without which the pods run nowhere. */
    public List<ObjectKey> localClaims(List<Pod> pods) throws InterruptedException {
        var local = new ArrayList<ObjectKey>();
        for (ObjectKey claim :
                pods.stream().flatMap(pod -> PodClaims.of(pod).stream()).distinct().toList()) {
            Optional<String> volume =
                    api.resource(PersistentVolumeClaim.class)
                            .find(claim)
                            .map(found -> found.getSpec().getVolumeName());
            if (volume.isPresent()
                    && api.resource(PersistentVolume.class)
                            .find("", volume.get())
                            .flatMap(found ->
                                    LocalVolumeProtocol.findNode(ObjectCodec.toTree(found)))
                            .isPresent()) {
                local.add(claim);
            }
        }
        return local;
    }

    private static boolean isFinished(Pod pod) {
        return pod.getStatus() != null
                && Set.of("Succeeded", "Failed")
                        .contains(String.valueOf(pod.getStatus().getPhase()));
    }

    private static boolean belongsToNode(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> Set.of("DaemonSet", "Node").contains(owner.getKind()));
    }

    /**
     * Tries once to evict those of some pods that are still there, and returns a line for each that
     * is left. The replacement of a pod that tolerates the cordon may land on the same node, so
     * evicting it too would never end.
     */
    public List<String> evictRemaining(List<Pod> first) throws InterruptedException {
        Set<String> uids = first.stream().map(Drain::uid).collect(Collectors.toSet());
        return evictEach(podsToEvict().stream().filter(pod -> uids.contains(uid(pod))).toList());
    }

    private static String uid(Pod pod) {
        return pod.getMetadata().getUid();
    }

    private List<String> evictEach(List<Pod> pods) throws InterruptedException {
        var waiting = new ArrayList<String>();
        for (Pod pod : pods) {
            ObjectKey key = ObjectKey.of(pod);
            try {
                if (pod.getMetadata().getDeletionTimestamp() == null) {
                    evict(key);
                }
                waiting.add(key + " is terminating");
            } catch (ApiClientException e) {
                if (e.isTooManyRequests() || e.isNamespaceTerminating()) {
                    waiting.add(key + ": " + e.getMessage());
                } else if (!e.isNotFound()) {
                    throw e;
                }
            }
        }
        return waiting;
    }

    private void evict(ObjectKey key) throws InterruptedException {
        var metadata = Map.of("namespace", key.namespace(), "name", key.name());
        var eviction = Map.of("apiVersion", "policy/v1", "kind", "Eviction", "metadata", metadata);
        api.resource(Pod.class).createSubresource(key, "eviction", eviction);
    }
}

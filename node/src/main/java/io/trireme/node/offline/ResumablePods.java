package io.trireme.node.offline;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodReadinessGate;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClass;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.api.pod.PodOrigin;
import io.trireme.api.pod.PodStates;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.kubelet.pod.AdmissionPlan;
import io.trireme.node.kubelet.reference.Reference;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The rules for which pods may start without a control plane, and in which form. Pure. */
final class ResumablePods {
    private static final Set<String> NODE_KEYS =
            Set.of("kubernetes.io/hostname", NodeSelectors.NAME_FIELD);

    /** With the value "true", it lets a StatefulSet's pod start without a control plane. */
    private static final String OFFLINE_START = "trireme.io/offline-start";

    private ResumablePods() {}

    /** Whether the pod runs, is meant to run forever, and needs no permission to start again. */
    static boolean isCandidate(Pod pod) {
        return PodStates.phase(pod).equals("Running")
                && "Always".equals(pod.getSpec().getRestartPolicy())
                && !PodStates.terminating(pod)
                // The kubelet sets a reason when it begins to evict the pod.
                && pod.getStatus().getReason() == null
                && PodStates.condition(pod, "DisruptionTarget")
                        .filter(condition -> "True".equals(condition.getStatus()))
                        .isEmpty()
                && !PodOrigin.isMirror(pod)
                && !FencedPods.isRequested(pod)
                && (!belongsToStatefulSet(pod)
                        || "true".equals(pod.getMetadata().getAnnotations().get(OFFLINE_START)));
    }

    /** An operator may have deleted such a pod, and its replacement has the same identity. */
    private static boolean belongsToStatefulSet(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "StatefulSet".equals(owner.getKind()));
    }

    static List<String> claimNames(Pod pod) {
        var names = new ArrayList<String>();
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getPersistentVolumeClaim() != null) {
                names.add(volume.getPersistentVolumeClaim().getClaimName());
            } else if (volume.getEphemeral() != null) {
                names.add(pod.getMetadata().getName() + "-" + volume.getName());
            }
        }
        return names;
    }

    /**
     * The reason why a candidate has to wait for a server: an operator may have given its volumes
     * or its devices to a pod on another node.
     *
     * @param volumes those of the pod's claims
     */
    static Optional<String> findObstacle(Pod pod, List<PersistentVolume> volumes) {
        boolean sharedInline =
                pod.getSpec().getVolumes().stream()
                        .anyMatch(volume -> volume.getCsi() != null || volume.getNfs() != null);
        if (sharedInline || !volumes.stream().allMatch(ResumablePods::isOnThisNode)) {
            return Optional.of("it has a volume that another node could use");
        }
        if (!pod.getSpec().getResourceClaims().isEmpty()) {
            return Optional.of("it has a ResourceClaim");
        }
        return Optional.empty();
    }

    private static boolean isOnThisNode(PersistentVolume volume) {
        return volume.getSpec().getHostPath() != null
                || (volume.getSpec().getLocal() != null && isTiedToOneNode(volume));
    }

    private static boolean isTiedToOneNode(PersistentVolume volume) {
        var affinity = volume.getSpec().getNodeAffinity();
        if (affinity == null || affinity.getRequired() == null) {
            return false;
        }
        List<NodeSelectorTerm> terms = affinity.getRequired().getNodeSelectorTerms();
        return terms.size() == 1
                && Stream.concat(
                                terms.getFirst().getMatchExpressions().stream(),
                                terms.getFirst().getMatchFields().stream())
                        .anyMatch(ResumablePods::namesOneNode);
    }

    private static boolean namesOneNode(NodeSelectorRequirement requirement) {
        return NODE_KEYS.contains(requirement.getKey())
                && "In".equals(requirement.getOperator())
                && requirement.getValues().size() == 1;
    }

    /**
     * The pod as it starts after a reboot: with the resources that it was granted, and with the
     * images that the node has. Its status keeps nothing that probes change.
     */
    static Pod asSaved(Pod running) {
        PodStatus before = running.getStatus();
        Pod pod = ObjectCodec.copy(AdmissionPlan.asAllocated(running, before));
        var spec = pod.getSpec();
        spec.setImagePullSecrets(List.of());
        spec.setEphemeralContainers(List.of());
        Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream())
                .filter(container -> "Always".equals(container.getImagePullPolicy()))
                .forEach(container -> container.setImagePullPolicy("IfNotPresent"));
        spec.getVolumes().stream()
                .map(Volume::getImage)
                .filter(image -> image != null && "Always".equals(image.getPullPolicy()))
                .forEach(image -> image.setPullPolicy("IfNotPresent"));
        var gates =
                spec.getReadinessGates().stream().map(PodReadinessGate::getConditionType).toList();
        var status = new PodStatus();
        status.setPhase(before.getPhase());
        status.setStartTime(before.getStartTime());
        status.setQosClass(before.getQosClass());
        status.setHostIP(before.getHostIP());
        status.setHostIPs(before.getHostIPs());
        status.setPodIP(before.getPodIP());
        status.setPodIPs(before.getPodIPs());
        status.setConditions(
                before.getConditions().stream()
                        .filter(condition -> gates.contains(condition.getType()))
                        .toList());
        // They keep the restart counts if the runtime loses its containers.
        status.setInitContainerStatuses(notReady(before.getInitContainerStatuses()));
        status.setContainerStatuses(notReady(before.getContainerStatuses()));
        pod.setStatus(status);
        return pod;
    }

    private static List<ContainerStatus> notReady(List<ContainerStatus> statuses) {
        List<ContainerStatus> copies = statuses.stream().map(ObjectCodec::copy).toList();
        for (ContainerStatus copy : copies) {
            copy.setReady(false);
            copy.setStarted(false);
        }
        return copies;
    }

    /** The ConfigMaps, Secrets and RuntimeClass that a saved pod reads when it starts. */
    static List<StateKey> references(Pod saved) {
        var keys = new ArrayList<StateKey>();
        for (Reference one : Reference.allOf(saved)) {
            keys.add(StateKey.ofObject(one.kind(), one.namespace(), one.name()));
        }
        String runtimeClass = saved.getSpec().getRuntimeClassName();
        if (runtimeClass != null) {
            keys.add(StateKey.ofObject(RuntimeClass.class, "", runtimeClass));
        }
        return keys;
    }
}

package io.trireme.node.kubelet.dra;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.pod.PodContainer;
import io.trireme.node.kubelet.pod.ResourceLimits;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A pod's reference to a ResourceClaim.
 *
 * @param generated whether the claim was created from a template, so that the pod must own it
 * @param requests by container name; an empty string stands for the whole claim
 */
record ClaimReference(String name, boolean generated, Map<String, List<String>> requests) {
    /** The references whose claim has a name. */
    static List<ClaimReference> of(Pod pod) {
        var references = new ArrayList<ClaimReference>();
        for (var entry : pod.getSpec().getResourceClaims()) {
            boolean generated = entry.getResourceClaimName() == null;
            findName(pod, entry)
                    .ifPresent(claim ->
                            references.add(
                                    new ClaimReference(claim, generated, requests(pod, entry))));
        }
        var extended = pod.getStatus().getExtendedResourceClaimStatus();
        if (extended != null) {
            var requests = new TreeMap<String, List<String>>();
            for (var mapping : extended.getRequestMappings()) {
                requests.computeIfAbsent(mapping.getContainerName(), _ -> new ArrayList<>())
                        .add(mapping.getRequestName());
            }
            references.add(new ClaimReference(extended.getResourceClaimName(), false, requests));
        }
        return references;
    }

    static Optional<String> findName(Pod pod, PodResourceClaim entry) {
        return Optional.ofNullable(entry.getResourceClaimName())
                .or(() -> findStatus(pod, entry).map(PodResourceClaimStatus::getResourceClaimName));
    }

    static void requireAllGenerated(Pod pod) {
        for (var entry : pod.getSpec().getResourceClaims()) {
            if (entry.getResourceClaimName() == null && findStatus(pod, entry).isEmpty()) {
                throw new DeviceException(
                        "the ResourceClaim for " + entry.getName() + " is not created yet");
            }
        }
    }

    private static Optional<PodResourceClaimStatus> findStatus(Pod pod, PodResourceClaim entry) {
        return pod.getStatus().getResourceClaimStatuses().stream()
                .filter(status -> status.getName().equals(entry.getName()))
                .findFirst();
    }

    private static Map<String, List<String>> requests(Pod pod, PodResourceClaim entry) {
        var requests = new TreeMap<String, List<String>>();
        for (var container : PodContainer.of(pod)) {
            requests.put(
                    container.name(),
                    ResourceLimits.requirements(container.spec()).getClaims().stream()
                            .filter(use -> use.getName().equals(entry.getName()))
                            .map(use -> requireNonNullElse(use.getRequest(), ""))
                            .toList());
        }
        return requests;
    }

    void requireUsable(ResourceClaim claim, Pod pod) {
        String uid = pod.getMetadata().getUid();
        if (generated
                && claim.getMetadata().getOwnerReferences().stream()
                        .noneMatch(owner ->
                                uid.equals(owner.getUid())
                                        && Boolean.TRUE.equals(owner.getController()))) {
            throw new DeviceException("ResourceClaim " + name + " was not created for this pod");
        }
        if (claim.getStatus() == null || claim.getStatus().getAllocation() == null) {
            throw new DeviceException("ResourceClaim " + name + " is not allocated");
        }
        if (claim.getStatus().getReservedFor().stream()
                .noneMatch(consumer -> uid.equals(consumer.getUid()))) {
            throw new DeviceException("ResourceClaim " + name + " is not reserved for this pod");
        }
    }
}

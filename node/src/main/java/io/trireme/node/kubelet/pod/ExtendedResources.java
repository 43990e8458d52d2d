package io.trireme.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;

import java.util.Optional;

/** The extended resources that the scheduler has backed with a ResourceClaim (KEP-5004). */
public final class ExtendedResources {
    private ExtendedResources() {}

    public static boolean isFromClaim(Pod pod, String resource) {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getExtendedResourceClaimStatus)
                .stream()
                .flatMap(claim -> claim.getRequestMappings().stream())
                .anyMatch(mapping -> resource.equals(mapping.getResourceName()));
    }
}

package io.trireme.controllers.resourceclaim;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.device.PodResourceClaims;
import io.trireme.controllers.device.ResourceClaim;
import io.trireme.controllers.device.ResourceClaimTemplate;
import io.trireme.controllers.workload.Owners;

import java.util.Optional;

/** The claims that are generated for pods, and the end of their use. */
final class ResourceClaimPlan {
    private static final String ENTRY_ANNOTATION = "resource.kubernetes.io/pod-claim-name";

    private ResourceClaimPlan() {}

    /** Whether no container of the pod runs or will run. */
    static boolean isDone(Pod pod) {
        return PodStates.finished(pod)
                || (PodStates.terminating(pod) && PodStates.node(pod).isEmpty());
    }

    static ObjectKey key(Pod pod, PodResourceClaim entry) {
        return PodResourceClaims.generatedKey(pod, entry.getName(), "");
    }

    static ResourceClaim generate(Pod pod, PodResourceClaim entry, ResourceClaimTemplate template) {
        ObjectKey key = key(pod, entry);
        ResourceClaim claim = template.newClaim();
        claim.setMetadata(
                new ObjectMetaBuilder()
                        .withNamespace(key.namespace())
                        .withName(key.name())
                        .withLabels(claim.getMetadata().getLabels())
                        .withAnnotations(claim.getMetadata().getAnnotations())
                        .addToAnnotations(ENTRY_ANNOTATION, entry.getName())
                        .withOwnerReferences(Owners.claimReference(pod))
                        .build());
        return claim;
    }

    static Optional<ObjectKey> findOwningPod(ResourceClaim claim) {
        return Owners.controllerOf(claim)
                .filter(owner ->
                        "v1".equals(owner.getApiVersion()) && "Pod".equals(owner.getKind()))
                .map(owner -> new ObjectKey(claim.getMetadata().getNamespace(), owner.getName()));
    }

    /** Whether a pod that bypassed the scheduler can be added to the claim's consumers. */
    static boolean needsReservation(Pod pod, ResourceClaim claim) {
        return !PodStates.node(pod).isEmpty()
                && claim.allocated()
                && !claim.isMarkedForDeletion()
                && !claim.reservedFor(pod)
                && claim.consumers().size() < ResourceClaim.CONSUMERS_MAX
                && PodResourceClaims.mayUse(pod, claim);
    }
}

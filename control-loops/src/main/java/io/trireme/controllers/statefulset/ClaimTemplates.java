package io.trireme.controllers.statefulset;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.trireme.controllers.workload.Owners;
import io.trireme.controllers.workload.PodClaims;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The PersistentVolumeClaims of a StatefulSet's pods, one for each template, and who owns them: the
 * garbage collector deletes a claim with its owners, so the owner decides how long it is kept
 * (KEP-1847).
 */
final class ClaimTemplates {
    private static final String DELETE = "Delete";

    private ClaimTemplates() {}

    static List<PersistentVolumeClaim> templates(StatefulSet set) {
        List<PersistentVolumeClaim> templates = set.getSpec().getVolumeClaimTemplates();
        return templates == null ? List.of() : templates;
    }

    static String name(StatefulSet set, PersistentVolumeClaim template, long ordinal) {
        return template.getMetadata().getName() + "-" + PodIdentity.podName(set, ordinal);
    }

    /** Whether a claim of this name may belong to one of the set's pods. */
    static boolean mayOwn(StatefulSet set, String claim) {
        return templates(set).stream()
                .map(template -> template.getMetadata().getName())
                .anyMatch(name -> claim.startsWith(name + "-" + set.getMetadata().getName() + "-"));
    }

    /** A claim as it is created, already owned as its retention policy asks. */
    static PersistentVolumeClaim newClaim(
            StatefulSet set, PersistentVolumeClaim template, long ordinal) {
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withName(name(set, template, ordinal))
                .withNamespace(set.getMetadata().getNamespace())
                .withLabels(template.getMetadata().getLabels())
                .addToLabels(set.getSpec().getSelector().getMatchLabels())
                .withAnnotations(template.getMetadata().getAnnotations())
                .withFinalizers(template.getMetadata().getFinalizers())
                .withOwnerReferences(owner(set, Optional.empty()).stream().toList())
                .endMetadata()
                .withSpec(template.getSpec())
                .build();
    }

    /** A pod's volumes, where those of claims replace others of the same name. */
    static List<Volume> volumes(StatefulSet set, long ordinal, Pod pod) {
        List<Volume> volumes = new ArrayList<>();
        for (PersistentVolumeClaim template : templates(set)) {
            volumes.add(
                    new VolumeBuilder()
                            .withName(template.getMetadata().getName())
                            .withNewPersistentVolumeClaim()
                            .withClaimName(name(set, template, ordinal))
                            .endPersistentVolumeClaim()
                            .build());
        }
        Set<String> claimed = volumes.stream().map(Volume::getName).collect(Collectors.toSet());
        PodClaims.volumes(pod).stream()
                .filter(volume -> !claimed.contains(volume.getName()))
                .forEach(volumes::add);
        return volumes;
    }

    /** Whether a pod has the volume of each of its claims. */
    static boolean mounted(StatefulSet set, long ordinal, Pod pod) {
        Map<String, String> claimByVolume = new TreeMap<>();
        for (Volume volume : PodClaims.volumes(pod)) {
            if (volume.getPersistentVolumeClaim() != null) {
                claimByVolume.put(
                        volume.getName(), volume.getPersistentVolumeClaim().getClaimName());
            }
        }
        return templates(set).stream()
                .allMatch(template ->
                        name(set, template, ordinal)
                                .equals(claimByVolume.get(template.getMetadata().getName())));
    }

    /**
     * The owner references a claim should have, if it has others. One with another controller
     * belongs to that and gets no owner from here.
     *
     * @param condemned the claim's pod, if the set has become too small for it
     */
    static Optional<List<OwnerReference>> owners(
            StatefulSet set, String podName, Optional<Pod> condemned, PersistentVolumeClaim claim) {
        List<OwnerReference> present = Owners.references(claim.getMetadata());
        List<OwnerReference> wanted = new ArrayList<>();
        for (OwnerReference reference : present) {
            if (!isSet(reference, set) && !isPod(reference, podName)) {
                wanted.add(reference);
            }
        }
        boolean foreign = wanted.stream().anyMatch(one -> Boolean.TRUE.equals(one.getController()));
        if (!foreign) {
            owner(set, condemned).ifPresent(wanted::add);
        }
        return wanted.equals(present) ? Optional.empty() : Optional.of(wanted);
    }

    /** Whether a claim goes with an earlier pod of this name, so that a new one can't have it. */
    static boolean leaves(StatefulSet set, String podName, PersistentVolumeClaim claim) {
        return deletesWhenScaled(set)
                && Owners.references(claim.getMetadata()).stream()
                        .anyMatch(reference -> isPod(reference, podName));
    }

    private static Optional<OwnerReference> owner(StatefulSet set, Optional<Pod> condemned) {
        if (condemned.isPresent() && deletesWhenScaled(set)) {
            HasMetadata pod = condemned.get();
            return Optional.of(Owners.controllerReference(pod, "v1", "Pod"));
        }
        var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
        return policy != null && DELETE.equals(policy.getWhenDeleted())
                ? Optional.of(PodIdentity.reference(set))
                : Optional.empty();
    }

    private static boolean deletesWhenScaled(StatefulSet set) {
        var policy = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
        return policy != null && DELETE.equals(policy.getWhenScaled());
    }

    private static boolean isSet(OwnerReference reference, StatefulSet set) {
        return reference.getKind().equals("StatefulSet")
                && reference.getName().equals(set.getMetadata().getName());
    }

    private static boolean isPod(OwnerReference reference, String podName) {
        return reference.getKind().equals("Pod") && reference.getName().equals(podName);
    }
}

package io.trireme.controllers.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.api.pod.LabelMatcher;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Which volume suits a claim. */
public final class VolumeMatchPlan {
    /**
     * The fewest access modes first, then the smallest; by name, so that equals never alternate.
     */
    private static final Comparator<PersistentVolume> TIGHTEST =
            Comparator.comparingInt((PersistentVolume volume) -> accessModes(volume).size())
                    .thenComparing(VolumeStates::size)
                    .thenComparing(volume -> volume.getMetadata().getName());

    private VolumeMatchPlan() {}

    /**
     * The best volume: one that was made for the claim, else the tightest of those that are free.
     *
     * @param waits whether free volumes are left to the scheduler, which knows the claim's node
     */
    public static Optional<PersistentVolume> best(
            PersistentVolumeClaim claim, Collection<PersistentVolume> volumes, boolean waits) {
        return (waits ? own(claim, volumes) : candidates(claim, volumes)).stream().findFirst();
    }

    /** The volumes that were made for the claim; if there are none, all free ones. Best first. */
    public static List<PersistentVolume> candidates(
            PersistentVolumeClaim claim, Collection<PersistentVolume> volumes) {
        List<PersistentVolume> own = own(claim, volumes);
        return own.isEmpty() ? suited(claim, volumes, one -> isFree(one, claim)) : own;
    }

    private static List<PersistentVolume> own(
            PersistentVolumeClaim claim, Collection<PersistentVolume> volumes) {
        return suited(claim, volumes, one -> VolumeStates.isFor(one, claim));
    }

    private static List<PersistentVolume> suited(
            PersistentVolumeClaim claim,
            Collection<PersistentVolume> volumes,
            Predicate<PersistentVolume> wanted) {
        return volumes.stream()
                .filter(wanted)
                .filter(volume -> volume.getMetadata().getDeletionTimestamp() == null)
                .filter(volume -> VolumeStates.sameMode(volume, claim))
                .filter(volume -> VolumeStates.sameAttributesClass(volume, claim))
                .filter(volume -> hasModes(volume, claim))
                .filter(volume -> isLargeEnough(volume, claim))
                .sorted(TIGHTEST)
                .toList();
    }

    private static boolean isFree(PersistentVolume volume, PersistentVolumeClaim claim) {
        var selector = claim.getSpec().getSelector();
        return VolumeStates.phase(volume).equals("Available")
                && VolumeStates.claimOf(volume).isEmpty()
                && VolumeStates.className(volume).equals(VolumeStates.className(claim))
                && (selector == null
                        || LabelMatcher.of(selector).matches(volume.getMetadata().getLabels()));
    }

    /** Why a volume that a claim names does not suit it, in Kubernetes' words; empty if it does. */
    public static Optional<String> mismatch(PersistentVolume volume, PersistentVolumeClaim claim) {
        if (volume.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of(
                    "the volume is marked for deletion \"" + volume.getMetadata().getName() + '"');
        }
        if (!isLargeEnough(volume, claim)) {
            return Optional.of("requested PV is too small");
        }
        if (!VolumeStates.className(volume).equals(VolumeStates.className(claim))) {
            return Optional.of("storageClassName does not match");
        }
        if (!VolumeStates.sameAttributesClass(volume, claim)) {
            return Optional.of("volumeAttributesClassName does not match");
        }
        if (!VolumeStates.sameMode(volume, claim)) {
            return Optional.of("incompatible volumeMode");
        }
        return hasModes(volume, claim) ? Optional.empty() : Optional.of("incompatible accessMode");
    }

    private static boolean isLargeEnough(PersistentVolume volume, PersistentVolumeClaim claim) {
        return VolumeStates.size(volume).compareTo(VolumeStates.size(claim)) >= 0;
    }

    private static boolean hasModes(PersistentVolume volume, PersistentVolumeClaim claim) {
        List<String> wanted = claim.getSpec().getAccessModes();
        return wanted == null || accessModes(volume).containsAll(wanted);
    }

    private static List<String> accessModes(PersistentVolume volume) {
        List<String> modes = volume.getSpec().getAccessModes();
        return modes == null ? List.of() : modes;
    }
}

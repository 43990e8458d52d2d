package io.trireme.controllers.volume;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.client.ObjectKey;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** What volumes and claims say of themselves and of each other. */
public final class VolumeStates {
    /** On a claim: it was bound; its value does not matter, as of the next one. */
    public static final String BIND_COMPLETED = "pv.kubernetes.io/bind-completed";

    /** On either: the reference to the other was made here and not by a person. */
    public static final String BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

    /** On a volume: who made it for a claim. */
    public static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";

    /** On a claim: the node that the scheduler chose, which lets provisioning begin. */
    public static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    /** On either: the older form of the field {@code storageClassName}. */
    private static final String CLASS = "volume.beta.kubernetes.io/storage-class";

    /** On a class: claims that name no class get it. */
    public static final String DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";

    private static final String DEFAULT_CLASS_BETA =
            "storageclass.beta.kubernetes.io/is-default-class";

    private static final String STORAGE = "storage";

    private VolumeStates() {}

    public static Optional<String> annotation(HasMetadata object, String name) {
        var annotations = object.getMetadata().getAnnotations();
        return annotations == null ? Optional.empty() : Optional.ofNullable(annotations.get(name));
    }

    public static boolean has(HasMetadata object, String annotation) {
        return annotation(object, annotation).isPresent();
    }

    public static boolean isDefault(StorageClass storageClass) {
        return Stream.of(DEFAULT_CLASS, DEFAULT_CLASS_BETA)
                .anyMatch(name -> annotation(storageClass, name).equals(Optional.of("true")));
    }

    public static String phase(PersistentVolume volume) {
        return volume.getStatus() == null ? "" : orEmpty(volume.getStatus().getPhase());
    }

    public static String phase(PersistentVolumeClaim claim) {
        return claim.getStatus() == null ? "" : orEmpty(claim.getStatus().getPhase());
    }

    /** The volume that a claim names, empty if none. */
    public static String volumeOf(PersistentVolumeClaim claim) {
        return orEmpty(claim.getSpec().getVolumeName());
    }

    /** Whether the claim has its volume for good. */
    public static boolean isBound(PersistentVolumeClaim claim) {
        return !volumeOf(claim).isEmpty() && has(claim, BIND_COMPLETED);
    }

    /** The claim that a volume is for, if it is for one. */
    public static Optional<ObjectReference> claimOf(PersistentVolume volume) {
        return Optional.ofNullable(volume.getSpec().getClaimRef());
    }

    public static ObjectKey key(ObjectReference claim) {
        return new ObjectKey(orEmpty(claim.getNamespace()), orEmpty(claim.getName()));
    }

    /** Whether a volume is for this claim: by name, and by uid where the volume says one. */
    public static boolean isFor(PersistentVolume volume, PersistentVolumeClaim claim) {
        return claimOf(volume)
                .filter(reference -> key(reference).equals(ObjectKey.of(claim)))
                .filter(reference ->
                        orEmpty(reference.getUid()).isEmpty()
                                || reference.getUid().equals(claim.getMetadata().getUid()))
                .isPresent();
    }

    public static String className(PersistentVolume volume) {
        return annotation(volume, CLASS)
                .orElseGet(() -> orEmpty(volume.getSpec().getStorageClassName()));
    }

    /** The class that a claim asks for; empty if none, or if it refuses one. */
    public static String className(PersistentVolumeClaim claim) {
        return annotation(claim, CLASS)
                .orElseGet(() -> orEmpty(claim.getSpec().getStorageClassName()));
    }

    /** Whether a claim says something of its class; the empty name means that it wants none. */
    public static boolean saysClass(PersistentVolumeClaim claim) {
        return has(claim, CLASS) || claim.getSpec().getStorageClassName() != null;
    }

    public static boolean sameMode(PersistentVolume volume, PersistentVolumeClaim claim) {
        return mode(volume.getSpec().getVolumeMode()).equals(mode(claim.getSpec().getVolumeMode()));
    }

    private static String mode(String mode) {
        return mode == null ? "Filesystem" : mode;
    }

    public static boolean sameAttributesClass(
            PersistentVolume volume, PersistentVolumeClaim claim) {
        return Objects.equals(
                orEmpty(volume.getSpec().getVolumeAttributesClassName()),
                orEmpty(claim.getSpec().getVolumeAttributesClassName()));
    }

    public static BigDecimal size(PersistentVolume volume) {
        return size(volume.getSpec().getCapacity());
    }

    public static BigDecimal size(PersistentVolumeClaim claim) {
        var resources = claim.getSpec().getResources();
        return size(resources == null ? null : resources.getRequests());
    }

    private static BigDecimal size(Map<String, Quantity> amounts) {
        Quantity storage = amounts == null ? null : amounts.get(STORAGE);
        return storage == null ? BigDecimal.ZERO : storage.getNumericalAmount();
    }

    public static String orEmpty(String text) {
        return text == null ? "" : text;
    }
}

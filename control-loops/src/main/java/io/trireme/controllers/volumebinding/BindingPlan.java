package io.trireme.controllers.volumebinding;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.controllers.volume.VolumeStates;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Objects as they should be written next; empty where they are so already. */
final class BindingPlan {
    private static final String YES = "yes";

    /** The size that a file system still has while its volume has grown. */
    private static final String SIZE_BEFORE = "volume.alpha.kubernetes.io/pre-resize-capacity";

    private static final List<String> PROVISIONER =
            List.of(
                    "volume.beta.kubernetes.io/storage-provisioner",
                    "volume.kubernetes.io/storage-provisioner");

    private BindingPlan() {}

    static Optional<PersistentVolume> phase(PersistentVolume volume, String phase, String why) {
        if (VolumeStates.phase(volume).equals(phase)) {
            return Optional.empty();
        }
        return Optional.of(
                new PersistentVolumeBuilder(volume)
                        .editOrNewStatus()
                        .withPhase(phase)
                        .withMessage(why.isEmpty() ? null : why)
                        .endStatus()
                        .build());
    }

    /** The claim with its volume, for good. */
    static Optional<PersistentVolumeClaim> claim(
            PersistentVolumeClaim claim, PersistentVolume volume) {
        String name = volume.getMetadata().getName();
        boolean named = VolumeStates.volumeOf(claim).equals(name);
        if (named && VolumeStates.has(claim, VolumeStates.BIND_COMPLETED)) {
            return Optional.empty();
        }
        var builder = new PersistentVolumeClaimBuilder(claim);
        builder.editMetadata().addToAnnotations(VolumeStates.BIND_COMPLETED, YES).endMetadata();
        if (!named) {
            builder.editMetadata()
                    .addToAnnotations(VolumeStates.BOUND_BY_CONTROLLER, YES)
                    .endMetadata()
                    .editSpec()
                    .withVolumeName(name)
                    .endSpec();
        }
        return Optional.of(builder.build());
    }

    /** A claim without a volume: its status says nothing but the phase. */
    static Optional<PersistentVolumeClaim> phase(PersistentVolumeClaim claim, String phase) {
        var status =
                status(claim)
                        .withPhase(phase)
                        .withAccessModes(List.of())
                        .withCapacity(Map.of())
                        .withCurrentVolumeAttributesClassName(null)
                        .build();
        return changed(claim, status);
    }

    /**
     * The status of a claim that has this volume. Its size is taken over once: later the claim's
     * file system may be smaller than its volume for good reason.
     */
    static Optional<PersistentVolumeClaim> bound(
            PersistentVolumeClaim claim, PersistentVolume volume) {
        var builder =
                status(claim).withPhase("Bound").withAccessModes(volume.getSpec().getAccessModes());
        if (!VolumeStates.phase(claim).equals("Bound")) {
            builder.withCapacity(
                            VolumeStates.annotation(volume, SIZE_BEFORE)
                                    .map(size -> Map.of("storage", new Quantity(size)))
                                    .orElseGet(() -> volume.getSpec().getCapacity()))
                    .withCurrentVolumeAttributesClassName(
                            volume.getSpec().getVolumeAttributesClassName());
        }
        return changed(claim, builder.build());
    }

    private static PersistentVolumeClaimStatusBuilder status(PersistentVolumeClaim claim) {
        return claim.getStatus() == null
                ? new PersistentVolumeClaimStatusBuilder()
                : new PersistentVolumeClaimStatusBuilder(claim.getStatus());
    }

    private static Optional<PersistentVolumeClaim> changed(
            PersistentVolumeClaim claim, PersistentVolumeClaimStatus status) {
        return status.equals(claim.getStatus())
                ? Optional.empty()
                : Optional.of(new PersistentVolumeClaimBuilder(claim).withStatus(status).build());
    }

    /** The claim with the name of who is to make its volume, which is what that one waits for. */
    static Optional<PersistentVolumeClaim> provisioned(
            PersistentVolumeClaim claim, String provisioner) {
        boolean known =
                PROVISIONER.stream()
                        .allMatch(name ->
                                VolumeStates.annotation(claim, name)
                                        .filter(provisioner::equals)
                                        .isPresent());
        if (known) {
            return Optional.empty();
        }
        var builder = new PersistentVolumeClaimBuilder(claim).editMetadata();
        PROVISIONER.forEach(name -> builder.addToAnnotations(name, provisioner));
        return Optional.of(builder.endMetadata().build());
    }
}

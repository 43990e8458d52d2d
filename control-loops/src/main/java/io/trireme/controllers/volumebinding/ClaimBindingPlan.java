package io.trireme.controllers.volumebinding;

import static io.trireme.controllers.volume.VolumeStates.className;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.api.pod.PodStates;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.controllers.loop.Notice;
import io.trireme.controllers.volume.Provisioners;
import io.trireme.controllers.volume.VolumeMatchPlan;
import io.trireme.controllers.volume.VolumeStates;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What a claim is decided by.
 *
 * @param volumes at least the one that the claim names, those that are for it, and the free ones of
 *     its class
 * @param pods that use the claim
 */
record ClaimBindingPlan(
        Collection<PersistentVolume> volumes,
        Collection<StorageClass> classes,
        Collection<Pod> pods) {
    ClaimStep next(PersistentVolumeClaim claim) {
        if (VolumeStates.has(claim, VolumeStates.BIND_COMPLETED)) {
            return bound(claim);
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return new ClaimStep.Leave();
        }
        return VolumeStates.volumeOf(claim).isEmpty() ? unbound(claim) : named(claim);
    }

    private ClaimStep unbound(PersistentVolumeClaim claim) {
        Optional<StorageClass> wanted = find(className(claim));
        boolean waits =
                wanted.filter(one -> "WaitForFirstConsumer".equals(one.getVolumeBindingMode()))
                        .isPresent();
        Optional<PersistentVolume> volume = VolumeMatchPlan.best(claim, volumes, waits);
        if (volume.isPresent()) {
            return new ClaimStep.Bind(volume.get());
        }
        Optional<StorageClass> preset =
                VolumeStates.saysClass(claim) ? Optional.empty() : defaultClass();
        if (preset.isPresent()) {
            return new ClaimStep.AssignClass(preset.get().getMetadata().getName());
        }
        if (waits && !VolumeStates.has(claim, VolumeStates.SELECTED_NODE)) {
            return waiting(consumer());
        }
        if (className(claim).isEmpty()) {
            return waiting(
                    Notice.normal(
                            "FailedBinding",
                            "no persistent volumes available for this claim and no storage class is"
                                    + " set"));
        }
        return provision(className(claim), wanted);
    }

    private static ClaimStep provision(String name, Optional<StorageClass> wanted) {
        if (wanted.isEmpty()) {
            return failedProvisioning("storageclass.storage.k8s.io \"" + name + "\" not found");
        }
        String provisioner = wanted.get().getProvisioner();
        return Provisioners.external(provisioner)
                .<ClaimStep>map(ClaimStep.Provision::new)
                .orElseGet(
                        () -> failedProvisioning("no volume plugin matched name: " + provisioner));
    }

    private static ClaimStep failedProvisioning(String why) {
        return waiting(Notice.warning("ProvisioningFailed", why));
    }

    private static ClaimStep waiting(Notice notice) {
        return new ClaimStep.Wait(Optional.of(notice));
    }

    /** Whom a claim waits for whose class waits for the first consumer. */
    private Notice consumer() {
        List<String> names =
                pods.stream()
                        .filter(pod -> !PodStates.finished(pod))
                        .filter(pod -> pod.getSpec().getNodeName() == null)
                        .map(pod -> pod.getMetadata().getName())
                        .sorted()
                        .toList();
        return switch (names.size()) {
            case 0 ->
                    Notice.normal(
                            "WaitForFirstConsumer",
                            "waiting for first consumer to be created before binding");
            case 1 ->
                    Notice.normal(
                            "WaitForPodScheduled",
                            "waiting for pod " + names.getFirst() + " to be scheduled");
            default ->
                    Notice.normal(
                            "WaitForPodScheduled",
                            names.stream()
                                    .collect(
                                            Collectors.joining(
                                                    ",", "waiting for pods ", " to be scheduled")));
        };
    }

    /** Somebody asked for one volume and no other. */
    private ClaimStep named(PersistentVolumeClaim claim) {
        Optional<PersistentVolume> found = findVolume(claim);
        if (found.isEmpty()) {
            return new ClaimStep.Wait(Optional.empty());
        }
        PersistentVolume volume = found.get();
        String name = volume.getMetadata().getName();
        if (VolumeStates.isFor(volume, claim)) {
            return new ClaimStep.Bind(volume);
        }
        if (VolumeStates.claimOf(volume).isPresent()) {
            return waiting(
                    Notice.warning(
                            "FailedBinding",
                            "volume \"" + name + "\" already bound to a different claim."));
        }
        return VolumeMatchPlan.mismatch(volume, claim)
                .map(why ->
                        waiting(
                                Notice.warning(
                                        "VolumeMismatch",
                                        "Cannot bind to requested volume \""
                                                + name
                                                + "\": "
                                                + why)))
                .orElseGet(() -> new ClaimStep.Bind(volume));
    }

    private ClaimStep bound(PersistentVolumeClaim claim) {
        if (VolumeStates.volumeOf(claim).isEmpty()) {
            return lost(
                    "Bound claim has lost reference to PersistentVolume. Data on the volume is"
                            + " lost!");
        }
        Optional<PersistentVolume> volume = findVolume(claim);
        if (volume.isEmpty()) {
            return lost("Bound claim has lost its PersistentVolume. Data on the volume is lost!");
        }
        if (VolumeStates.has(volume.get(), LocalVolumeProtocol.LOST)) {
            return lost("The node of the claim's volume has lost its data, and there is no copy.");
        }
        boolean others =
                VolumeStates.claimOf(volume.get())
                        .filter(one -> !claim.getMetadata().getUid().equals(one.getUid()))
                        .isPresent();
        return others
                ? new ClaimStep.Lose(
                        Notice.warning(
                                "ClaimMisbound",
                                "Two claims are bound to the same volume, this one is bound"
                                        + " incorrectly"))
                : new ClaimStep.Bind(volume.get());
    }

    private static ClaimStep lost(String message) {
        return new ClaimStep.Lose(Notice.warning("ClaimLost", message));
    }

    /** The volume that the claim names, as this plan saw it. */
    Optional<PersistentVolume> findVolume(PersistentVolumeClaim claim) {
        return volumes.stream()
                .filter(one -> one.getMetadata().getName().equals(VolumeStates.volumeOf(claim)))
                .findFirst();
    }

    private Optional<StorageClass> find(String name) {
        return classes.stream().filter(one -> one.getMetadata().getName().equals(name)).findFirst();
    }

    /** Of several the newest counts, of equally old ones the first by name. */
    private Optional<StorageClass> defaultClass() {
        return classes.stream()
                .filter(VolumeStates::isDefault)
                .min(
                        Comparator.comparing((StorageClass one) ->
                                        VolumeStates.orEmpty(
                                                one.getMetadata().getCreationTimestamp()))
                                .reversed()
                                .thenComparing(one -> one.getMetadata().getName()));
    }
}

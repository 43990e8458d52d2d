package io.trireme.controllers.localvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.Finalizers;

import java.util.Optional;

/** The next step for a provisioned volume. */
final class LocalVolumePlan {
    static final String FINALIZER = LocalVolumeProtocol.FINALIZER;

    sealed interface Step {
        record None() implements Step {}

        /** Asks the node; {@code error} is its last failure. */
        record Request(String request, Optional<String> error) implements Step {}

        record ConfirmCreation() implements Step {}

        record Delete() implements Step {}

        record RemoveFinalizer() implements Step {}

        /** No node can be asked to remove the data. */
        record Stuck(String problem) implements Step {}
    }

    private LocalVolumePlan() {}

    /** Returns the node of a volume of this provisioner; empty for any other volume. */
    static Optional<String> findNode(PersistentVolume volume) {
        return volume.getSpec().getLocal() == null
                ? Optional.empty()
                : LocalVolumeProtocol.findNode(ObjectCodec.toTree(volume));
    }

    /**
     * @param node empty if the Node does not exist
     */
    static Step next(PersistentVolume volume, Optional<Node> node) {
        boolean deletes = "Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy());
        boolean terminating = volume.getMetadata().getDeletionTimestamp() != null;
        if (terminating && isUnclaimed(volume)) {
            if (!Finalizers.has(volume, FINALIZER)) {
                return new Step.None();
            }
            return deletes ? removal(volume, node) : new Step.RemoveFinalizer();
        }
        if (deletes
                && VolumeStates.phase(volume).equals("Released")
                && VolumeStates.claimOf(volume).isPresent()) {
            return new Step.Delete();
        }
        if (VolumeStates.has(volume, LocalVolumeProtocol.CREATING) && isOnNode(volume, node)) {
            Optional<String> result = findResult(volume, node.orElseThrow());
            return result.equals(Optional.of(LocalVolumeProtocol.CREATED))
                    ? new Step.ConfirmCreation()
                    : request(LocalVolumeProtocol.CREATE, result);
        }
        if (VolumeStates.has(volume, LocalVolumeProtocol.RESTORING) && isOnNode(volume, node)) {
            Optional<String> result = findResult(volume, node.orElseThrow());
            return result.equals(Optional.of(LocalVolumeProtocol.RESTORED))
                    ? new Step.ConfirmCreation()
                    : request(LocalVolumeProtocol.RESTORE, result);
        }
        return new Step.None();
    }

    private static boolean isUnclaimed(PersistentVolume volume) {
        return switch (VolumeStates.phase(volume)) {
            case "Released", "Failed" -> true;
            case "Bound" -> false;
            default ->
                    VolumeStates.claimOf(volume).map(ObjectReference::getUid).orElse("").isEmpty();
        };
    }

    private static Step removal(PersistentVolume volume, Optional<Node> node) {
        if (!isOnNode(volume, node)) {
            return new Step.Stuck(
                    "%s is not a local volume of a node named %s. To keep the data and let the PersistentVolume go, set its reclaim policy to Retain"
                            .formatted(
                                    volume.getSpec().getLocal().getPath(),
                                    findNode(volume).orElseThrow()));
        }
        Optional<String> result = findResult(volume, node.orElseThrow());
        return result.equals(Optional.of(LocalVolumeProtocol.REMOVED))
                ? new Step.RemoveFinalizer()
                : request(LocalVolumeProtocol.REMOVE, result);
    }

    private static Step request(String request, Optional<String> result) {
        return new Step.Request(
                request,
                result.filter(text ->
                        !text.equals(LocalVolumeProtocol.CREATED)
                                && !text.equals(LocalVolumeProtocol.RESTORED)
                                && !text.equals(LocalVolumeProtocol.REMOVED)));
    }

    /** Whether the volume's path is the one that the node derives from its name. */
    private static boolean isOnNode(PersistentVolume volume, Optional<Node> node) {
        String name = volume.getMetadata().getName();
        return LocalVolumeProtocol.isVolumeName(name)
                && node.flatMap(found -> ProvisioningPlan.findPath(found, name))
                        .filter(path -> path.equals(volume.getSpec().getLocal().getPath()))
                        .isPresent();
    }

    private static Optional<String> findResult(PersistentVolume volume, Node node) {
        return Optional.ofNullable(
                LocalVolumeProtocol.parse(
                                node.getMetadata().getAnnotations(), LocalVolumeProtocol.RESULTS)
                        .get(volume.getMetadata().getName()));
    }
}

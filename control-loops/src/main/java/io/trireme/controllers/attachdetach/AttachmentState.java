package io.trireme.controllers.attachdetach;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentStatus;
import io.trireme.api.pod.FencedPods;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.controllers.volume.FencedVolumes;

import java.util.List;
import java.util.Optional;

/**
 * One volume on one node.
 *
 * @param node empty if the Node is deleted
 * @param pods the pods on the node that need the volume attached
 */
record AttachmentState(
        CsiVolumeId volume,
        String nodeName,
        Optional<Node> node,
        List<Pod> pods,
        Optional<VolumeAttachment> attachment) {

    static List<AttachedVolume> attachedTo(Node node) {
        return node.getStatus() == null ? List.of() : node.getStatus().getVolumesAttached();
    }

    static boolean isManaged(Node node) {
        return node.getMetadata().getAnnotations().containsKey(CsiVolumeId.CONTROLLER_MANAGED);
    }

    AttachmentState withNode(Optional<Node> current) {
        return new AttachmentState(volume, nodeName, current, pods, attachment);
    }

    boolean isWanted() {
        return node.isPresent() && !pods.isEmpty();
    }

    boolean isListed() {
        return node.map(AttachmentState::attachedTo).orElse(List.of()).stream()
                .anyMatch(listed -> volume.uniqueName().equals(listed.getName()));
    }

    /** The machine of a deleted Node may still be running. */
    boolean mayBeMounted() {
        return node.isEmpty()
                || node.map(Node::getStatus)
                        .filter(status -> status.getVolumesInUse().contains(volume.uniqueName()))
                        .isPresent();
    }

    boolean isDetaching() {
        return attachment
                .filter(one -> one.getMetadata().getDeletionTimestamp() != null)
                .isPresent();
    }

    boolean isAttached() {
        return !isDetaching()
                && attachment
                        .map(VolumeAttachment::getStatus)
                        .map(VolumeAttachmentStatus::getAttached)
                        .orElse(false);
    }

    Optional<String> findAttachError() {
        return attachment
                .map(VolumeAttachment::getStatus)
                .map(VolumeAttachmentStatus::getAttachError)
                .map(error -> requireNonNullElse(error.getMessage(), ""));
    }

    boolean isNodeReady() {
        return node.map(Node::getStatus).map(NodeStatus::getConditions).orElse(List.of()).stream()
                .anyMatch(condition ->
                        "Ready".equals(condition.getType())
                                && "True".equals(condition.getStatus()));
    }

    boolean isOutOfService() {
        return node.filter(FencedPods::isDeclaredOff).isPresent();
    }

    boolean needsProof() {
        return attachment
                .map(one -> one.getMetadata().getAnnotations())
                .filter(annotations -> annotations.containsKey(FencedVolumes.NEEDS_PROOF))
                .isPresent();
    }

    /**
     * Whether the fence has proven that the node cannot write the volume, and its pods are gone.
     */
    boolean isReleased() {
        return pods.isEmpty() && findRelease().isPresent();
    }

    /** Whether a pod that the fence's proof does not cover may mount the volume. */
    boolean isReleaseOutdated() {
        return findRelease()
                .filter(revoked ->
                        !pods.stream()
                                .map(pod -> pod.getMetadata().getUid())
                                .allMatch(revoked::contains))
                .isPresent();
    }

    /** Whether only the node's return or an operator can free the volume. */
    boolean isStranded() {
        return needsProof()
                && pods.isEmpty()
                && mayBeMounted()
                && !isNodeReady()
                && !isReleased()
                && !isOutOfService()
                && !isDetaching();
    }

    private Optional<List<String>> findRelease() {
        return attachment
                .map(one -> one.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(FencedVolumes.RELEASED))
                .map(uids -> List.of(uids.split(",", -1)));
    }
}

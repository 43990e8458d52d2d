package io.trireme.node.kubelet.volume;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.client.ApiClient;
import io.trireme.client.ObjectKey;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A pod's PersistentVolumeClaim and its PersistentVolume. */
record BoundClaim(PersistentVolumeClaim claim, PersistentVolume volume) {
    /** The name of the claim behind a pod's volume, if it has one. */
    static Optional<String> findName(Pod pod, Volume volume) {
        if (volume.getEphemeral() != null) {
            return Optional.of(pod.getMetadata().getName() + "-" + volume.getName());
        }
        return Optional.ofNullable(volume.getPersistentVolumeClaim())
                .map(PersistentVolumeClaimVolumeSource::getClaimName);
    }

    /**
     * @throws VolumeException if the pod cannot use the claim
     */
    static BoundClaim read(ApiClient client, Pod pod, Volume source) throws InterruptedException {
        var key =
                new ObjectKey(
                        pod.getMetadata().getNamespace(), findName(pod, source).orElseThrow());
        PersistentVolumeClaim claim = client.resource(PersistentVolumeClaim.class).require(key);
        String problem = "error processing PVC " + key + ": ";
        // A pod that ran before an agent restart keeps its claim, which is protected until it ends.
        if (claim.getMetadata().getDeletionTimestamp() != null
                && !claim.getMetadata().getFinalizers().contains("kubernetes.io/pvc-protection")) {
            throw new VolumeException(problem + "PVC is being deleted");
        }
        if (source.getEphemeral() != null && !isOwnedBy(claim, pod)) {
            throw new VolumeException(
                    "PVC %s was not created for pod %s (pod is not owner)"
                            .formatted(key, ObjectKey.of(pod)));
        }
        String name = requireNonNullElse(claim.getSpec().getVolumeName(), "");
        if (name.isEmpty()
                || claim.getStatus() == null
                || !"Bound".equals(claim.getStatus().getPhase())) {
            throw new VolumeException(problem + "PVC is not bound");
        }
        PersistentVolume volume = client.resource(PersistentVolume.class).require("", name);
        ObjectReference owner = volume.getSpec().getClaimRef();
        if (owner == null || !claim.getMetadata().getUid().equals(owner.getUid())) {
            throw new VolumeException(problem + "PV " + name + " is not bound to this claim");
        }
        return new BoundClaim(claim, volume);
    }

    private static boolean isOwnedBy(PersistentVolumeClaim claim, Pod pod) {
        return claim.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner ->
                        Boolean.TRUE.equals(owner.getController())
                                && pod.getMetadata().getUid().equals(owner.getUid()));
    }

    String volumeName() {
        return volume.getMetadata().getName();
    }

    boolean isBlock() {
        return "Block".equals(volume.getSpec().getVolumeMode());
    }

    boolean isReachableFrom(Node node) {
        return findAffinity()
                .map(terms -> terms.stream().anyMatch(term -> NodeSelectors.matches(term, node)))
                .orElse(true);
    }

    /**
     * Whether the volume is local, or its affinity names only this node. A node cannot list the
     * others.
     */
    boolean isPinnedTo(String node) {
        Predicate<NodeSelectorTerm> namesNode =
                term ->
                        Stream.concat(
                                        term.getMatchExpressions().stream(),
                                        term.getMatchFields().stream())
                                .anyMatch(is ->
                                        "In".equals(is.getOperator())
                                                && is.getValues().equals(List.of(node)));
        return volume.getSpec().getLocal() != null
                || findAffinity().filter(terms -> terms.stream().allMatch(namesNode)).isPresent();
    }

    private Optional<List<NodeSelectorTerm>> findAffinity() {
        return Optional.ofNullable(volume.getSpec().getNodeAffinity())
                .map(VolumeNodeAffinity::getRequired)
                .map(NodeSelector::getNodeSelectorTerms);
    }

    /** The annotation is the older form of the field, and overrides it. */
    List<String> mountOptions() {
        String annotation =
                volume.getMetadata()
                        .getAnnotations()
                        .get("volume.beta.kubernetes.io/mount-options");
        return annotation == null || annotation.isEmpty()
                ? volume.getSpec().getMountOptions()
                : List.of(annotation.split(",", -1));
    }
}

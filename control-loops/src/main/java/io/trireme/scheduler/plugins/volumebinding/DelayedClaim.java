package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.controllers.volume.Provisioners;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Selector;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An unbound claim whose class waits for the first consumer.
 *
 * @param candidates the existing volumes that suit it, best first
 * @param capacity selectors of the nodes with enough free storage; empty if it is not tracked
 */
record DelayedClaim(
        PersistentVolumeClaim claim,
        StorageClass storageClass,
        List<PersistentVolume> candidates,
        Optional<List<Selector>> capacity) {
    /** Empty if the claim is to be bound immediately. */
    static Optional<DelayedClaim> of(PersistentVolumeClaim claim, VolumeCaches caches) {
        return caches.findClass(claim)
                .filter(one -> "WaitForFirstConsumer".equals(one.getVolumeBindingMode()))
                .filter(_ -> VolumeStates.volumeOf(claim).isEmpty())
                .map(one ->
                        new DelayedClaim(
                                claim,
                                one,
                                caches.candidates(claim),
                                caches.findCapacities(one).map(all -> enough(all, claim))));
    }

    private static List<Selector> enough(
            List<CSIStorageCapacity> all, PersistentVolumeClaim claim) {
        var selectors = new ArrayList<Selector>();
        for (CSIStorageCapacity one : all) {
            Quantity limit =
                    one.getMaximumVolumeSize() == null
                            ? one.getCapacity()
                            : one.getMaximumVolumeSize();
            if (limit != null
                    && limit.getNumericalAmount().compareTo(VolumeStates.size(claim)) >= 0) {
                selectors.add(Selector.of(one.getNodeTopology()));
            }
        }
        return selectors;
    }

    private Optional<String> selectedNode() {
        return VolumeStates.annotation(claim, VolumeStates.SELECTED_NODE);
    }

    /** The best volume that the node reaches, unless one is being provisioned. */
    Optional<PersistentVolume> findVolume(Node node, Set<PersistentVolume> taken) {
        return selectedNode().isPresent()
                ? Optional.empty()
                : candidates.stream()
                        .filter(volume -> PodVolumes.reaches(node, volume))
                        .filter(volume -> !taken.contains(volume))
                        .findFirst();
    }

    boolean canBeProvisioned(Node node) {
        if (selectedNode().isPresent()) {
            return selectedNode().get().equals(node.getMetadata().getName());
        }
        boolean reserved =
                !candidates.isEmpty() && VolumeStates.isFor(candidates.getFirst(), claim);
        List<TopologySelectorTerm> allowed = Fields.orEmpty(storageClass.getAllowedTopologies());
        return !reserved
                && Provisioners.external(storageClass.getProvisioner()).isPresent()
                && (allowed.isEmpty() || allowed.stream().anyMatch(term -> matches(term, node)));
    }

    /** A term without requirements matches nothing. */
    private static boolean matches(TopologySelectorTerm term, Node node) {
        var requirements = Fields.orEmpty(term.getMatchLabelExpressions());
        Map<String, String> labels = Fields.labels(node);
        return !requirements.isEmpty()
                && requirements.stream()
                        .allMatch(one ->
                                labels.containsKey(one.getKey())
                                        && one.getValues().contains(labels.get(one.getKey())));
    }

    /** A volume that is being provisioned may be what has used up the published capacity. */
    boolean hasCapacity(Node node) {
        return capacity.isEmpty()
                || selectedNode().isPresent()
                || capacity.get().stream().anyMatch(one -> one.matches(Fields.labels(node)));
    }
}

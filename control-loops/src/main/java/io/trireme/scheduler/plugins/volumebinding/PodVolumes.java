package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.controllers.volume.VolumeStates;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The demands that a pod's claims make on its node.
 *
 * @param lacksVolume whether a claim is bound to a volume that does not exist
 * @param delayed the smallest first
 */
record PodVolumes(List<PersistentVolume> bound, boolean lacksVolume, List<DelayedClaim> delayed) {
    /** The outcome for the delayed claims on one node. */
    sealed interface Match {}

    record Matched(List<Choice> choices) implements Match {}

    record Conflict(String reason) implements Match {}

    /** A claim and its existing volume; without one it is provisioned. */
    record Choice(PersistentVolumeClaim claim, Optional<PersistentVolume> volume) {}

    /** Empty if a claim is unbound and does not wait for the pod. */
    static Optional<PodVolumes> of(Collection<PersistentVolumeClaim> claims, VolumeCaches caches) {
        var bound = new ArrayList<PersistentVolume>();
        var delayed = new ArrayList<DelayedClaim>();
        boolean lacksVolume = false;
        for (PersistentVolumeClaim claim : claims) {
            if (VolumeStates.isBound(claim)) {
                Optional<PersistentVolume> volume = caches.index().of(claim);
                volume.ifPresent(bound::add);
                lacksVolume |= volume.isEmpty();
            } else {
                Optional<DelayedClaim> one = DelayedClaim.of(claim, caches);
                if (one.isEmpty()) {
                    return Optional.empty();
                }
                delayed.add(one.get());
            }
        }
        delayed.sort(Comparator.comparing(one -> VolumeStates.size(one.claim())));
        return Optional.of(new PodVolumes(bound, lacksVolume, delayed));
    }

    /** The reasons why the node cannot take the pod. */
    List<String> conflicts(Node node) {
        var reasons = new ArrayList<String>();
        if (!bound.stream().allMatch(volume -> reaches(node, volume))) {
            reasons.add("node(s) didn't match PersistentVolume's node affinity");
        }
        if (!delayed.isEmpty() && match(node) instanceof Conflict(var reason)) {
            reasons.add(reason);
        }
        if (lacksVolume) {
            reasons.add(
                    "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
        }
        return reasons;
    }

    Match match(Node node) {
        Set<PersistentVolume> taken = Collections.newSetFromMap(new IdentityHashMap<>());
        var choices = new ArrayList<Choice>();
        for (DelayedClaim one : delayed) {
            Optional<PersistentVolume> volume = one.findVolume(node, taken);
            if (volume.isPresent()) {
                taken.add(volume.get());
            } else if (!one.canBeProvisioned(node)) {
                return new Conflict("node(s) didn't find available persistent volumes to bind");
            } else if (!one.hasCapacity(node)) {
                return new Conflict("node(s) did not have enough free storage");
            }
            choices.add(new Choice(one.claim(), volume));
        }
        return new Matched(choices);
    }

    static boolean reaches(Node node, PersistentVolume volume) {
        var affinity = volume.getSpec().getNodeAffinity();
        return affinity == null
                || affinity.getRequired() == null
                || affinity.getRequired().getNodeSelectorTerms().stream()
                        .anyMatch(term -> NodeSelectors.matches(term, node));
    }
}

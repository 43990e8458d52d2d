package io.trireme.scheduler.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.api.pod.NodeSelectors;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.volume.ReservationPlan;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a pod's claims ask of its node. All texts are Kubernetes'.
 *
 * @param obstacle why no node can take the pod now; empty if one may
 * @param lacksVolume whether a claim has a volume that is not there, or not yet
 * @param bound the volumes that its claims have
 * @param waiting its claims that get their volumes when its node is known, the smallest first
 */
public record PodVolumes(
        Optional<String> obstacle,
        boolean lacksVolume,
        List<PersistentVolume> bound,
        List<WaitingClaim> waiting) {
    public static final PodVolumes NONE =
            new PodVolumes(Optional.empty(), false, List.of(), List.of());

    public static PodVolumes of(Pod pod, VolumeView view) {
        Set<PersistentVolumeClaim> claims = new LinkedHashSet<>();
        for (Volume volume : PodClaims.volumes(pod)) {
            Optional<ObjectKey> key = PodClaims.claim(pod, volume);
            if (key.isPresent()) {
                Optional<PersistentVolumeClaim> claim = view.claim(key.get());
                Optional<String> obstacle =
                        claim.isPresent()
                                ? obstacle(pod, volume, claim.get())
                                : Optional.of(absent(volume, key.get().name()));
                if (obstacle.isPresent()) {
                    return blocked(obstacle.get());
                }
                claims.add(claim.get());
            }
        }
        return claims.isEmpty() ? NONE : of(claims, view);
    }

    private static String absent(Volume volume, String claim) {
        String name = "persistentvolumeclaim \"" + claim + '"';
        return volume.getEphemeral() == null
                ? name + " not found"
                : "waiting for ephemeral volume controller to create the " + name;
    }

    private static Optional<String> obstacle(Pod pod, Volume volume, PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        if (VolumeStates.phase(claim).equals("Lost")) {
            return Optional.of(
                    "persistentvolumeclaim \"%s\" bound to non-existent persistentvolume \"%s\""
                            .formatted(name, VolumeStates.volumeOf(claim)));
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of("persistentvolumeclaim \"" + name + "\" is being deleted");
        }
        return volume.getEphemeral() == null || PodClaims.isOwn(pod, claim)
                ? Optional.empty()
                : Optional.of(
                        "PVC %s was not created for pod %s (pod is not owner)"
                                .formatted(ObjectKey.of(claim), ObjectKey.of(pod)));
    }

    private static PodVolumes of(Set<PersistentVolumeClaim> claims, VolumeView view) {
        var bound = new ArrayList<PersistentVolume>();
        var waiting = new ArrayList<WaitingClaim>();
        boolean lacksVolume = false;
        for (PersistentVolumeClaim claim : claims) {
            if (VolumeStates.isBound(claim)) {
                Optional<PersistentVolume> volume = view.volumeOf(claim);
                volume.ifPresent(bound::add);
                lacksVolume |= volume.isEmpty();
            } else {
                Optional<WaitingClaim> one = WaitingClaim.of(claim, view);
                if (one.isEmpty()) {
                    return blocked("pod has unbound immediate PersistentVolumeClaims");
                }
                waiting.add(one.get());
            }
        }
        waiting.sort(Comparator.comparing(one -> VolumeStates.size(one.claim())));
        return new PodVolumes(Optional.empty(), lacksVolume, bound, waiting);
    }

    private static PodVolumes blocked(String obstacle) {
        return new PodVolumes(Optional.of(obstacle), false, List.of(), List.of());
    }

    /** Whether any node will do, as for most pods; asked for each node. */
    public boolean areNone() {
        return !lacksVolume && bound.isEmpty() && waiting.isEmpty();
    }

    /** Whether all claims have their volumes, so that the pod can be bound. */
    public boolean areReady() {
        return waiting.isEmpty();
    }

    /** Why a node cannot take the pod; empty if it can. */
    public List<String> refusals(Node node) {
        var reasons = new ArrayList<String>();
        if (lacksVolume) {
            reasons.add(
                    "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)");
        }
        if (!bound.stream().allMatch(volume -> reaches(volume, node))) {
            reasons.add("node(s) didn't match PersistentVolume's node affinity");
        }
        if (preparation(node).isEmpty()) {
            reasons.add("node(s) didn't find available persistent volumes to bind");
        }
        return reasons;
    }

    /** What has to be written if the pod goes to this node; empty if it has no volumes for it. */
    public Optional<Preparation> preparation(Node node) {
        var taken = new ArrayList<PersistentVolume>();
        var reserved = new ArrayList<PersistentVolume>();
        var placed = new ArrayList<PersistentVolumeClaim>();
        for (WaitingClaim one : waiting) {
            Optional<PersistentVolume> volume = one.volumeOn(node, taken);
            if (volume.isPresent()) {
                taken.add(volume.get());
                ReservationPlan.reserved(volume.get(), one.claim()).ifPresent(reserved::add);
            } else if (!one.canBeMadeFor(node)) {
                return Optional.empty();
            } else if (one.selectedNode().isEmpty()) {
                placed.add(ReservationPlan.placed(one.claim(), node.getMetadata().getName()));
            }
        }
        return Optional.of(new Preparation(reserved, placed));
    }

    static boolean reaches(PersistentVolume volume, Node node) {
        var affinity = volume.getSpec().getNodeAffinity();
        return affinity == null
                || affinity.getRequired() == null
                || affinity.getRequired().getNodeSelectorTerms().stream()
                        .anyMatch(term -> NodeSelectors.matches(term, node));
    }
}

package io.trireme.scheduler.plugins.volumerestrictions;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Rejects a pod whose exclusive volume another pod uses. Preempting that pod resolves it. */
public final class VolumeRestrictions implements Plugin.PreFilter, Plugin.Filter {
    private static final Status DISK_CONFLICT =
            Status.unschedulable("node(s) had no available disk");
    private static final Status CLAIM_IN_USE =
            Status.unschedulable(
                    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access"
                            + " mode already in-use by another pod");

    /**
     * @param exclusive the pod's ReadWriteOncePod claims
     * @param users the other pods that use one of them
     */
    private record State(boolean hasDisks, Set<ObjectKey> exclusive, Set<ObjectKey> users) {
        State copy() {
            return new State(hasDisks, exclusive, new HashSet<>(users));
        }
    }

    private static final CycleState.Key<State> STATE =
            new CycleState.Key<>("PreFilterVolumeRestrictions", State::copy);

    private final Handle handle;
    private final Informer<PersistentVolumeClaim> claims;

    public VolumeRestrictions(Handle handle) {
        this.handle = handle;
        this.claims = handle.informers().informer(PersistentVolumeClaim.class);
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(Pod.class, Action.DELETE)
                        .when((pod, event) -> sharesVolume(pod.pod(), event.object())),
                QueueingHint.on(PersistentVolumeClaim.class, Action.ADD, Action.DELETE)
                        .when((pod, event) ->
                                PodClaims.of(pod.pod()).contains(ObjectKey.of(event.object()))));
    }

    private static boolean sharesVolume(Pod pod, Pod other) {
        return Disks.conflict(pod, other)
                || !Collections.disjoint(PodClaims.of(pod), PodClaims.of(other));
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        List<Volume> volumes = PodClaims.volumes(pod.pod());
        if (volumes.isEmpty()) {
            return PreFilterResult.SKIP;
        }
        boolean hasDisks = false;
        var exclusive = new HashSet<ObjectKey>();
        for (Volume volume : volumes) {
            hasDisks |= Disks.isDisk(volume);
            Optional<ObjectKey> key = PodClaims.claim(pod.pod(), volume);
            Optional<PersistentVolumeClaim> claim = key.flatMap(claims::find);
            if (claim.isEmpty() && volume.getPersistentVolumeClaim() != null) {
                String name = key.orElseThrow().name();
                return PreFilterResult.of(
                        Status.unresolvable("persistentvolumeclaim \"" + name + "\" not found"));
            }
            claim.filter(VolumeRestrictions::isExclusive)
                    .ifPresent(one -> exclusive.add(ObjectKey.of(one)));
        }
        if (!hasDisks && exclusive.isEmpty()) {
            return PreFilterResult.SKIP;
        }
        var users = new HashSet<ObjectKey>();
        for (ObjectKey claim : exclusive) {
            handle.snapshot().podsUsingClaim(claim).forEach(user -> users.add(user.key()));
        }
        users.remove(pod.key());
        state.write(STATE, new State(hasDisks, exclusive, users));
        return PreFilterResult.SUCCESS;
    }

    private static boolean isExclusive(PersistentVolumeClaim claim) {
        return Fields.orEmpty(claim.getSpec().getAccessModes()).contains("ReadWriteOncePod");
    }

    @Override
    public void addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
        State own = state.read(STATE);
        if (!Collections.disjoint(own.exclusive(), PodClaims.of(added.pod()))) {
            own.users().add(added.key());
        }
    }

    @Override
    public void removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
        state.read(STATE).users().remove(removed.key());
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        State own = state.read(STATE);
        if (own.hasDisks()
                && node.pods().stream().anyMatch(other -> Disks.conflict(pod.pod(), other.pod()))) {
            return DISK_CONFLICT;
        }
        return own.users().isEmpty() ? Status.SUCCESS : CLAIM_IN_USE;
    }
}

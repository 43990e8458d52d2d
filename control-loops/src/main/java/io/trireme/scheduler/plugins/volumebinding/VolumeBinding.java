package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.trireme.client.ObjectKey;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Fields;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PluginArguments;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Places a pod where its volumes are or can be, and binds its delayed claims before the pod. */
public final class VolumeBinding
        implements Plugin.PreFilter, Plugin.Filter, Plugin.Reserve, Plugin.PreBind {
    private static final CycleState.Key<PodVolumes> VOLUMES = new CycleState.Key<>("VolumeBinding");
    private static final CycleState.Key<Bindings> BINDINGS =
            new CycleState.Key<>("ReserveVolumeBinding");

    private final Handle handle;
    private final Duration bindTimeout;
    private final VolumeCaches caches;

    public VolumeBinding(PluginArguments arguments, Handle handle) {
        this.handle = handle;
        bindTimeout =
                Duration.ofSeconds(arguments.integer("bindTimeoutSeconds", 600, 0, Long.MAX_VALUE));
        caches = VolumeCaches.of(handle.informers());
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(PersistentVolumeClaim.class, Action.ADD, Action.UPDATE)
                        .when((pod, event) ->
                                PodClaims.of(pod.pod()).contains(ObjectKey.of(event.object()))),
                QueueingHint.on(PersistentVolume.class, Action.values()),
                QueueingHint.on(StorageClass.class, Action.ADD, Action.UPDATE)
                        .when((_, event) -> event.changes(StorageClass::getAllowedTopologies)),
                QueueingHint.on(Node.class, Action.ADD, Action.UPDATE)
                        .when((_, event) -> event.changes(Fields::labels)),
                QueueingHint.on(CSIDriver.class, Action.UPDATE, Action.DELETE)
                        .when((_, event) ->
                                event.changes(one -> one.getSpec().getStorageCapacity())),
                QueueingHint.on(CSIStorageCapacity.class, Action.ADD, Action.UPDATE),
                // A pod that loses its assumption gives up the volumes that were assumed for it.
                QueueingHint.on(Pod.class, Action.DELETE)
                        .when((_, event) -> !PodClaims.of(event.object()).isEmpty()));
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        if (PodClaims.of(pod.pod()).isEmpty()) {
            return PreFilterResult.SKIP;
        }
        var claims = new LinkedHashMap<ObjectKey, PersistentVolumeClaim>();
        for (Volume volume : PodClaims.volumes(pod.pod())) {
            Optional<ObjectKey> key = PodClaims.claim(pod.pod(), volume);
            if (key.isPresent()) {
                Optional<PersistentVolumeClaim> claim = caches.findClaim(key.get());
                Optional<String> problem =
                        claim.isPresent()
                                ? findProblem(pod, volume, claim.get())
                                : Optional.of(absent(volume, key.get().name()));
                if (problem.isPresent()) {
                    return PreFilterResult.of(Status.unresolvable(problem.get()));
                }
                claims.put(key.get(), claim.orElseThrow());
            }
        }
        Optional<PodVolumes> volumes = PodVolumes.of(claims.values(), caches);
        if (volumes.isEmpty()) {
            return PreFilterResult.of(
                    Status.unresolvable("pod has unbound immediate PersistentVolumeClaims"));
        }
        state.write(VOLUMES, volumes.get());
        return PreFilterResult.SUCCESS;
    }

    private static String absent(Volume volume, String claim) {
        String name = "persistentvolumeclaim \"" + claim + '"';
        return volume.getEphemeral() == null
                ? name + " not found"
                : "waiting for ephemeral volume controller to create the " + name;
    }

    private static Optional<String> findProblem(
            PodInfo pod, Volume volume, PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        if (VolumeStates.phase(claim).equals("Lost")) {
            return Optional.of(
                    "persistentvolumeclaim \"%s\" bound to non-existent persistentvolume \"%s\""
                            .formatted(name, VolumeStates.volumeOf(claim)));
        }
        if (claim.getMetadata().getDeletionTimestamp() != null) {
            return Optional.of("persistentvolumeclaim \"" + name + "\" is being deleted");
        }
        return volume.getEphemeral() == null || PodClaims.isOwn(pod.pod(), claim)
                ? Optional.empty()
                : Optional.of(
                        "PVC %s was not created for pod %s (pod is not owner)"
                                .formatted(ObjectKey.of(claim), pod.key()));
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        List<String> conflicts = state.read(VOLUMES).conflicts(node.node());
        return conflicts.isEmpty()
                ? Status.SUCCESS
                : Status.unresolvable(conflicts.toArray(String[]::new));
    }

    @Override
    public Status reserve(CycleState state, PodInfo pod, String nodeName) {
        Optional<PodVolumes> volumes = state.find(VOLUMES).filter(one -> !one.delayed().isEmpty());
        if (volumes.isEmpty()) {
            return Status.SUCCESS;
        }
        Node node = handle.snapshot().findNode(nodeName).orElseThrow().node();
        return switch (volumes.get().match(node)) {
            case PodVolumes.Conflict(var reason) -> Status.unresolvable(reason);
            case PodVolumes.Matched(var choices) -> {
                Bindings bindings = Bindings.of(node, choices);
                caches.assume(bindings);
                state.write(BINDINGS, bindings);
                yield Status.SUCCESS;
            }
        };
    }

    @Override
    public void unreserve(CycleState state, PodInfo pod, String nodeName) {
        state.find(BINDINGS).ifPresent(caches::forget);
    }

    @Override
    public boolean needsPreBind(CycleState state) {
        return state.find(BINDINGS).isPresent();
    }

    @Override
    public Status preBind(CycleState state, PodInfo pod, String nodeName)
            throws InterruptedException {
        Optional<Bindings> bindings = state.find(BINDINGS);
        if (bindings.isEmpty()) {
            return Status.SUCCESS;
        }
        try {
            return new VolumeBinder(handle.client(), caches, bindings.get()).bind(bindTimeout);
        } finally {
            caches.forget(bindings.get());
        }
    }
}

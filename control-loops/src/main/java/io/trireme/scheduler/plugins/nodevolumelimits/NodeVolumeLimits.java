package io.trireme.scheduler.plugins.nodevolumelimits;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;
import io.trireme.scheduler.framework.ClusterEvent.Action;
import io.trireme.scheduler.framework.CycleState;
import io.trireme.scheduler.framework.Handle;
import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.Plugin;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.PreFilterResult;
import io.trireme.scheduler.framework.QueueingHint;
import io.trireme.scheduler.framework.Status;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects a node where a pod's volumes would exceed a driver's limit. Shared volumes count once.
 */
public final class NodeVolumeLimits implements Plugin.PreFilter, Plugin.Filter {
    private static final String BY_NODE = "attachedNode";
    private static final Status EXCEEDED = Status.unschedulable("node(s) exceed max volume count");
    private static final CycleState.Key<Set<AttachedVolume>> STATE =
            new CycleState.Key<>("PreFilterNodeVolumeLimits");

    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<StorageClass> classes;
    private final Informer<CSINode> csiNodes;
    private final Informer<VolumeAttachment> attachments;

    public NodeVolumeLimits(Handle handle) {
        RequiredInformers informers = handle.informers();
        claims = informers.informer(PersistentVolumeClaim.class);
        volumes = informers.informer(PersistentVolume.class);
        classes = informers.informer(StorageClass.class);
        csiNodes = informers.informer(CSINode.class);
        attachments = informers.informer(VolumeAttachment.class);
        attachments.addIndex(BY_NODE, one -> List.of(one.getSpec().getNodeName()));
    }

    @Override
    public List<QueueingHint<?>> queueingHints() {
        return List.of(
                QueueingHint.on(CSINode.class, Action.values())
                        .when((_, event) -> event.changes(CSINode::getSpec)),
                QueueingHint.on(Pod.class, Action.DELETE)
                        .when((_, event) -> mayAttach(event.object())),
                QueueingHint.on(VolumeAttachment.class, Action.DELETE),
                QueueingHint.on(PersistentVolumeClaim.class, Action.ADD, Action.UPDATE)
                        .when((pod, event) ->
                                PodClaims.of(pod.pod()).contains(ObjectKey.of(event.object()))));
    }

    /** The claims of a deleted pod may be gone too. */
    private boolean mayAttach(Pod pod) {
        return !PodClaims.of(pod).isEmpty() || !volumesOf(pod).isEmpty();
    }

    @Override
    public PreFilterResult preFilter(CycleState state, PodInfo pod) {
        Set<AttachedVolume> wanted = volumesOf(pod.pod());
        if (wanted.isEmpty()) {
            return PreFilterResult.SKIP;
        }
        state.write(STATE, wanted);
        return PreFilterResult.SUCCESS;
    }

    @Override
    public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
        Map<String, Integer> limits = limits(node.name());
        if (limits.isEmpty()) {
            return Status.SUCCESS;
        }
        var all = new HashSet<AttachedVolume>();
        node.pods().forEach(other -> all.addAll(volumesOf(other.pod())));
        var growing = new HashSet<String>();
        for (AttachedVolume wanted : state.read(STATE)) {
            if (all.add(wanted) && limits.containsKey(wanted.driver())) {
                growing.add(wanted.driver());
            }
        }
        // A volume stays attached for a while after its last pod.
        for (VolumeAttachment attachment : attachments.byIndex(BY_NODE, node.name())) {
            Optional.ofNullable(attachment.getSpec().getSource().getPersistentVolumeName())
                    .flatMap(this::findVolume)
                    .flatMap(AttachedVolume::of)
                    .ifPresent(all::add);
        }
        for (String driver : growing) {
            if (all.stream().filter(one -> one.driver().equals(driver)).count()
                    > limits.get(driver)) {
                return EXCEEDED;
            }
        }
        return Status.SUCCESS;
    }

    private Map<String, Integer> limits(String node) {
        var limits = new HashMap<String, Integer>();
        var spec = csiNodes.find(ObjectKey.clusterScoped(node)).map(CSINode::getSpec);
        for (CSINodeDriver driver : spec.map(one -> one.getDrivers()).orElse(List.of())) {
            if (driver.getAllocatable() != null && driver.getAllocatable().getCount() != null) {
                limits.put(driver.getName(), driver.getAllocatable().getCount());
            }
        }
        return limits;
    }

    private Set<AttachedVolume> volumesOf(Pod pod) {
        List<Volume> named = PodClaims.volumes(pod);
        if (named.isEmpty()) {
            return Set.of();
        }
        var attached = new HashSet<AttachedVolume>();
        for (Volume volume : named) {
            PodClaims.claim(pod, volume)
                    .flatMap(claims::find)
                    .flatMap(this::volumeOf)
                    .or(() -> AttachedVolume.of(volume))
                    .ifPresent(attached::add);
        }
        return attached;
    }

    private Optional<AttachedVolume> volumeOf(PersistentVolumeClaim claim) {
        Optional<PersistentVolume> bound = findVolume(VolumeStates.volumeOf(claim));
        return bound.isPresent()
                ? AttachedVolume.of(bound.get())
                : classes.find(ObjectKey.clusterScoped(VolumeStates.className(claim)))
                        .flatMap(one -> AttachedVolume.planned(ObjectKey.of(claim), one));
    }

    private Optional<PersistentVolume> findVolume(String name) {
        return volumes.find(ObjectKey.clusterScoped(name));
    }
}

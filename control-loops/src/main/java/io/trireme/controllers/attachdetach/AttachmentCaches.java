package io.trireme.controllers.attachdetach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverSpec;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.pod.PodStates;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ObjectKey;
import io.trireme.client.informer.Informer;
import io.trireme.client.informer.RequiredInformers;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.controllers.workload.PodClaims;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The controller's caches, read by CSI volume. */
record AttachmentCaches(
        Informer<Pod> pods,
        Informer<Node> nodes,
        Informer<PersistentVolumeClaim> claims,
        Informer<PersistentVolume> volumes,
        Informer<VolumeAttachment> attachments,
        Informer<CSIDriver> drivers) {
    /** Index of PersistentVolumes and of Nodes, by the unique names of their CSI volumes. */
    private static final String CSI_VOLUME = "csi-volume";

    /** Index of VolumeAttachments by the name of their PersistentVolume. */
    private static final String SOURCE = "source";

    static AttachmentCaches of(ClusterCaches shared, RequiredInformers informers) {
        var caches =
                new AttachmentCaches(
                        shared.pods(),
                        shared.nodes(),
                        informers.informer(PersistentVolumeClaim.class),
                        informers.informer(PersistentVolume.class),
                        informers.informer(VolumeAttachment.class),
                        informers.informer(CSIDriver.class));
        caches.volumes.addIndex(
                CSI_VOLUME,
                volume -> findId(volume).map(CsiVolumeId::uniqueName).stream().toList());
        caches.nodes.addIndex(
                CSI_VOLUME,
                node ->
                        AttachmentState.attachedTo(node).stream()
                                .map(AttachedVolume::getName)
                                .toList());
        caches.attachments.addIndex(SOURCE, attachment -> findSource(attachment).stream().toList());
        return caches;
    }

    private static Optional<CsiVolumeId> findId(PersistentVolume volume) {
        return Optional.ofNullable(volume.getSpec().getCsi())
                .map(csi -> new CsiVolumeId(csi.getDriver(), csi.getVolumeHandle()));
    }

    private static Optional<String> findSource(VolumeAttachment attachment) {
        return Optional.ofNullable(attachment.getSpec().getSource().getPersistentVolumeName());
    }

    /** Reports each volume that a change may concern. */
    void watch(Consumer<CsiVolumeId> changed) {
        Consumer<String> byVolumeName =
                name ->
                        volumes.find(ObjectKey.clusterScoped(name))
                                .flatMap(AttachmentCaches::findId)
                                .ifPresent(changed);
        Consumer<Pod> byPod =
                pod ->
                        PodClaims.of(pod)
                                .forEach(key ->
                                        claims.find(key)
                                                .map(VolumeStates::volumeOf)
                                                .ifPresent(byVolumeName));
        Consumer<Node> byListing =
                node ->
                        AttachmentState.attachedTo(node)
                                .forEach(listed ->
                                        CsiVolumeId.parse(listed.getName()).ifPresent(changed));
        Consumer<Node> byNode =
                node -> {
                    byListing.accept(node);
                    pods.byIndex(ClusterCaches.NODE, node.getMetadata().getName()).forEach(byPod);
                };
        pods.addHandler(Handlers.each(byPod));
        claims.addHandler(
                Handlers.each(claim -> byVolumeName.accept(VolumeStates.volumeOf(claim))));
        volumes.addHandler(Handlers.each(volume -> findId(volume).ifPresent(changed)));
        attachments.addHandler(
                Handlers.each(attachment -> findSource(attachment).ifPresent(byVolumeName)));
        drivers.addHandler(
                Handlers.each(driver ->
                        volumes.list().stream()
                                .flatMap(volume -> findId(volume).stream())
                                .filter(id -> id.driver().equals(driver.getMetadata().getName()))
                                .forEach(changed)));
        nodes.addHandler(
                Handlers.of(
                        byNode,
                        (before, after) -> {
                            byListing.accept(before);
                            (AttachmentState.isManaged(before) ? byListing : byNode).accept(after);
                            if (before.getStatus() != null) {
                                before.getStatus()
                                        .getVolumesInUse()
                                        .forEach(
                                                name -> CsiVolumeId.parse(name).ifPresent(changed));
                            }
                        },
                        byNode));
    }

    /** Several PersistentVolumes can have the same handle. */
    List<PersistentVolume> volumesOf(CsiVolumeId id) {
        return volumes.byIndex(CSI_VOLUME, id.uniqueName());
    }

    /** Returns the volume's state on each node that has it or needs it, ordered by node. */
    List<AttachmentState> states(CsiVolumeId id) {
        var users = new TreeMap<String, List<Pod>>();
        for (PersistentVolume volume : volumesOf(id)) {
            for (Pod pod : isAttachRequired(id) ? users(volume) : List.<Pod>of()) {
                users.computeIfAbsent(PodStates.node(pod), _ -> new ArrayList<>()).add(pod);
            }
        }
        var names = new TreeSet<>(users.keySet());
        nodes.byIndex(CSI_VOLUME, id.uniqueName())
                .forEach(node -> names.add(node.getMetadata().getName()));
        for (PersistentVolume volume : volumesOf(id)) {
            attachments
                    .byIndex(SOURCE, volume.getMetadata().getName())
                    .forEach(one -> names.add(one.getSpec().getNodeName()));
        }
        return names.stream()
                .map(name ->
                        new AttachmentState(
                                id,
                                name,
                                nodes.find(ObjectKey.clusterScoped(name)),
                                users.getOrDefault(name, List.of()),
                                attachments.find(ObjectKey.clusterScoped(id.attachmentName(name)))))
                .toList();
    }

    private boolean isAttachRequired(CsiVolumeId id) {
        return drivers.find(ObjectKey.clusterScoped(id.driver()))
                .map(CSIDriver::getSpec)
                .map(CSIDriverSpec::getAttachRequired)
                .orElse(true);
    }

    private List<Pod> users(PersistentVolume volume) {
        return VolumeStates.claimOf(volume)
                .flatMap(reference -> claims.find(VolumeStates.key(reference)))
                .filter(claim -> VolumeStates.isFor(volume, claim))
                .filter(claim ->
                        VolumeStates.volumeOf(claim).equals(volume.getMetadata().getName()))
                .map(claim -> pods.byIndex(ClusterCaches.CLAIM, ObjectKey.of(claim).toString()))
                .orElse(List.of())
                .stream()
                .filter(pod -> !PodStates.node(pod).isEmpty() && !PodStates.finished(pod))
                .toList();
    }
}

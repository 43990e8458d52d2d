package io.trireme.protection.volume;

import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClient;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ListOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.json.ObjectCodec;
import io.trireme.config.admin.RejectedException;
import io.trireme.protection.volume.VolumeState.Stored;
import io.trireme.protection.volume.VolumeTask.Part;
import io.trireme.store.StoreException;

import tools.jackson.databind.node.JsonNodeFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The changes that tasks make to PersistentVolumes, claims and pods. Each can be repeated. */
record VolumeObjects(ApiClient client, VolumeState state) {
    /**
     * Sets the nodes that a task's volume may be on, and whether it is blocked. Returns false if
     * the volume is gone.
     */
    boolean place(Stored<VolumeTask> read, List<String> nodes, boolean blocked)
            throws InterruptedException {
        var volumes = client.resource(PersistentVolume.class);
        Optional<PersistentVolume> found = volumes.find("", read.value().part().volume());
        if (found.isEmpty()) {
            return false;
        }
        PersistentVolume changed = ObjectCodec.copy(found.get());
        place(changed, nodes, Optional.of(read.value().id()).filter(_ -> blocked));
        if (!changed.equals(found.get())) {
            // After the read, so that a former leader's late write meets a changed volume.
            requireCurrent(read);
            var _ = volumes.update(changed);
        }
        return true;
    }

    private static void place(PersistentVolume volume, List<String> nodes, Optional<String> task) {
        var annotations = volume.getMetadata().getAnnotations();
        annotations.remove(LocalVolumeProtocol.FILLING);
        annotations.remove(LocalVolumeProtocol.LOST);
        task.ifPresent(id -> annotations.put(LocalVolumeProtocol.FILLING, id));
        var term =
                new NodeSelectorTerm(
                        List.of(
                                new NodeSelectorRequirement(
                                        LocalVolumeProtocol.HOSTNAME, "In", nodes)),
                        List.of());
        volume.getSpec().setNodeAffinity(new VolumeNodeAffinity(new NodeSelector(List.of(term))));
    }

    private void requireCurrent(Stored<VolumeTask> read) {
        if (!state.findTask(read.value().id()).equals(Optional.of(read))) {
            throw new StoreException.Unavailable("the volume's task has changed");
        }
    }

    void markLost(String volume, boolean lost) throws InterruptedException {
        var patch = JsonNodeFactory.instance.objectNode();
        patch.withObject("/metadata/annotations")
                .put(LocalVolumeProtocol.LOST, lost ? "true" : null);
        var _ =
                client.resource(PersistentVolume.class)
                        .patch(ObjectKey.clusterScoped(volume), PatchType.MERGE, patch);
    }

    /** As a quorum has them. */
    List<ClaimUser> users(Part part) throws InterruptedException {
        return client.resource(Pod.class)
                .extract(
                        part.namespace(),
                        ListOptions.ALL,
                        pod ->
                                ClaimUser.find(ObjectCodec.toTree(pod))
                                        .filter(user -> user.claims().contains(part.claim())));
    }

    /** Deletes those of a claim's pods that pass a test, and returns them. */
    List<ClaimUser> deletePods(Stored<VolumeTask> read, Predicate<ClaimUser> which)
            throws InterruptedException {
        VolumeTask task = read.value();
        List<ClaimUser> pods = users(task.part()).stream().filter(which).toList();
        for (ClaimUser pod : pods) {
            requireCurrent(read);
            var options = DeleteOptions.onlyUid(pod.uid());
            boolean lost =
                    task.kind() == VolumeTask.Kind.REPLACE
                            && pod.node().equals(task.node())
                            && !task.target().equals(task.node());
            client.resource(Pod.class)
                    .delete(
                            task.part().namespace(),
                            pod.name(),
                            lost ? options.withGracePeriodSeconds(0) : options);
        }
        return pods;
    }

    /**
     * Creates the claim of a clone, and its volume, which is blocked from the start.
     *
     * @throws RejectedException if there is such a claim, or it is invalid or over a quota
     */
    void createClone(VolumeTask task, boolean dryRun) throws InterruptedException {
        Part part = task.part();
        var volumes = client.resource(PersistentVolume.class);
        var claims = client.resource(PersistentVolumeClaim.class);
        PersistentVolume volume =
                volumes.find("", part.copy().orElseThrow().repository().volume())
                        .orElseThrow(
                                () -> new RejectedException("the original volume was deleted"));
        PersistentVolumeSpec spec = volume.getSpec();
        PersistentVolumeClaim claim =
                new PersistentVolumeClaimBuilder()
                        .withNewMetadata()
                        .withNamespace(part.namespace())
                        .withName(part.claim())
                        .endMetadata()
                        .withNewSpec()
                        .withVolumeName(part.volume())
                        .withStorageClassName(spec.getStorageClassName())
                        .withAccessModes(spec.getAccessModes())
                        .withNewResources()
                        .withRequests(spec.getCapacity())
                        .endResources()
                        .endSpec()
                        .build();
        try {
            Optional<PersistentVolumeClaim> made = findClone(part);
            claim =
                    made.isPresent()
                            ? made.get()
                            : dryRun ? claims.tryCreate(claim) : claims.create(claim);
        } catch (ApiClientException e) {
            throw new RejectedException("cannot create the claim: " + e.status().message(), e);
        }
        if (dryRun || volumes.find("", part.volume()).isPresent()) {
            return;
        }
        volume.setMetadata(
                new ObjectMetaBuilder()
                        .withName(part.volume())
                        .addToAnnotations(
                                LocalVolumeProtocol.PROVISIONED_BY, LocalVolumeProtocol.PROVISIONER)
                        .withFinalizers(LocalVolumeProtocol.FINALIZER)
                        .build());
        volume.setStatus(null);
        spec.getLocal()
                .setPath(
                        Path.of(spec.getLocal().getPath())
                                .resolveSibling(part.volume())
                                .toString());
        spec.getClaimRef().setName(part.claim());
        spec.getClaimRef().setUid(claim.getMetadata().getUid());
        spec.getClaimRef().setResourceVersion(null);
        place(volume, List.of(task.target()), Optional.of(task.id()));
        var _ = volumes.create(volume);
    }

    private Optional<PersistentVolumeClaim> findClone(Part part) throws InterruptedException {
        return client.resource(PersistentVolumeClaim.class)
                .find(part.namespace(), part.claim())
                .filter(found -> part.volume().equals(found.getSpec().getVolumeName()));
    }

    /** Deletes what {@link #createClone} has made. */
    void deleteClone(Part part) throws InterruptedException {
        Optional<PersistentVolumeClaim> claim = findClone(part);
        if (claim.isPresent()) {
            var _ = client.resource(PersistentVolumeClaim.class).delete(claim.get());
        }
        Optional<PersistentVolume> volume =
                client.resource(PersistentVolume.class).find("", part.volume());
        if (volume.isPresent()) {
            var _ = client.resource(PersistentVolume.class).delete(volume.get());
        }
    }
}

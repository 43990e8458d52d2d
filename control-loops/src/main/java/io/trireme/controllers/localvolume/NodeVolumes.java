package io.trireme.controllers.localvolume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClientException;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.client.json.ObjectCodec;
import io.trireme.controllers.localvolume.LocalVolumePlan.Step;
import io.trireme.controllers.loop.LeaderTerm;
import io.trireme.controllers.workload.Finalizers;

import tools.jackson.databind.node.JsonNodeFactory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Carries out the steps of one node's volumes, and writes the node's requests. */
record NodeVolumes(LeaderTerm term) {
    /** A volume whose write is rejected does not hold up the others. */
    void sync(Optional<Node> node, List<PersistentVolume> volumes) throws InterruptedException {
        var creations = new LinkedHashMap<String, String>();
        var removals = new LinkedHashMap<String, String>();
        Optional<ApiClientException> failure = Optional.empty();
        for (PersistentVolume volume : volumes) {
            Step step = LocalVolumePlan.next(volume, node);
            if (step instanceof Step.Request(var request, var _)) {
                (request.equals(LocalVolumeProtocol.REMOVE) ? removals : creations)
                        .put(volume.getMetadata().getName(), request);
            }
            try {
                execute(volume, step);
            } catch (ApiClientException e) {
                failure = Optional.of(e);
            }
        }
        // Not all requests may fit, and pods wait for the creations.
        creations.putAll(removals);
        if (node.isPresent()) {
            writeRequests(node.get(), LocalVolumeProtocol.format(creations));
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private void execute(PersistentVolume volume, Step step) throws InterruptedException {
        var client = term.client().resource(PersistentVolume.class);
        switch (step) {
            case Step.None() -> {}
            case Step.Request(var request, var error) -> {
                String reason =
                        request.equals(LocalVolumeProtocol.REMOVE)
                                ? "VolumeFailedDelete"
                                : "ProvisioningFailed";
                error.ifPresent(message -> term.events().warning(volume, reason, message));
            }
            case Step.Stuck(var problem) ->
                    term.events().warning(volume, "VolumeFailedDelete", problem);
            case Step.Delete() -> client.delete(volume, DeleteOptions.onlyVersion(volume));
            case Step.ConfirmCreation() -> {
                PersistentVolume created = ObjectCodec.copy(volume);
                created.getMetadata().getAnnotations().remove(LocalVolumeProtocol.CREATING);
                created.getMetadata().getAnnotations().remove(LocalVolumeProtocol.RESTORING);
                var _ = client.update(created);
            }
            case Step.RemoveFinalizer() -> {
                PersistentVolume released = ObjectCodec.copy(volume);
                released.getMetadata()
                        .setFinalizers(Finalizers.without(volume, LocalVolumePlan.FINALIZER));
                var _ = client.update(released);
            }
        }
    }

    private void writeRequests(Node node, String requests) throws InterruptedException {
        if (!node.getMetadata()
                .getAnnotations()
                .getOrDefault(LocalVolumeProtocol.REQUESTS, "")
                .equals(requests)) {
            var patch = JsonNodeFactory.instance.objectNode();
            patch.withObject("/metadata/annotations")
                    .put(LocalVolumeProtocol.REQUESTS, requests.isEmpty() ? null : requests);
            var _ =
                    term.client()
                            .resource(Node.class)
                            .patch(ObjectKey.of(node), PatchType.MERGE, patch);
        }
    }
}

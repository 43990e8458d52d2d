package io.trireme.scheduler.plugins.volumebinding;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.trireme.controllers.volume.ReservationPlan;

import java.util.ArrayList;
import java.util.List;

/**
 * The writes that give a pod's unbound claims their volumes on one node.
 *
 * @param volumes existing volumes, each with a reference to its claim
 * @param claims to be provisioned, each with the selected node
 */
record Bindings(Node node, List<PersistentVolume> volumes, List<PersistentVolumeClaim> claims) {
    static Bindings of(Node node, List<PodVolumes.Choice> choices) {
        var volumes = new ArrayList<PersistentVolume>();
        var claims = new ArrayList<PersistentVolumeClaim>();
        for (var choice : choices) {
            if (choice.volume().isPresent()) {
                PersistentVolume volume = choice.volume().get();
                volumes.add(ReservationPlan.reserved(volume, choice.claim()).orElse(volume));
            } else {
                claims.add(ReservationPlan.placed(choice.claim(), node.getMetadata().getName()));
            }
        }
        return new Bindings(node, volumes, claims);
    }
}

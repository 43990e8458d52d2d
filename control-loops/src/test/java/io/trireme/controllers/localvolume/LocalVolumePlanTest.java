package io.trireme.controllers.localvolume;

import static io.trireme.controllers.volume.TestVolumes.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeStatusBuilder;
import io.fabric8.kubernetes.api.model.TypedLocalObjectReference;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.controllers.volume.VolumeStates;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

final class LocalVolumePlanTest {
    private static PersistentVolumeClaim placedClaim() {
        var claim = claim("c", "1Gi");
        claim.getMetadata().setUid("1");
        claim.getMetadata().getAnnotations().put(VolumeStates.SELECTED_NODE, "n");
        return claim;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Bound    | Delete | creating            |         | Request[request=Create, error=Optional.empty]
                    Bound    | Delete | creating            | full    | Request[request=Create, error=Optional[full]]
                    Bound    | Delete | creating            | Created | ConfirmCreation
                    Bound    | Delete | restoring           | Removed | Request[request=Restore, error=Optional.empty]
                    Bound    | Delete | restoring           | gone    | Request[request=Restore, error=Optional[gone]]
                    Bound    | Delete | restoring           | Restored | ConfirmCreation
                    Released | Delete | deleted restoring   | Restored | Request[request=Remove, error=Optional.empty]
                    Bound    | Delete | live                |         | None
                    Bound    | Delete | deleted             |         | None
                    Pending  | Delete | deleted             |         | None
                    Released | Delete | live                |         | Delete
                    Released | Retain | live                |         | None
                    Released | Retain | deleted             |         | RemoveFinalizer
                    Released | Retain | deleted no-node     |         | RemoveFinalizer
                    Released | Delete | deleted             |         | Request[request=Remove, error=Optional.empty]
                    Released | Delete | deleted creating    | Created | Request[request=Remove, error=Optional.empty]
                    Released | Delete | deleted             | Removed | RemoveFinalizer
                    Released | Delete | deleted no-node     |         | Stuck
                    Released | Delete | deleted other-path  | Removed | Stuck
                    Released | Delete | deleted unprotected |         | None
                    """)
    void nextStep(String phase, String policy, String situation, String result, String step) {
        var facts = Set.of(situation.split(" ", -1));
        String path = facts.contains("other-path") ? "/volumes/../etc/pvc-1" : "/volumes/pvc-1";
        var volume =
                ProvisioningPlan.volume(
                        placedClaim(), ProvisioningPlan.storageClass(true), "n", path);
        volume.setStatus(new PersistentVolumeStatusBuilder().withPhase(phase).build());
        volume.getSpec().setPersistentVolumeReclaimPolicy(policy);
        volume.getMetadata()
                .setDeletionTimestamp(facts.contains("deleted") ? "2030-01-01T00:00:00Z" : null);
        if (!facts.contains("creating")) {
            volume.getMetadata().getAnnotations().remove(LocalVolumeProtocol.CREATING);
        }
        if (facts.contains("restoring")) {
            volume.getMetadata().getAnnotations().put(LocalVolumeProtocol.RESTORING, "true");
        }
        if (facts.contains("unprotected")) {
            volume.getMetadata().setFinalizers(List.of("other"));
        }
        Node node =
                new NodeBuilder()
                        .withNewMetadata()
                        .addToAnnotations(LocalVolumeProtocol.DIRECTORY, "/volumes")
                        .addToAnnotations(
                                LocalVolumeProtocol.RESULTS,
                                result == null ? "" : "pvc-1=" + result)
                        .endMetadata()
                        .build();

        String next =
                LocalVolumePlan.next(
                                volume, Optional.of(node).filter(_ -> !facts.contains("no-node")))
                        .toString();
        assertTrue(next.startsWith(step), next);
    }

    @Test
    void claimThatADirectoryCannotServeIsRejected() {
        Map<String, Consumer<PersistentVolumeClaim>> changes =
                Map.of(
                        "WaitForFirstConsumer",
                                claim -> claim.getMetadata().getAnnotations().clear(),
                        "Block", claim -> claim.getSpec().setVolumeMode("Block"),
                        "access modes",
                                claim -> claim.getSpec().setAccessModes(List.of("ReadWriteMany")),
                        "selector", claim -> claim.getSpec().setSelector(new LabelSelector()),
                        "data source",
                                claim ->
                                        claim.getSpec()
                                                .setDataSource(new TypedLocalObjectReference()));
        var storageClass = ProvisioningPlan.storageClass(true);

        assertEquals(Optional.empty(), ProvisioningPlan.findObstacle(placedClaim(), storageClass));
        changes.forEach((cause, change) -> {
            var claim = placedClaim();
            change.accept(claim);
            assertTrue(
                    ProvisioningPlan.findObstacle(claim, storageClass)
                            .orElseThrow()
                            .contains(cause),
                    cause);
        });
    }
}

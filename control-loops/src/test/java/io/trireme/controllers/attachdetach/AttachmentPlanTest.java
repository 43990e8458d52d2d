package io.trireme.controllers.attachdetach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.controllers.volume.FencedVolumes;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

final class AttachmentPlanTest {
    private static final CsiVolumeId VOLUME = new CsiVolumeId("d.io", "h");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    wanted                                   | ATTACH
                    wanted unmanaged                         | NONE
                    wanted elsewhere                         | WAIT_FOR_OTHER_NODE
                    wanted attaching                         | WAIT_FOR_ATTACHER
                    wanted attached                          | LIST_AS_ATTACHED
                    wanted attached listed                   | NONE
                    wanted attached listed out-of-service    | NONE
                    wanted detaching                         | NONE
                    wanted listed                            | UNLIST
                    attached listed                          | UNLIST
                    attached                                 | DETACH
                    attaching                                | DETACH
                    detaching                                | NONE
                    attached listed in-use                   | WAIT_FOR_UNMOUNT
                    attached in-use                          | WAIT_FOR_UNMOUNT
                    attached listed in-use overdue           | WAIT_FOR_UNMOUNT
                    attached listed in-use not-ready         | WAIT_FOR_UNMOUNT
                    attached listed in-use not-ready overdue | UNLIST
                    attached in-use not-ready overdue        | DETACH
                    attached listed in-use out-of-service    | UNLIST
                    attached no-node                         | WAIT_FOR_UNMOUNT
                    attached no-node overdue                 | DETACH
                    attached no-node overdue marked          | WAIT_FOR_UNMOUNT
                    attached in-use not-ready overdue marked | WAIT_FOR_UNMOUNT
                    attached in-use out-of-service marked    | DETACH
                    attached marked                          | DETACH
                    attached in-use out-of-service by-fence  | WAIT_FOR_UNMOUNT
                    """)
    void nextStep(String situation, AttachmentPlan.Step step) {
        var facts = Set.of(situation.split(" ", -1));
        var state =
                new AttachmentState(
                        VOLUME,
                        "n",
                        facts.contains("no-node") ? Optional.empty() : Optional.of(node(facts)),
                        facts.contains("wanted") ? List.of(new Pod()) : List.of(),
                        attachment(facts));
        Duration unwantedFor = Duration.ofSeconds(facts.contains("overdue") ? 360 : 359);

        assertEquals(step, AttachmentPlan.next(state, facts.contains("elsewhere"), unwantedFor));
    }

    private static Node node(Set<String> facts) {
        return new NodeBuilder()
                .withNewMetadata()
                .addToAnnotations(
                        facts.contains("unmanaged") ? "other" : CsiVolumeId.CONTROLLER_MANAGED,
                        "true")
                .endMetadata()
                .withNewSpec()
                .addNewTaint(
                        "NoExecute",
                        facts.contains("out-of-service")
                                ? "node.kubernetes.io/out-of-service"
                                : "other",
                        null,
                        facts.contains("by-fence") ? "trireme-fenced" : null)
                .endSpec()
                .withNewStatus()
                .addNewVolumesAttached("", facts.contains("listed") ? VOLUME.uniqueName() : "other")
                .withVolumesInUse(facts.contains("in-use") ? VOLUME.uniqueName() : "other")
                .addNewCondition()
                .withType("Ready")
                .withStatus(facts.contains("not-ready") ? "Unknown" : "True")
                .endCondition()
                .endStatus()
                .build();
    }

    private static Optional<VolumeAttachment> attachment(Set<String> facts) {
        if (Collections.disjoint(facts, Set.of("attaching", "attached", "detaching"))) {
            return Optional.empty();
        }
        return Optional.of(
                new VolumeAttachmentBuilder()
                        .withNewMetadata()
                        .addToAnnotations(
                                facts.contains("marked") ? FencedVolumes.NEEDS_PROOF : "other",
                                "true")
                        .withDeletionTimestamp(
                                facts.contains("detaching") ? "2030-01-01T00:00:00Z" : null)
                        .endMetadata()
                        .withNewStatus()
                        .withAttached(!facts.contains("attaching"))
                        .endStatus()
                        .build());
    }
}

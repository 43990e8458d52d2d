package io.trireme.node.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.json.ObjectCodec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

final class ResumablePodsTest {
    private static final String ON_N1 =
            "nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n1]}]}]}}";

    static <T> T yaml(Class<T> type, String text) {
        return ObjectCodec.fromTree(YamlTrees.parse(text.getBytes(UTF_8)).value(), type);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | name: a                                       | Always    | phase: Running
                    false | name: a                                       | Never     | phase: Running
                    false | name: a                                       | OnFailure | phase: Running
                    false | name: a                                       | Always    | phase: Pending
                    false | name: a                                       | Always    | phase: Failed
                    false | name: a                                       | Always    | phase: Running, reason: Evicted
                    false | name: a                                       | Always    | phase: Running, conditions: [{type: DisruptionTarget, status: "True"}]
                    false | deletionTimestamp: "2026-01-01T00:00:00Z"     | Always    | phase: Running
                    false | annotations: {trireme.io/failover: fenced}    | Always    | phase: Running
                    false | annotations: {kubernetes.io/config.mirror: a} | Always    | phase: Running
                    true  | ownerReferences: [{kind: ReplicaSet}]         | Always    | phase: Running
                    false | ownerReferences: [{kind: StatefulSet}]        | Always    | phase: Running
                    false | ownerReferences: [{kind: StatefulSet}], annotations: {trireme.io/offline-start: "false"} | Always | phase: Running
                    true  | ownerReferences: [{kind: StatefulSet}], annotations: {trireme.io/offline-start: "true"}  | Always | phase: Running
                    false | annotations: {trireme.io/failover: fenced, trireme.io/offline-start: "true"}             | Always | phase: Running
                    """)
    void onlyARunningPodThatAlwaysRestartsIsACandidate(
            boolean candidate, String metadata, String policy, String status) {

        assertEquals(
                candidate,
                ResumablePods.isCandidate(
                        yaml(
                                Pod.class,
                                "{metadata: {%s}, spec: {restartPolicy: %s}, status: {%s}}"
                                        .formatted(metadata, policy, status))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | volumes: []                     |
                    true  | volumes: []                     | local: {path: /d}, ON_N1
                    true  | volumes: []                     | hostPath: {path: /d}
                    false | volumes: []                     | local: {path: /d}
                    false | volumes: []                     | csi: {driver: d}, ON_N1
                    false | volumes: []                     | nfs: {path: /d}
                    false | volumes: [{nfs: {path: /d}}]    |
                    false | resourceClaims: [{name: gpu}]   |
                    """)
    void podWaitsIfAnotherNodeCouldHaveItsVolumeOrItsDevice(
            boolean starts, String spec, String volume) {
        List<PersistentVolume> volumes =
                Stream.ofNullable(volume)
                        .map(source -> "{spec: {" + source.replace("ON_N1", ON_N1) + "}}")
                        .map(source -> yaml(PersistentVolume.class, source))
                        .toList();

        assertEquals(
                starts,
                ResumablePods.findObstacle(yaml(Pod.class, "{spec: {%s}}".formatted(spec)), volumes)
                        .isEmpty());
    }

    @Test
    void savedPodNeedsNoRegistryAndIsNotReady() {
        Pod saved =
                ResumablePods.asSaved(
                        yaml(
                                Pod.class,
                                """
                                metadata: {namespace: shop, name: a}
                                spec:
                                  imagePullSecrets: [{name: registry}]
                                  containers: [{name: c, imagePullPolicy: Always}]
                                status:
                                  conditions: [{type: Ready, status: "True"}]
                                  containerStatuses: [{name: c, ready: true, restartCount: 3}]
                                """));

        assertEquals(
                "IfNotPresent", saved.getSpec().getContainers().getFirst().getImagePullPolicy());
        assertEquals(List.of(), ResumablePods.references(saved));
        assertEquals(List.of(), saved.getStatus().getConditions());
        assertFalse(saved.getStatus().getContainerStatuses().getFirst().getReady());
        assertEquals(3, saved.getStatus().getContainerStatuses().getFirst().getRestartCount());
    }
}

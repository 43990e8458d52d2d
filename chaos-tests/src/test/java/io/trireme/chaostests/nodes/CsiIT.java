package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.Map;

/** A CSI volume from its attachment to its detachment. The test acts as attacher and resizer. */
@Tag("chaos")
@ExtendWith(SharedNodes.class)
@Tag("root")
final class CsiIT {
    private static final String NODE = "node-2";
    private static final String OBJECTS =
            """
            apiVersion: v1
            kind: Secret
            metadata: {name: login}
            stringData: {user: me}
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: NAME}
            spec:
              accessModes: [ReadWriteOnce]
              capacity: {storage: 1Gi}
              csi: {driver: NAME, volumeHandle: h, nodePublishSecretRef: {namespace: NAME, name: login}}
            ---
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}, storageClassName: '', volumeName: NAME}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: user}
            spec:
              nodeName: NODE
              terminationGracePeriodSeconds: 1
              containers:
              - name: main
                image: localhost/trireme/busybox:1
                command: [sh, -c, 'echo written >>/data/file; exec sleep 3600']
                volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
            """;

    @Test
    void volumeIsAttachedMountedExpandedAndReleasedAfterAnAgentRestart(
            RealNodes nodes, TestNamespace namespace) throws Exception {
        var attachments = nodes.client().storage().v1().volumeAttachments();
        var claim = namespace.client().persistentVolumeClaims().withName("data");
        try (var driver = new PodCsiDriver(nodes, namespace, NODE)) {
            namespace.create(OBJECTS.replace("NAME", namespace.name()).replace("NODE", NODE));
            VolumeAttachment attachment =
                    await().until(() -> attachments.list().getItems(), all -> !all.isEmpty())
                            .getFirst();
            await().until(() -> "Bound".equals(claim.require().getStatus().getPhase()));
            namespace.kubectl(
                    "patch",
                    "pv",
                    namespace.name(),
                    "--patch={\"spec\":{\"capacity\":{\"storage\":\"2Gi\"}}}");
            patchStatus(
                    namespace,
                    "pvc/data",
                    "{\"allocatedResourceStatuses\":{\"storage\":\"NodeResizePending\"}}");
            patchStatus(
                    namespace,
                    "volumeattachment/" + attachment.getMetadata().getName(),
                    "{\"attached\":true}");

            namespace.awaitReady("user");
            await().until(() -> namespace.lines(NODE, "file").equals(List.of("written")));
            assertEquals(Map.of("user", "me"), driver.published.getFirst().getSecretsMap());
            await().until(() ->
                    claim.require()
                            .getStatus()
                            .getCapacity()
                            .equals(Map.of("storage", new Quantity("2Gi"))));
            assertEquals(
                    namespace.name(),
                    namespace.kubectl(
                            "get", "csinode", NODE, "--output=jsonpath={.spec.drivers[*].name}"));

            nodes.cluster().kill(NODE + "-agent");
            namespace.client().pods().withName("user").withGracePeriod(0).delete();
            nodes.cluster().restart();
            await().until(() -> attachments.list().getItems().isEmpty());
            assertFalse(
                    nodes.on(NODE)
                            .output("sh", "-c", RealNodes.OWN_MOUNTS)
                            .contains("kubernetes.io~csi"));
            assertEquals(List.of("written"), namespace.lines(NODE, "file"));
        } finally {
            nodes.client().persistentVolumes().withName(namespace.name()).delete();
        }
    }

    private static void patchStatus(TestNamespace namespace, String object, String status)
            throws Exception {
        namespace.kubectl(
                "patch",
                object,
                "--subresource=status",
                "--type=merge",
                "--patch={\"status\":" + status + "}");
    }
}

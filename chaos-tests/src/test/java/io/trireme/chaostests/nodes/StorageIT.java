package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.PersistentVolume;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** The default StorageClass with real containers. */
@ExtendWith(SharedNodes.class)
@Tag("root")
final class StorageIT {
    private static final String POD = "db-0";

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private String node;
    private String volume;

    StorageIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    /** Each start of the container adds a line to the volume. */
    @BeforeEach
    void createStatefulSet() throws Exception {
        namespace.create(
                """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: db}
                spec:
                  selector: {matchLabels: {app: db}}
                  template:
                    metadata: {labels: {app: db}}
                    spec:
                      terminationGracePeriodSeconds: 1
                      securityContext: {runAsUser: 1000, fsGroup: 2000}
                      containers:
                      - name: main
                        image: localhost/trireme/busybox:1
                        command: [sh, -c, 'trap exit TERM; echo started >>/data/starts; sleep 3600 & wait']
                        volumeMounts: [{name: data, mountPath: /data}]
                  volumeClaimTemplates:
                  - metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """);
        node = namespace.awaitReady(POD).getSpec().getNodeName();
        volume =
                namespace
                        .client()
                        .persistentVolumeClaims()
                        .withName("data-db-0")
                        .require()
                        .getSpec()
                        .getVolumeName();
        awaitStarts(1);
    }

    private Path directory() throws IOException {
        return nodes.file(node, "/var/lib/trireme-volumes/" + volume);
    }

    private void awaitStarts(int count) {
        await().ignoreExceptionsInstanceOf(NoSuchFileException.class)
                .untilAsserted(() ->
                        assertEquals(
                                "started\n".repeat(count),
                                Files.readString(directory().resolve("starts"))));
    }

    private PersistentVolume findVolume() {
        return nodes.client().persistentVolumes().withName(volume).get();
    }

    private void deleteStatefulSet() {
        namespace.client().apps().statefulSets().withName("db").delete();
        await().until(() -> namespace.client().pods().withName(POD).get() == null);
    }

    @Test
    void dataOutlivesItsPodAndGoesWithItsClaim() throws Exception {
        assertEquals(2000, Files.getAttribute(directory().resolve("starts"), "unix:gid"));
        namespace.client().pods().withName(POD).delete();
        awaitStarts(2);

        deleteStatefulSet();
        assertTrue(Files.exists(directory()));
        namespace.client().persistentVolumeClaims().withName("data-db-0").delete();
        await().until(() -> findVolume() == null);
        assertFalse(Files.exists(directory()));
    }

    @Test
    @Tag("chaos")
    void dataOutlivesRestartsAndIsRemovedWhenItsNodeIsBack() throws Exception {
        nodes.cluster().kill(node + "-agent");
        nodes.cluster().restart();
        await().until(() -> namespace.kubectl().run("exec", POD, "--", "kill", "1").exit() == 0);
        awaitStarts(2);

        nodes.cluster().trireme("down").requireSuccess();
        nodes.cluster().restart();
        awaitStarts(3);

        deleteStatefulSet();
        nodes.cluster().kill(node + "-agent");
        namespace.client().persistentVolumeClaims().withName("data-db-0").delete();
        await().until(() ->
                findVolume()
                                .getMetadata()
                                .getFinalizers()
                                .equals(List.of("storage.trireme.io/local-volume"))
                        && findVolume().getMetadata().getDeletionTimestamp() != null);
        assertTrue(Files.exists(directory()));
        nodes.cluster().restart();
        await().until(() -> findVolume() == null);
        assertFalse(Files.exists(directory()));
    }
}

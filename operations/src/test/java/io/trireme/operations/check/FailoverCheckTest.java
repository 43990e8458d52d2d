package io.trireme.operations.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.trireme.api.codec.YamlTrees;
import io.trireme.client.ApiClient;
import io.trireme.client.json.ObjectCodec;
import io.trireme.client.testing.FakeApiServer;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.InstantSource;
import java.util.Optional;

/** A fenced pod with a CSI volume, whose node declares no guard for it. */
final class FailoverCheckTest {
    private final FakeApiServer server = new FakeApiServer(InstantSource.system());
    private final FailoverCheck check = new FailoverCheck(new ApiClient(server));

    private Pod pod;

    private <T extends HasMetadata> T add(Class<T> type, String yaml) {
        return server.add(
                ObjectCodec.fromTree(YamlTrees.parse(yaml.getBytes(UTF_8)).value(), type));
    }

    @BeforeEach
    void addDatabase() {
        pod =
                add(
                        Pod.class,
                        "{metadata: {namespace: shop, name: db-0, annotations: {trireme.io/failover: fenced}, ownerReferences: [{kind: StatefulSet, name: db, controller: true}]}, spec: {nodeName: a, volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}}");
        add(
                PersistentVolumeClaim.class,
                "{metadata: {namespace: shop, name: data}, spec: {volumeName: disk}}");
        add(
                PersistentVolume.class,
                "{metadata: {name: disk}, spec: {accessModes: [ReadWriteOnce], csi: {driver: rbd, volumeHandle: h}}}");
        add(
                Lease.class,
                "{metadata: {namespace: kube-node-lease, name: a, annotations: {trireme.io/fence-renewal: never, trireme.io/fence-seconds: '17', trireme.io/fence-pods: '%s'}}}"
                        .formatted(pod.getMetadata().getUid()));
    }

    @Test
    void podWithoutAProofHasAnObstacleWithTheRemedy() throws InterruptedException {
        String obstacle = check.findObstacle(pod).orElseThrow();

        assertTrue(obstacle.contains("node-fence=watchdog"), obstacle);
    }

    @Test
    void podOfARevokingDriverHasNoObstacle() throws InterruptedException {
        add(
                CSIDriver.class,
                "{metadata: {name: rbd, annotations: {trireme.io/detach-revokes-access: 'true'}}, spec: {}}");

        assertEquals(Optional.empty(), check.findObstacle(pod));
    }
}

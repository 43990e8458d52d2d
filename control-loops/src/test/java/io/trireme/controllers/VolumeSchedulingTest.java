package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.volume.TestVolumes.claim;
import static io.trireme.controllers.volume.TestVolumes.local;
import static io.trireme.controllers.volume.TestVolumes.reserved;
import static io.trireme.controllers.volume.TestVolumes.storageClass;
import static io.trireme.controllers.volume.TestVolumes.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.trireme.controllers.volume.VolumeStates;
import io.trireme.election.ElectionConfig;
import io.trireme.election.Rivals;
import io.trireme.scheduler.Scheduler;
import io.trireme.scheduler.SchedulerConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The scheduler and the binder bring pods and volumes to the same nodes. */
class VolumeSchedulingTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void claimsThatWaitGetTheirVolumesWhereTheirPodsGo() {
        cluster.server.add(node("n1"));
        cluster.server.add(node("n2"));
        cluster.server.add(
                storageClass("manual", "kubernetes.io/no-provisioner", "WaitForFirstConsumer"));
        cluster.server.add(local(volume("v1", "1Gi"), "n1"));
        cluster.server.add(local(volume("v2", "2Gi"), "n2"));
        cluster.server.add(claim("disk", "2Gi"));
        cluster.server.add(storageClass("made", "example.com/prov", "WaitForFirstConsumer"));
        var made = claim("made", "1Gi");
        made.getSpec().setStorageClassName("made");
        cluster.server.add(made);
        try (var _ = cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
                var _ = openScheduler()) {
            cluster.server.add(podWith("disk"));
            cluster.server.add(podWith("made"));
            eventually(() -> assertTrue(selectedNode("made").isPresent()));
            assertEquals(Optional.empty(), nodeOf("made"), "waits for its volume");
            String uid = claimed("made").getMetadata().getUid();
            String node = selectedNode("made").orElseThrow();
            cluster.server.add(local(reserved(volume("pvc-1", "1Gi"), "made", uid), node));

            eventually(() -> {
                assertEquals(Optional.of("n2"), nodeOf("disk"));
                assertEquals(Optional.of(node), nodeOf("made"));
            });
            assertEquals("v2", claimed("disk").getSpec().getVolumeName());
            assertEquals("pvc-1", claimed("made").getSpec().getVolumeName());
            var other = cluster.find(PersistentVolume.class, "v1").orElseThrow();
            assertEquals("Available", other.getStatus().getPhase());
        }
    }

    private Scheduler openScheduler() {
        var election =
                new ElectionConfig(
                        "kube-system",
                        SchedulerConfig.LEASE,
                        "s1",
                        Duration.ofSeconds(15),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(2),
                        Rivals.UNKNOWN);
        return Scheduler.open(
                SchedulerConfig.of(election),
                cluster.client,
                InstantSource.system(),
                RandomGenerator.getDefault(),
                new MetricRegistry());
    }

    private PersistentVolumeClaim claimed(String name) {
        return cluster.find(PersistentVolumeClaim.class, name).orElseThrow();
    }

    private Optional<String> selectedNode(String claim) {
        return VolumeStates.annotation(claimed(claim), VolumeStates.SELECTED_NODE);
    }

    private Optional<String> nodeOf(String pod) {
        return cluster.find(Pod.class, pod).map(one -> one.getSpec().getNodeName());
    }

    private static Node node(String name) {
        return new NodeBuilder(TestObjects.node(name))
                .editMetadata()
                .addToLabels("kubernetes.io/hostname", name)
                .endMetadata()
                .editStatus()
                .withAllocatable(Map.of("pods", new Quantity("9")))
                .endStatus()
                .build();
    }

    /** A pod with the name of its claim. */
    private static Pod podWith(String claim) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(claim)
                .withNamespace("shop")
                .endMetadata()
                .withNewSpec()
                .addNewVolume()
                .withName("v")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build();
    }
}

package io.trireme.controllers;

import static io.trireme.controllers.Shop.eventually;
import static io.trireme.controllers.TestObjects.namespace;
import static io.trireme.controllers.volume.TestVolumes.claim;
import static io.trireme.controllers.volume.TestVolumes.storageClass;
import static io.trireme.controllers.volume.TestVolumes.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSourceBuilder;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ApiClient;
import io.trireme.client.DeleteOptions;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.controllers.volume.VolumeStates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** The attach/detach controller and the local provisioner. The tests act as nodes and drivers. */
final class StorageControllersTest {
    private static final CsiVolumeId DISK = new CsiVolumeId("d.io", "h");

    private final FakeCluster cluster = new FakeCluster();
    private final ApiClient client = new ApiClient(cluster.server);

    @BeforeEach
    void addNamespace() {
        cluster.server.add(namespace("shop"));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    private ControllerManager open() {
        return cluster.openManager(ControllerManagerConfig.of("a", "PEM"));
    }

    private void addNode(String name, String annotation, String value) {
        cluster.server.add(
                new NodeBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .addToAnnotations(annotation, value)
                        .endMetadata()
                        .withNewSpec()
                        .endSpec()
                        .withNewStatus()
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus("True")
                        .endCondition()
                        .endStatus()
                        .build());
    }

    private Node node(String name) {
        return cluster.find(Node.class, name).orElseThrow();
    }

    private void addPod(String name, String node) {
        cluster.server.add(
                new PodBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .withNamespace("shop")
                        .endMetadata()
                        .withNewSpec()
                        .withNodeName(node)
                        .addNewVolume()
                        .withName("v")
                        .withNewPersistentVolumeClaim("c", false)
                        .endVolume()
                        .endSpec()
                        .build());
    }

    private List<String> attachedNodes() {
        return cluster.server.stored(VolumeAttachment.class).stream()
                .map(one -> one.getSpec().getNodeName())
                .toList();
    }

    private void awaitEvent(String text) {
        eventually(() ->
                assertTrue(
                        cluster.server.stored(Event.class).stream()
                                .anyMatch(event -> event.getMessage().contains(text)),
                        text));
    }

    private <T extends HasMetadata> void patchStatus(
            Class<T> type, String name, Map<String, ?> status) throws InterruptedException {
        client.resource(type)
                .patchStatus(
                        ObjectKey.clusterScoped(name), PatchType.MERGE, Map.of("status", status));
    }

    @Test
    void exclusiveVolumeMovesOnlyWhenItsNodeIsOutOfService() throws InterruptedException {
        addNode("n1", CsiVolumeId.CONTROLLER_MANAGED, "true");
        addNode("n2", CsiVolumeId.CONTROLLER_MANAGED, "true");
        PersistentVolume volume = volume("v", "1Gi");
        volume.getSpec()
                .setCsi(
                        new CSIPersistentVolumeSourceBuilder()
                                .withDriver("d.io")
                                .withVolumeHandle("h")
                                .build());
        cluster.server.add(volume);
        cluster.server.add(claim("c", "1Gi"));
        addPod("first", "n1");
        try (var _ = open()) {
            eventually(() -> assertEquals(List.of("n1"), attachedNodes()));
            patchStatus(
                    VolumeAttachment.class,
                    DISK.attachmentName("n1"),
                    Map.of("attachError", Map.of("message", "no such disk")));
            awaitEvent("AttachVolume.Attach failed for volume \"v\" : no such disk");
            patchStatus(
                    VolumeAttachment.class, DISK.attachmentName("n1"), Map.of("attached", true));
            eventually(() ->
                    assertEquals(
                            List.of(new AttachedVolume("", DISK.uniqueName())),
                            node("n1").getStatus().getVolumesAttached()));
            patchStatus(Node.class, "n1", Map.of("volumesInUse", List.of(DISK.uniqueName())));

            addPod("second", "n2");
            awaitEvent(
                    "Multi-Attach error for volume \"v\" Volume is already used by pod(s) first");
            client.resource(Pod.class)
                    .delete("shop", "first", DeleteOptions.DEFAULT.withGracePeriodSeconds(0));
            awaitEvent("Volume is already exclusively attached to one node");
            assertEquals(List.of("n1"), attachedNodes());

            var taint = Map.of("key", "node.kubernetes.io/out-of-service", "effect", "NoExecute");
            client.resource(Node.class)
                    .patch(
                            ObjectKey.clusterScoped("n1"),
                            PatchType.MERGE,
                            Map.of("spec", Map.of("taints", List.of(taint))));
            eventually(() -> assertEquals(List.of("n2"), attachedNodes()));
            assertEquals(List.of(), node("n1").getStatus().getVolumesAttached());
        }
    }

    private void awaitRequests(String lines) {
        eventually(() ->
                assertEquals(
                        lines,
                        node("n1")
                                .getMetadata()
                                .getAnnotations()
                                .getOrDefault(LocalVolumeProtocol.REQUESTS, "")));
    }

    private void respond(String lines) throws InterruptedException {
        var annotations = Map.of("annotations", Map.of(LocalVolumeProtocol.RESULTS, lines));
        client.resource(Node.class)
                .patch(
                        ObjectKey.clusterScoped("n1"),
                        PatchType.MERGE,
                        Map.of("metadata", annotations));
    }

    private List<String> defaultClasses() {
        return cluster.server.stored(StorageClass.class).stream()
                .filter(VolumeStates::isDefault)
                .map(one -> one.getMetadata().getName())
                .toList();
    }

    @Test
    void localVolumeOutlivesItsClaimUntilTheNodeHasRemovedIt() throws InterruptedException {
        addNode("hollow", "other", "true");
        PersistentVolumeClaim claim = claim("c", "1Gi");
        claim.getSpec().setStorageClassName(null);
        claim.getMetadata().getAnnotations().put(VolumeStates.SELECTED_NODE, "n1");
        String name = "pvc-" + cluster.server.add(claim).getMetadata().getUid();
        try (var _ = open()) {
            awaitEvent("no storage class is set");
            assertEquals(List.of(), cluster.server.stored(StorageClass.class));

            addNode("n1", LocalVolumeProtocol.DIRECTORY, "/volumes");
            awaitRequests(name + "=Create");
            respond(name + "=Created");
            awaitRequests("");
            eventually(() ->
                    assertEquals(
                            "Bound",
                            VolumeStates.phase(
                                    cluster.find(PersistentVolumeClaim.class, "c").orElseThrow())));
            assertEquals(
                    "/volumes/" + name,
                    cluster.find(PersistentVolume.class, name)
                            .orElseThrow()
                            .getSpec()
                            .getLocal()
                            .getPath());

            client.resource(PersistentVolumeClaim.class).delete("shop", "c", DeleteOptions.DEFAULT);
            awaitRequests(name + "=Remove");
            respond(name + "=disk error");
            awaitEvent("disk error");
            assertEquals(1, cluster.server.stored(PersistentVolume.class).size());
            respond(name + "=Removed");
            eventually(
                    () -> assertEquals(List.of(), cluster.server.stored(PersistentVolume.class)));
            awaitRequests("");

            assertEquals(List.of("local"), defaultClasses());
            StorageClass own = storageClass("own", "d.io", "Immediate");
            own.getMetadata().getAnnotations().put(VolumeStates.DEFAULT_CLASS, "true");
            cluster.server.add(own);
            eventually(() -> assertEquals(List.of("own"), defaultClasses()));
        }
    }
}

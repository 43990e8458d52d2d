package io.trireme.node.kubelet.volume;

import static io.trireme.node.kubelet.volume.StorageNode.CONTAINER;
import static io.trireme.node.kubelet.volume.StorageNode.eventually;
import static io.trireme.node.kubelet.volume.StorageNode.mode;
import static io.trireme.node.kubelet.volume.StorageNode.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.grpc.Status;
import io.trireme.api.volume.CsiVolumeId;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.reference.FakeNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** CSI volumes of a {@link TestCsiDriver}. The scenarios act as the controllers. */
final class CsiScenarios implements AutoCloseable {
    private static final ObjectKey NODE = ObjectKey.clusterScoped("n1");

    private final Path root;
    private final StorageNode node;
    private final List<TestCsiDriver> drivers = new ArrayList<>();

    CsiScenarios(Path root) {
        this.root = root;
        this.node = new StorageNode(root);
    }

    /** Starts a driver with these members in the spec of its CSIDriver. */
    private TestCsiDriver start(String name, String spec) throws IOException {
        node.add(CSIDriver.class, "`metadata`:{`name`:`" + name + "`},`spec`:{" + spec + "}");
        return start(new TestCsiDriver(name, root.resolve(name), node.kubelet));
    }

    private TestCsiDriver start(TestCsiDriver driver) throws IOException {
        drivers.add(driver.start(node.context.eventLoops()));
        return driver;
    }

    private void bind(String name, String driver) {
        node.bind(name, "`csi`:{`driver`:`" + driver + "`,`volumeHandle`:`" + name + "`}");
    }

    private List<CSINodeDriver> registered() {
        return node.api.server.stored(CSINode.class).stream()
                .flatMap(one -> one.getSpec().getDrivers().stream())
                .toList();
    }

    public void driverIsRegisteredUntilItsSocketGoes() throws Exception {
        var driver = start("d.io", "");
        eventually(() -> assertEquals(1, driver.notifications.size()));

        assertTrue(driver.notifications.getFirst().getPluginRegistered());
        assertEquals(
                List.of(
                        FakeNode.parse(
                                CSINodeDriver.class,
                                "{`name`:`d.io`,`nodeID`:`id-1`,`topologyKeys`:[`test.io/zone`],`allocatable`:{`count`:5}}")),
                registered());
        assertEquals("a", node.node().getMetadata().getLabels().get("test.io/zone"));
        assertEquals(
                "{\"d.io\":\"id-1\"}",
                node.node().getMetadata().getAnnotations().get("csi.volume.kubernetes.io/nodeid"));

        var colliding = new TestCsiDriver("other.io", root, node.kubelet);
        colliding.topology.put("test.io/zone", "b");
        start(colliding);
        driver.close();
        eventually(() -> assertFalse(colliding.notifications.isEmpty()));
        assertTrue(
                colliding.notifications.getFirst().getError().contains("topology value collision"));
        eventually(() -> assertEquals(List.of(), registered()));
        assertEquals(
                Map.of(CsiVolumeId.CONTROLLER_MANAGED, "true"),
                node.node().getMetadata().getAnnotations());
    }

    public void attachedVolumeIsStagedOnceAndUnstagedByItsLastPodAfterARestart() throws Exception {
        var driver = start("d.io", "`podInfoOnMount`:true");
        var id = new CsiVolumeId("d.io", "h");
        node.api.put(Secret.class, "s", "`data`:{`key`:`eA==`}");
        node.bind(
                "pv",
                """
                `accessModes`:[`ReadWriteOnce`],`mountOptions`:[`noatime`],`csi`:{`driver`:`d.io`,`volumeHandle`:`h`,`fsType`:`ext4`,
                `volumeAttributes`:{`a`:`1`},`nodeStageSecretRef`:{`namespace`:`ns`,`name`:`s`}}\
                """);
        Pod first = pod("a", "pv", CONTAINER + ",`securityContext`:{`fsGroup`:7}");
        assertThrows(VolumeException.Pending.class, () -> node.volumes.setUp(first));
        eventually(() ->
                assertEquals(
                        List.of("kubernetes.io/csi/d.io^h"),
                        node.node().getStatus().getVolumesInUse()));
        assertEquals(List.of(), driver.requests);

        node.add(
                VolumeAttachment.class,
                "`metadata`:{`name`:`"
                        + id.attachmentName("n1")
                        + "`},`status`:{`attached`:true,`attachmentMetadata`:{`lun`:`3`}}");
        node.api
                .client
                .resource(Node.class)
                .patchStatus(
                        NODE,
                        PatchType.MERGE,
                        Map.of(
                                "status",
                                Map.of(
                                        "volumesAttached",
                                        List.of(Map.of("name", id.uniqueName())))));
        Files.writeString(node.mount(first).resolve("f"), "kept");
        assertEquals(
                "kept",
                Files.readString(
                        node.mount(
                                pod("b", "pv", CONTAINER.replace("`/v`", "`/v`,`subPath`:`f`")))));

        assertEquals("2770 7", mode(root.resolve("d.io/h")));
        var stages = driver.requests(Csi.NodeStageVolumeRequest.class);
        assertEquals(1, stages.size());
        assertEquals(Map.of("key", "x"), stages.getFirst().getSecretsMap());
        assertEquals(Map.of("lun", "3"), stages.getFirst().getPublishContextMap());
        assertEquals(
                List.of("noatime"),
                stages.getFirst().getVolumeCapability().getMount().getMountFlagsList());
        var publish = driver.requests(Csi.NodePublishVolumeRequest.class).getFirst();
        assertEquals(
                node.kubelet + "/pods/a/volumes/kubernetes.io~csi/pv/mount",
                publish.getTargetPath());
        assertEquals("1", publish.getVolumeContextOrThrow("a"));
        assertEquals("a", publish.getVolumeContextOrThrow("csi.storage.k8s.io/pod.uid"));
        eventually(() ->
                assertEquals(
                        List.of(30L),
                        node.volumes.storageStats("a").stream()
                                .map(stats -> stats.fs().usedBytes())
                                .toList()));

        node.restartAgent();
        StorageNode.patiently()
                .ignoreExceptionsInstanceOf(VolumeException.class)
                .untilAsserted(() -> node.volumes.tearDown("b"));
        assertEquals(2, node.mounts().size());
        assertEquals(List.of(id.uniqueName()), node.node().getStatus().getVolumesInUse());
        node.volumes.tearDown("a");
        assertEquals(List.of(), node.mounts());
        assertEquals(1, driver.requests(Csi.NodeUnstageVolumeRequest.class).size());
        eventually(() -> assertEquals(List.of(), node.node().getStatus().getVolumesInUse()));
        assertEquals("kept", Files.readString(root.resolve("d.io/h/f")));
    }

    public void inlineVolumeGetsTokensAndTheStockPath() throws Exception {
        node.volumes.setUp(
                FakeNode.pod(
                        "driver",
                        "`volumes`:[{`name`:`p`,`hostPath`:{`path`:`"
                                + node.stock
                                + "/pods`,`type`:`Directory`}}]"));
        node.add(
                CSIDriver.class,
                "`metadata`:{`name`:`d.io`},`spec`:{`volumeLifecycleModes`:[`Ephemeral`],`requiresRepublish`:true,`tokenRequests`:[{`audience`:`vault`}]}");
        var driver = start(new TestCsiDriver("d.io", root, node.stock));
        node.mount(
                FakeNode.pod(
                        "a",
                        CONTAINER
                                + ",`serviceAccountName`:`app`,`volumes`:[{`name`:`v`,`csi`:{`driver`:`d.io`,`readOnly`:true}}]"));
        eventually(() -> assertTrue(driver.requests.size() > 1, "republished"));

        var publish = (Csi.NodePublishVolumeRequest) driver.requests.getFirst();
        assertEquals(
                node.stock + "/pods/a/volumes/kubernetes.io~csi/v/mount", publish.getTargetPath());
        assertTrue(publish.getReadonly());
        String tokens = publish.getVolumeContextOrThrow("csi.storage.k8s.io/serviceAccount.tokens");
        assertTrue(
                tokens.startsWith(
                        "{\"vault\":{\"expirationTimestamp\":\"2002-09-09T01:46:40Z\",\"token\":\"h."),
                tokens);
        node.volumes.tearDown("a");
        assertEquals(List.of(), node.mounts());

        bind("pv", "d.io");
        node.requireFailure(
                pod("b", "pv", CONTAINER),
                "volume mode \"Persistent\" not supported by driver d.io");
        new StockKubeletDirectory(node.stock, node.kubelet).unlink();
        assertTrue(Files.notExists(node.stock, LinkOption.NOFOLLOW_LINKS));
    }

    public void directoryOfAnotherKubeletIsReportedAndKept() throws Exception {
        Path registry = Files.createDirectories(node.stock.resolve("plugins_registry"));
        node.volumes.setUp(
                FakeNode.pod(
                        "driver",
                        "`volumes`:[{`name`:`r`,`hostPath`:{`path`:`" + registry + "`}}]"));
        node.awaitEvent("WrongKubeletDirectory: No plugin can register in " + registry);

        new StockKubeletDirectory(node.stock, node.kubelet).unlink();
        assertTrue(Files.isDirectory(registry));
    }

    public void hangingOrFailingDriverBlocksOnlyItsOwnPods() throws Exception {
        var hanging = start("hangs.io", "`attachRequired`:false");
        hanging.hanging.add(Csi.NodeStageVolumeRequest.class);
        var working = start("works.io", "`attachRequired`:false");
        bind("stuck", "hangs.io");
        bind("fine", "works.io");
        bind("orphan", "absent.io");
        Pod stuck = pod("a", "stuck", CONTAINER);
        assertThrows(VolumeException.Pending.class, () -> node.volumes.setUp(stuck));
        eventually(() -> assertEquals(1, hanging.requests.size()));

        Path file = Files.writeString(node.mount(pod("b", "fine", CONTAINER)).resolve("f"), "kept");
        node.volumes.tearDown("a");
        assertEquals(1, hanging.requests(Csi.NodeUnstageVolumeRequest.class).size());
        node.requireFailure(
                pod("c", "orphan", CONTAINER),
                "driver name absent.io not found in the list of registered CSI drivers");

        working.failing.put(
                Csi.NodeUnpublishVolumeRequest.class, Status.INTERNAL.withDescription("busy"));
        assertEquals(
                "UnmountVolume.TearDown failed for volume \"fine\" : rpc error: code = Internal desc = busy",
                assertThrows(VolumeException.class, () -> node.volumes.tearDown("b")).getMessage());
        working.failing.put(Csi.NodeUnpublishVolumeRequest.class, Status.NOT_FOUND);
        assertTrue(
                assertThrows(VolumeException.class, () -> node.volumes.tearDown("b"))
                        .getMessage()
                        .endsWith(" mounted"));
        assertEquals("kept", Files.readString(file));
        working.failing.clear();
        node.volumes.tearDown("b");
        assertEquals(Set.of(), node.volumes.podsOnDisk());
    }

    public void rawDeviceIsPublishedAndExpanded() throws Exception {
        var driver = start("d.io", "`attachRequired`:false");
        node.bind("pv", "`volumeMode`:`Block`,`csi`:{`driver`:`d.io`,`volumeHandle`:`h`}");
        Pod pod =
                pod(
                        "a",
                        "pv",
                        "`containers`:[{`name`:`c`,`volumeDevices`:[{`name`:`v`,`devicePath`:`/dev/x`}]}]");
        node.awaitSetUp(pod);
        Cri.Device device =
                node.volumes.devices(pod, pod.getSpec().getContainers().getFirst()).getFirst();
        assertEquals(
                node.kubelet + "/plugins/kubernetes.io/csi/volumeDevices/publish/pv/a",
                device.getHostPath());
        assertEquals("mrw", device.getPermissions());

        driver.failing.put(Csi.NodeExpandVolumeRequest.class, Status.OUT_OF_RANGE);
        requestExpansion();
        node.awaitEvent("FileSystemResizeFailed");
        assertEquals(
                Map.of("storage", "NodeResizeInfeasible"),
                claimStatus().getAllocatedResourceStatuses());
        driver.failing.clear();
        requestExpansion();
        node.awaitEvent("FileSystemResizeSuccessful");
        assertEquals(
                2L << 30,
                driver.requests(Csi.NodeExpandVolumeRequest.class)
                        .getLast()
                        .getCapacityRange()
                        .getRequiredBytes());
        assertEquals(
                FakeNode.parse(
                        PersistentVolumeClaimStatus.class,
                        "{`phase`:`Bound`,`capacity`:{`storage`:`2Gi`}}"),
                claimStatus());

        node.volumes.tearDown("a");
        assertEquals(List.of(), node.mounts());
    }

    public void sharedVolumeIsExpandedHereAfterAnotherNodeFinishedTheClaim() throws Exception {
        var driver = start("d.io", "`attachRequired`:false");
        var claims = node.api.client.resource(PersistentVolumeClaim.class);
        for (String name : List.of("exempt", "single", "shared")) {
            bind(name, "d.io");
            var key = new ObjectKey("ns", name);
            String mode = name.equals("single") ? "ReadWriteOnce" : "ReadWriteMany";
            var annotations =
                    name.equals("exempt")
                            ? Map.of("volume.kubernetes.io/node-expansion-not-required", "true")
                            : Map.of();
            claims.patch(
                    key,
                    PatchType.MERGE,
                    Map.of(
                            "metadata", Map.of("annotations", annotations),
                            "spec", Map.of("accessModes", List.of(mode))));
            node.awaitSetUp(pod(name, name, "`containers`:[{`name`:`c`}]"));

            claims.patchStatus(
                    key,
                    PatchType.MERGE,
                    Map.of("status", Map.of("capacity", Map.of("storage", "2Gi"))));
        }

        node.awaitEvent("FileSystemResizeSuccessful");
        // Each refresh ends with a measurement.
        int measured = driver.measurements.get();
        eventually(() -> assertTrue(driver.measurements.get() > measured + 6));
        assertEquals(
                List.of("shared " + (2L << 30)),
                driver.requests(Csi.NodeExpandVolumeRequest.class).stream()
                        .map(call ->
                                call.getVolumeId()
                                        + " "
                                        + call.getCapacityRange().getRequiredBytes())
                        .toList());
        for (String name : List.of("exempt", "single", "shared")) {
            node.volumes.tearDown(name);
        }
    }

    private void requestExpansion() throws InterruptedException {
        var status = Map.of("allocatedResourceStatuses", Map.of("storage", "NodeResizePending"));
        node.api
                .client
                .resource(PersistentVolumeClaim.class)
                .patchStatus(new ObjectKey("ns", "pv"), PatchType.MERGE, Map.of("status", status));
    }

    private PersistentVolumeClaimStatus claimStatus() {
        return node.api.server.stored(PersistentVolumeClaim.class).getFirst().getStatus();
    }

    @Override
    public void close() throws IOException {
        for (TestCsiDriver driver : drivers) {
            driver.close();
        }
        node.close();
    }
}

package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.grpc.Status;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;

/** The release of the CSI volume of a guarded pod, "a". */
final class UnstagingScenarios implements AutoCloseable {
    private final Path root;
    private final StorageNode node;
    private final TestCsiDriver driver;
    private final Commands commands = new Commands();
    private final Pod pod =
            StorageNode.pod("a", "pv", StorageNode.CONTAINER.replace("`/v`", "`/v`,`subPath`:`s`"));

    UnstagingScenarios(Path root) throws IOException {
        this.root = root;
        node = new StorageNode(root);
        node.add(CSIDriver.class, "`metadata`:{`name`:`d.io`},`spec`:{`attachRequired`:false}");
        node.bind("pv", "`csi`:{`driver`:`d.io`,`volumeHandle`:`h`}");
        node.fence.guarded.add("a");
        // A flush of the host's file system could take long.
        Files.createDirectory(root.resolve("d.io"));
        try (var parent = Descriptor.openTrusted(FileName.of(root.toString()))) {
            Mounts.mountTmpfs(parent, FileName.entry("d.io"), "mode=755");
        }
        driver =
                new TestCsiDriver("d.io", root.resolve("d.io"), node.kubelet)
                        .start(node.context.eventLoops());
    }

    public void unstagedVolumeIsStagedAgainOnlyWithAValidLease() throws Exception {
        assertTrue(node.volumes.needsGuard(pod));
        Files.writeString(node.mount(pod).resolve("f"), "kept");
        node.fence.expired = true;

        assertEquals(Staging.UNSTAGED, node.volumes.unstage("a"));
        assertThrows(VolumeException.Pending.class, () -> node.volumes.setUp(pod));
        assertEquals(List.of(), podMounts());

        node.fence.expired = false;
        assertEquals("kept", Files.readString(node.mount(pod).resolve("f")));
        assertEquals(2, driver.requests(Csi.NodeStageVolumeRequest.class).size());
    }

    public void podWithAVolumeThatIsPinnedToItsNodeNeedsNoGuard() throws Exception {
        String on =
                "`csi`:{`driver`:`d.io`},`nodeAffinity`:{`required`:{`nodeSelectorTerms`:[{`matchExpressions`:[{`key`:`d.io/node`,`operator`:`In`,`values`:[%s]}]}]}}";
        node.bind("local", "`local`:{`path`:`/disk`}");
        node.bind("one", on.formatted("`n1`"));
        node.bind("two", on.formatted("`n1`,`n2`"));

        for (String claim : List.of("local", "one", "two")) {
            Pod both = StorageNode.pod("b", claim, StorageNode.CONTAINER);
            both.getSpec().getVolumes().addAll(0, pod.getSpec().getVolumes());
            assertEquals(claim.equals("two"), node.volumes.needsGuard(both), claim);
        }
    }

    public void agentUnmountsForAHungDriverWhichFinishesLater() throws Exception {
        node.mount(pod);
        driver.hanging.add(Csi.NodeUnpublishVolumeRequest.class);

        assertEquals(Staging.UNMOUNTED, node.volumes.unstage("a"));
        assertEquals(List.of(), podMounts());
        assertFalse(node.volumes.hasNetworkMounts("a"));

        driver.hanging.clear();
        assertEquals(
                Staging.UNMOUNTED, node.volumes.unstage("a"), "a guard waits for no driver twice");

        node.fence.guarded.clear();
        assertEquals(Staging.UNSTAGED, node.volumes.unstage("a"));
        assertEquals(1, driver.requests(Csi.NodeUnstageVolumeRequest.class).size());
    }

    public void volumeThatItsDriverMayStillBeStagingIsNotReleased() throws Exception {
        driver.hanging.add(Csi.NodeStageVolumeRequest.class);
        driver.failing.put(Csi.NodeUnstageVolumeRequest.class, Status.ABORTED);
        assertThrows(VolumeException.Pending.class, () -> node.volumes.setUp(pod));
        StorageNode.eventually(() -> assertFalse(driver.requests.isEmpty()));
        node.restartAgent();

        requireFailure("may still be mounting");
        assertTrue(node.volumes.hasNetworkMounts("a"));
    }

    public void teardownWithAHungDriverGivesWayToTheFence() throws Exception {
        node.mount(pod);
        driver.hanging.add(Csi.NodeUnpublishVolumeRequest.class);
        var teardown =
                new FutureTask<>(() ->
                        assertThrows(VolumeException.class, () -> node.volumes.tearDown("a")));
        Thread.startVirtualThread(teardown);
        StorageNode.eventually(() ->
                assertEquals(1, driver.requests(Csi.NodeUnpublishVolumeRequest.class).size()));
        driver.failing.put(Csi.NodeUnpublishVolumeRequest.class, Status.INTERNAL);

        assertEquals(Staging.UNMOUNTED, node.volumes.unstage("a"));
        assertEquals("the fence has taken over the unmount", teardown.get().getMessage());

        driver.hanging.clear();
        driver.failing.clear();
        node.volumes.tearDown("a");
        assertEquals(Set.of(), node.volumes.podsOnDisk());
    }

    public void stagingThatFailedForGoodLeavesNoMount() {
        driver.failing.put(Csi.NodeStageVolumeRequest.class, Status.INTERNAL);
        assertThrows(VolumeException.Pending.class, () -> node.volumes.setUp(pod));
        node.awaitEvent("NodeStageVolume failed");

        StorageNode.eventually(() -> assertFalse(node.volumes.hasNetworkMounts("a")));
    }

    public void diskIsNotReleasedWhileItsFileSystemOutlivesAllMounts() throws Exception {
        try (var _ = Files.newOutputStream(mountOnDisk().resolve("open"))) {
            requireFailure("is still mounted");
            assertEquals(List.of(), podMounts());
            node.restartAgent();
            requireFailure("is still mounted");
        }

        StorageNode.patiently()
                .ignoreExceptionsInstanceOf(VolumeException.class)
                .until(() -> node.volumes.unstage("a") == Staging.UNSTAGED);
    }

    public void rawDeviceIsFlushedAlthoughAnotherProcessKeepsItOpen() throws Exception {
        Path image = Files.write(root.resolve("d.io/image"), new byte[4096]);
        Path device =
                Path.of(commands.run("losetup", "--find", "--show", image.toString()).strip());
        try (var holder = Files.newOutputStream(device)) {
            Files.createSymbolicLink(root.resolve("d.io/device"), device);
            node.bind("raw", "`volumeMode`:`Block`,`csi`:{`driver`:`d.io`,`volumeHandle`:`r`}");
            node.awaitSetUp(
                    StorageNode.pod(
                            "a",
                            "raw",
                            "`containers`:[{`name`:`c`,`volumeDevices`:[{`name`:`v`,`devicePath`:`/dev/x`}]}]"));
            holder.write(7);

            assertEquals(Staging.UNSTAGED, node.volumes.unstage("a"));

            assertEquals(7, Files.readAllBytes(image)[0]);
            assertEquals(List.of(), podMounts());
        } finally {
            commands.run("losetup", "--detach", device.toString());
        }
    }

    /** A tmpfs stands in for the export, as if an earlier agent had mounted it. */
    public void nfsExportIsUnmountedWithItsSubPath() throws Exception {
        node.bind("export", "`nfs`:{`server`:`127.0.0.1`,`path`:`/`}");
        pod.getSpec().getVolumes().getFirst().getPersistentVolumeClaim().setClaimName("export");
        Path export = Files.createDirectory(root.resolve("d.io/export"));
        Path target =
                Files.createDirectories(
                        node.kubelet.resolve("pods/a/volumes/kubernetes.io~nfs/export"));
        commands.run("mount", "--bind", export.toString(), target.toString());
        Files.writeString(node.mount(pod).resolve("f"), "kept");
        assertTrue(node.volumes.needsGuard(pod));
        assertTrue(node.volumes.hasNetworkMounts("a"));

        assertEquals(Staging.UNSTAGED, node.volumes.unstage("a"));

        assertEquals(List.of(), podMounts());
        assertEquals("kept", Files.readString(export.resolve("s/f")));
    }

    public void diskOfAnUnfencedPodStaysMounted() throws Exception {
        mountOnDisk();
        assertEquals(Optional.empty(), node.volumes.findSharedDisk("a"));
        Path other = node.mount(StorageNode.pod("b", "pv", StorageNode.CONTAINER));
        assertEquals(Optional.of("pv"), node.volumes.findSharedDisk("a"));
        driver.failing.put(Csi.NodeUnpublishVolumeRequest.class, Status.INTERNAL);

        requireFailure("is still mounted");
        assertTrue(MountTable.isMountPoint(other));
    }

    /** Mounts the pod's volume as ext4 on a loop device, which goes with its last mount. */
    private Path mountOnDisk() throws Exception {
        String image = root.resolve("d.io/image").toString();
        String source = Files.createDirectory(root.resolve("d.io/h")).toString();
        commands.run("mkfs.ext4", "-q", image, "4M");
        commands.run("mount", "-o", "loop", image, source);
        Path mounted = node.mount(pod);
        commands.run("umount", source);
        return mounted;
    }

    private void requireFailure(String text) {
        var e = assertThrows(VolumeException.class, () -> node.volumes.unstage("a"));
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    private List<String> podMounts() throws IOException {
        return node.mounts().stream().filter(line -> line.contains("kubelet/")).toList();
    }

    @Override
    public void close() throws IOException {
        driver.close();
        node.close();
    }
}

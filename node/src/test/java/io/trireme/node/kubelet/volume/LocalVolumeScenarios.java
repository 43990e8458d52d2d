package io.trireme.node.kubelet.volume;

import static io.trireme.node.kubelet.volume.StorageNode.CONTAINER;
import static io.trireme.node.kubelet.volume.StorageNode.eventually;
import static io.trireme.node.kubelet.volume.StorageNode.mode;
import static io.trireme.node.kubelet.volume.StorageNode.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.trireme.api.volume.LocalVolumeProtocol;
import io.trireme.client.ObjectKey;
import io.trireme.client.PatchType;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.kubelet.stats.VolumeStats;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** Local and hostPath PersistentVolumes, and the node's part of the local provisioner. */
final class LocalVolumeScenarios implements AutoCloseable {
    private final Path root;
    private final StorageNode node;
    private final Path data;
    private final Commands commands = new Commands();

    LocalVolumeScenarios(Path root) throws IOException {
        this.root = root;
        this.node = new StorageNode(root);
        this.data = Files.createDirectory(root.resolve("data"));
    }

    private void bindLocal(String name, Path path, String more) {
        node.bind(name, more + "`local`:{`path`:`" + path + "`}");
    }

    public void localVolumeKeepsItsDataAcrossPodsAndAgents() throws Exception {
        bindLocal("pv", data, "`mountOptions`:[`noexec`],");
        Pod first = pod("a", "pv", CONTAINER);
        Files.writeString(node.mount(first).resolve("f"), "kept");
        node.restartAgent();
        node.mount(first);
        assertEquals(1, node.mounts().size());
        assertTrue(node.mounts().getFirst().contains("noexec"));
        eventually(() ->
                assertEquals(
                        List.of(Optional.of("pv")),
                        node.volumes.storageStats("a").stream()
                                .map(VolumeStats::claimName)
                                .toList()));

        Path file = node.mount(pod("b", "pv", CONTAINER.replace("`/v`", "`/v`,`subPath`:`f`")));
        assertEquals("kept", Files.readString(file));
        node.restartAgent();
        node.volumes.tearDown("a");
        node.volumes.tearDown("b");

        assertEquals(List.of(), node.mounts());
        assertEquals(Set.of(), node.volumes.podsOnDisk());
        assertEquals("kept", Files.readString(data.resolve("f")));
    }

    public void podOfTheLastReleaseKeepsItsVolumes() throws Exception {
        commands.run(
                "tar",
                "-xzf",
                "src/test/resources/released/0.4.0/volumes.tar.gz",
                "-C",
                root.toString());
        Path directory = only(root.resolve("trireme/kubelet/pods"));
        Path volume = only(root.resolve("trireme-volumes"));
        String uid = directory.getFileName().toString();
        Files.move(directory, Files.createDirectories(node.kubelet.resolve("pods")).resolve(uid));
        bindLocal(volume.getFileName().toString(), volume, "");
        node.add(
                ConfigMap.class,
                "`metadata`:{`namespace`:`ns`,`name`:`settings`},`data`:{`greeting`:`hello`}");
        Pod pod =
                FakeNode.pod(
                        uid,
                        """
                        `containers`:[{`name`:`main`,`volumeMounts`:[{`name`:`data`,`mountPath`:`/data`},
                          {`name`:`scratch`,`mountPath`:`/scratch`},{`name`:`settings`,`mountPath`:`/settings`}]}],
                        `volumes`:[{`name`:`data`,`persistentVolumeClaim`:{`claimName`:`%s`}},
                          {`name`:`scratch`,`emptyDir`:{}},{`name`:`settings`,`configMap`:{`name`:`settings`}}]
                        """
                                .formatted(volume.getFileName()));
        node.restartAgent();
        assertEquals(Set.of(uid), node.volumes.podsOnDisk());

        node.awaitSetUp(pod);

        var mounts = node.volumes.mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of());
        assertEquals("kept\n", Files.readString(Path.of(mounts.get(0).getHostPath(), "file")));
        assertEquals("scratch\n", Files.readString(Path.of(mounts.get(1).getHostPath(), "file")));
        assertEquals("hello", Files.readString(Path.of(mounts.get(2).getHostPath(), "greeting")));
        node.volumes.tearDown(uid);
        assertEquals(Set.of(), node.volumes.podsOnDisk());
        assertEquals("kept\n", Files.readString(volume.resolve("file")));
    }

    private static Path only(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.findFirst().orElseThrow();
        }
    }

    public void readWriteOncePodVolumeHasOnePodAlsoAfterARestart() throws Exception {
        bindLocal("pv", data, "`accessModes`:[`ReadWriteOncePod`],");
        Pod first = pod("a", "pv", CONTAINER);
        node.mount(first);
        node.restartAgent();

        node.requireFailure(pod("b", "pv", CONTAINER), "already in use by another pod");
        node.mount(first);
        node.volumes.tearDown("a");
        node.mount(pod("c", "pv", CONTAINER));

        node.volumes.tearDown("c");
        assertEquals(List.of(), node.mounts());
    }

    public void readOnlyClaimIsNeitherWritableNorGivenToTheFsGroup() throws Exception {
        bindLocal("pv", data, "");
        Pod pod = pod("a", "pv", CONTAINER + ",`securityContext`:{`fsGroup`:7}");
        pod.getSpec().getVolumes().getFirst().getPersistentVolumeClaim().setReadOnly(true);
        Path path = node.mount(pod);

        assertThrows(IOException.class, () -> Files.createFile(path.resolve("f")));
        assertTrue(
                node.volumes
                        .mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of())
                        .getFirst()
                        .getReadonly());
        assertEquals("700 0", mode(data));
    }

    public void fsGroupFollowsNoSymlinkAndHonoursItsPolicy() throws Exception {
        Path outside = Files.createFile(root.resolve("outside"));
        Path file = Files.createFile(Files.createDirectory(data.resolve("d")).resolve("f"));
        Files.createSymbolicLink(data.resolve("link"), outside);
        bindLocal("pv", data, "");
        String context = CONTAINER + ",`securityContext`:{`fsGroup`:%d,`fsGroupChangePolicy`:`%s`}";

        node.mount(pod("a", "pv", context.formatted(7, "OnRootMismatch")));
        assertEquals(
                List.of("2770 7", "2770 7", "660 7", "600 0"),
                List.of(mode(data), mode(file.getParent()), mode(file), mode(outside)));
        node.mount(pod("b", "pv", context.formatted(8, "Always")));
        node.awaitEvent(
                "AlreadyMountedVolume: The requested fsGroup is 8, but the volume pv has GID 7");
        node.volumes.tearDown("a");
        node.volumes.tearDown("b");

        Files.setAttribute(file, "unix:gid", 0);
        node.mount(pod("c", "pv", context.formatted(7, "OnRootMismatch")));
        assertEquals("660 0", mode(file));
        node.volumes.tearDown("c");
        node.mount(pod("d", "pv", context.formatted(7, "Always")));
        assertEquals("660 7", mode(file));
    }

    public void fsGroupSparesMountsBelowTheVolumeAndIsNotAppliedAgainAfterARestart()
            throws Exception {
        Path outside = Files.createDirectory(root.resolve("outside"));
        Path foreign = Files.createFile(outside.resolve("f"));
        commands.run(
                "mount",
                "--bind",
                outside.toString(),
                Files.createDirectory(data.resolve("mount")).toString());
        bindLocal("pv", data, "");
        Pod pod = pod("a", "pv", CONTAINER + ",`securityContext`:{`fsGroup`:7}");

        Path key = Files.createFile(node.mount(pod).resolve("key"));
        node.restartAgent();
        node.mount(pod);

        assertEquals(
                List.of("2770 7", "600 7", "600 0"), List.of(mode(data), mode(key), mode(foreign)));
    }

    public void hostPathVolumeIsUsedInPlace() throws Exception {
        node.bind("pv", "`hostPath`:{`path`:`" + data + "/new`,`type`:`DirectoryOrCreate`}");

        assertEquals(data.resolve("new"), node.mount(pod("a", "pv", CONTAINER)));
        node.volumes.tearDown("a");
        assertTrue(Files.isDirectory(data.resolve("new")));
    }

    public void unusableClaimsAreReportedWithTheirCause() throws Exception {
        node.requireFailure(pod("a", "none", CONTAINER), "\"none\" not found");
        node.add(
                PersistentVolumeClaim.class,
                "`metadata`:{`namespace`:`ns`,`name`:`unbound`},`spec`:{}");
        node.requireFailure(pod("a", "unbound", CONTAINER), "PVC is not bound");
        bindLocal("lost", root.resolve("lost"), "");
        node.requireFailure(pod("a", "lost", CONTAINER), "/lost\" does not exist");
        bindLocal(
                "far",
                data,
                "`nodeAffinity`:{`required`:{`nodeSelectorTerms`:[{`matchExpressions`:[{`key`:`kubernetes.io/hostname`,`operator`:`In`,`values`:[`n2`]}]}]}},");
        node.requireFailure(pod("a", "far", CONTAINER), "node affinity does not match");
        bindLocal("block", data, "`volumeMode`:`Block`,");
        node.requireFailure(
                pod("a", "block", CONTAINER),
                "has volumeMode Block, but is specified in volumeMounts");
        node.requireFailure(pod("a", "block", "`containers`:[]"), "is not a block device");
        bindLocal("web-v", data, "");
        node.requireFailure(
                FakeNode.pod("a", "`volumes`:[{`name`:`v`,`ephemeral`:{}}]"), "pod is not owner");
        assertEquals(List.of(), node.mounts());
    }

    private void request(String lines) throws InterruptedException {
        var patch =
                Map.of(
                        "metadata",
                        Map.of("annotations", Map.of(LocalVolumeProtocol.REQUESTS, lines)));
        node.api
                .client
                .resource(Node.class)
                .patch(ObjectKey.clusterScoped("n1"), PatchType.MERGE, patch);
    }

    private void awaitResults(String lines) {
        eventually(() ->
                assertEquals(
                        lines,
                        node.node()
                                .getMetadata()
                                .getAnnotations()
                                .getOrDefault(LocalVolumeProtocol.RESULTS, "")));
    }

    private LocalVolumeDirectories openDirectories() {
        return openDirectories(Duration.ZERO);
    }

    private LocalVolumeDirectories openDirectories(Duration retention) {
        return LocalVolumeDirectories.open(
                data, retention, node.kubelet.resolve("pods"), node.context);
    }

    private Set<String> reportedAsKept() throws InterruptedException {
        return LocalVolumeProtocol.parse(
                        node.node().getMetadata().getAnnotations(), LocalVolumeProtocol.DELETED)
                .keySet();
    }

    private void mountSmallDisk() throws InterruptedException {
        commands.run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", data.toString());
    }

    public void deletedVolumeComesBackAfterARestartButNeverEmpty() throws Exception {
        mountSmallDisk();
        Path file = Files.createDirectory(data.resolve("pvc-1")).resolve("f");
        Files.writeString(file, "kept");
        request("pvc-1=Remove");
        try (var _ = openDirectories(Duration.ofHours(1))) {
            awaitResults("pvc-1=Removed");
            assertFalse(Files.exists(file));
            assertEquals(Set.of("pvc-1"), reportedAsKept());
            request("pvc-1=Restore\npvc-2=Restore");
            awaitResults("pvc-1=Restored\npvc-2=the node no longer has the data");
            request("pvc-1=Remove");
            awaitResults("pvc-1=Removed");
        }

        try (var _ = openDirectories(Duration.ofHours(1))) {
            request("pvc-1=Restore");
            awaitResults("pvc-1=Restored");
        }

        assertEquals("kept", Files.readString(file));
        assertEquals(Set.of(), reportedAsKept());
        assertFalse(Files.exists(data.resolve("pvc-2")));
    }

    public void deletedVolumesArePurgedOldestFirstWhenExpiredOrTheDiskIsShort() throws Exception {
        mountSmallDisk();
        var now = new AtomicReference<>(Instant.parse("2030-01-01T00:00:00Z"));
        var deleted = new DeletedVolumes(data, Duration.ofHours(3), now::get);
        for (String volume : List.of("pvc-3", "pvc-2", "pvc-1")) {
            Files.write(
                    Files.createDirectory(data.resolve(volume)).resolve("f"), new byte[200_000]);
            assertFalse(deleted.purgeOldest(true));
            deleted.add(volume);
            now.updateAndGet(time -> time.plus(Duration.ofHours(1)));
        }

        assertTrue(deleted.purgeOldest(true));
        assertFalse(deleted.purgeOldest(true));
        assertEquals(List.of("pvc-1", "pvc-2"), List.copyOf(deleted.expiries().keySet()));

        Files.write(data.resolve("other"), new byte[500_000]);
        assertTrue(deleted.purgeOldest(true));
        assertFalse(deleted.purgeOldest(true));
        assertEquals(Map.of("pvc-1", "2030-01-01T05:00:00Z"), deleted.expiries());
    }

    public void volumeThatCannotBePurgedDoesNotHoldUpTheOthers() throws Exception {
        // A purge begins with a rename, which fails for a mount point.
        Path blocked = Files.createDirectory(data.resolve(".deleted-1-pvc-1"));
        commands.run("mount", "-t", "tmpfs", "tmpfs", blocked.toString());
        Path next = Files.createDirectory(data.resolve(".deleted-2-pvc-2"));
        var deleted = new DeletedVolumes(data, Duration.ofHours(1), node.context.clock());

        assertTrue(deleted.purgeOldest(true));

        assertFalse(Files.exists(next));
        assertThrows(IOException.class, () -> deleted.purgeOldest(true));
    }

    public void fileInPlaceOfTheDirectoryDoesNotStopTheNodesReport() throws Exception {
        Path file = Files.createFile(root.resolve("file"));

        assertEquals(
                Map.of(), new DeletedVolumes(file, Duration.ZERO, node.context.clock()).expiries());
    }

    public void interruptedPurgeIsFinishedAndNeverRestored() throws Exception {
        Files.createFile(Files.createDirectory(data.resolve(".deleted-0-pvc-1")).resolve("half"));
        var deleted = new DeletedVolumes(data, Duration.ofDays(100_000), node.context.clock());

        assertThrows(IOException.class, () -> deleted.restore("pvc-1"));
        assertTrue(deleted.purgeOldest(true));
        assertTrue(deleted.isEmpty());
    }

    public void directoryIsRemovedOnlyOnRequestAndWhenNoPodHasIt() throws Exception {
        Path volume = data.resolve("pvc-1");
        try (var _ = openDirectories()) {
            request("pvc-1=Create");
            awaitResults("pvc-1=Created");
            assertEquals("777 0", mode(volume));
            assertEquals(
                    data.toString(),
                    node.node().getMetadata().getAnnotations().get(LocalVolumeProtocol.DIRECTORY));
            bindLocal("pvc-1", volume, "");
            Files.createFile(node.mount(pod("a", "pvc-1", CONTAINER)).resolve("f"));
            request("");
            awaitResults("");
        }
        request("pvc-1=Remove");
        try (var _ = openDirectories()) {
            awaitResults("pvc-1=a pod on the node still has the volume mounted");
            assertTrue(Files.exists(volume.resolve("f")));
            node.volumes.tearDown("a");
            request("pvc-1=Remove\npvc-2=Remove");
            awaitResults("pvc-1=Removed\npvc-2=Removed");
            assertFalse(Files.exists(volume));
        }
    }

    public void removalNeverLeavesItsDirectory() throws Exception {
        Path outside = Files.createDirectory(root.resolve("outside"));
        Path precious = Files.createFile(outside.resolve("precious"));
        Path unrequested = Files.createDirectory(data.resolve("pvc-3"));
        Path mountPoint = Files.createDirectories(data.resolve("pvc-1/mount"));
        commands.run("mount", "--bind", outside.toString(), mountPoint.toString());
        Files.createSymbolicLink(data.resolve("pvc-1/link"), outside);
        Files.createSymbolicLink(data.resolve("pvc-2"), outside);

        request(
                "../outside=Remove\n.=Remove\n=Remove\npvc-3/../../outside=Remove\npvc-3=remove\npvc-1=Remove\npvc-2=Remove");
        try (var _ = openDirectories()) {
            awaitResults("pvc-1=Removed\npvc-2=Removed");
        }

        assertTrue(Files.exists(precious));
        try (var left = Files.list(data)) {
            assertEquals(List.of(unrequested), left.toList());
        }
    }

    @Override
    public void close() {
        node.close();
    }

    public void claimIsMountedWhenAContainerFirstUsesIt() throws Exception {
        bindLocal("pv", data, "");
        node.volumes.setUp(UsedVolumes.retainIn(pod("a", "pv", "`containers`:[{`name`:`c`}]")));
        assertEquals(List.of(), node.mounts());

        assertTrue(Files.isSameFile(data, node.mount(pod("a", "pv", CONTAINER))));
    }

    /** The tmpfs of a user namespace rejects a group that is not mapped, as NFSv4 does. */
    public void fsGroupThatTheFileSystemCannotStoreIsSkipped() throws Exception {
        String script =
                "mount -t tmpfs -o mode=700 tmpfs \"$0\" && cd \"$0\" && touch f && echo ready && exec cat";
        Process owner =
                new ProcessBuilder("unshare", "-Urm", "sh", "-c", script, data.toString())
                        .redirectErrorStream(true)
                        .start();
        try {
            assertEquals("ready", owner.inputReader().readLine());
            Path volume = Path.of("/proc/" + owner.pid() + "/cwd");
            new FsGroup(7, false).apply(volume);
            assertEquals("700 0", mode(volume));
        } finally {
            owner.destroy();
        }
    }
}

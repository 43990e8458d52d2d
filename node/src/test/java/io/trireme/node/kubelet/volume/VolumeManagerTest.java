package io.trireme.node.kubelet.volume;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EmptyDirVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The behaviour that needs no mount; {@link MountScenarios} has the rest. */
@Tag("linux")
final class VolumeManagerTest {
    private static final String CONFIG = "`volumes`:[{`name`:`v`,`configMap`:{`name`:`c`%s}}]";

    @TempDir Path root;
    private final FakeNode node = new FakeNode();
    private VolumeManager volumes;
    private Path config;

    @BeforeEach
    void open() {
        volumes =
                new VolumeManager(
                        root.resolve("pods"), node.context, node.objects, FakeNode.ALLOCATABLE);
        config = root.resolve("pods/u/volumes/kubernetes.io~configmap/v");
    }

    @AfterEach
    void close() {
        node.close();
    }

    static String mode(Path file) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(file, "unix:mode") & 07777);
    }

    private static List<String> names(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.map(entry ->
                            entry.getFileName().toString().replaceAll("\\.\\.\\d.*", "..VERSION"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void fileOfAnEmptyDirIsReadOnlyInsideTheVolume() throws Exception {
        Pod pod = FakeNode.pod("u", "`volumes`:[{`name`:`v`,`emptyDir`:{}}]");
        var _ = volumes.setUp(pod);
        Path volume = root.resolve("pods/u/volumes/kubernetes.io~empty-dir/v");
        Files.createSymbolicLink(
                volume.resolve("inside"),
                Files.writeString(volume.resolve("env"), "abc").getFileName());
        Files.createSymbolicLink(
                volume.resolve("outside"), Files.writeString(root.resolve("other"), "x"));

        assertEquals("ab", new String(volumes.readEmptyDirFile(pod, "v", "inside", 2), UTF_8));
        for (String path : List.of("outside", "missing/env", ".")) {
            assertThrows(IOException.class, () -> volumes.readEmptyDirFile(pod, "v", path, 2));
        }
        assertEquals(List.of("env", "inside", "outside"), names(volume));
    }

    @Test
    void directoryThatIsSwappedForASymlinkNeverLeadsOutside() throws Exception {
        Pod pod = FakeNode.pod("u", "`volumes`:[{`name`:`v`,`emptyDir`:{}}]");
        var _ = volumes.setUp(pod);
        Path volume = root.resolve("pods/u/volumes/kubernetes.io~empty-dir/v");
        Path host = Files.createDirectory(root.resolve("host"));
        Files.writeString(host.resolve("file"), "outside");
        Path directory = Files.createDirectory(volume.resolve("directory"));
        Files.writeString(directory.resolve("file"), "inside");
        Path link = Files.createSymbolicLink(volume.resolve("link"), host);
        var swaps =
                new FutureTask<Void>(() -> {
                    for (int i = 0; i < 4000; i++) {
                        Path next = i % 2 == 0 ? link : directory;
                        Files.move(Files.move(next, volume.resolve("sub")), next);
                    }
                    Files.move(directory, volume.resolve("sub"));
                    return null;
                });
        Thread.ofPlatform().name("container").start(swaps);

        var contents = new HashSet<String>();
        for (boolean last = false; !last; ) {
            last = swaps.isDone();
            try {
                contents.add(new String(volumes.readEmptyDirFile(pod, "v", "sub/file", 9), UTF_8));
            } catch (IOException _) {
                // The name was missing, or was the link.
            }
        }

        swaps.get();
        assertEquals(Set.of("inside"), contents);
    }

    @Test
    void updateSwapsAllKeysAtOnceAndNoChangeWritesNothing() throws Exception {
        Pod pod = FakeNode.pod("u", CONFIG.formatted(""));
        node.put(ConfigMap.class, "c", "`data`:{`a`:`1`,`gone`:`2`},`binaryData`:{`bin`:`/wA=`}");
        assertEquals(Optional.empty(), volumes.setUp(pod));
        Path first = Files.readSymbolicLink(config.resolve("..data"));
        assertArrayEquals(new byte[] {-1, 0}, Files.readAllBytes(config.resolve("bin")));
        volumes.setUp(pod);
        assertEquals(first, Files.readSymbolicLink(config.resolve("..data")));

        node.put(ConfigMap.class, "c", "`data`:{`a`:`ä`,`new`:``}");
        volumes.setUp(pod);

        assertNotEquals(first, Files.readSymbolicLink(config.resolve("..data")));
        assertEquals(List.of("..VERSION", "..data", "a", "new"), names(config));
        assertEquals(Path.of("..data/a"), Files.readSymbolicLink(config.resolve("a")));
        assertEquals("ä", Files.readString(config.resolve("a")));
        assertEquals("644", mode(config.resolve("a")));
    }

    @Test
    void updateDeletesNothingThroughASymlink() throws Exception {
        Pod pod = FakeNode.pod("u", CONFIG.formatted(""));
        node.put(ConfigMap.class, "c", "`data`:{`a`:`1`}");
        volumes.setUp(pod);
        Path host = Files.createDirectory(root.resolve("host"));
        Path kept = Files.writeString(host.resolve("kept"), "x");
        for (String link : List.of("planted", "..planted")) {
            Files.createSymbolicLink(config.resolve(link), host);
        }

        node.put(ConfigMap.class, "c", "`data`:{`a`:`2`}");
        volumes.setUp(pod);

        assertEquals("2", Files.readString(config.resolve("a")));
        assertFalse(Files.exists(config.resolve("planted")));
        assertTrue(Files.exists(kept));
    }

    @Test
    void itemsChoosePathsAndModesAndOptionalKeysMayBeMissing() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        CONFIG.formatted(
                                """
                                ,`optional`:true,`defaultMode`:256,`items`:[{`key`:`a`,`path`:`./x//y`},
                                {`key`:`a`,`path`:`z`,`mode`:511},{`key`:`none`,`path`:`none`}]
                                """));
        volumes.setUp(pod);
        assertEquals(List.of("..VERSION", "..data"), names(config));

        node.put(ConfigMap.class, "c", "`data`:{`a`:`1`,`b`:`2`}");
        volumes.setUp(pod);

        assertEquals(List.of("..VERSION", "..data", "x", "z"), names(config));
        assertEquals("400", mode(config.resolve("x/y")));
        assertEquals("777", mode(config.resolve("z")));
    }

    @Test
    void interruptedUpdateIsCompletedAndContentsSurviveAnOutage() throws Exception {
        Pod pod = FakeNode.pod("u", CONFIG.formatted(",`optional`:true"));
        node.put(ConfigMap.class, "c", "`data`:{`a`:`1`}");
        volumes.setUp(pod);
        Files.delete(config.resolve("a"));
        Files.createDirectories(config.resolve("..1999/half"));
        Files.createSymbolicLink(config.resolve("..data_tmp"), Path.of("..1999"));
        node.becomeUnreachable();
        open();

        assertEquals(Optional.of(Duration.ofSeconds(10)), volumes.setUp(pod));
        volumes.setUp(pod);

        assertEquals(List.of("..VERSION", "..data", "a"), names(config));
        assertEquals("1", Files.readString(config.resolve("a")));
        assertEquals(
                List.of(
                        "Warning FailedMount: MountVolume.SetUp failed for volume \"v\" : connection refused"),
                node.events);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    `configMap`:{`name`:`y`} | configmap "y" not found
                    `configMap`:{`name`:`c`,`items`:[{`key`:`x`,`path`:`x`}]} | configmap references non-existent config key: x
                    `configMap`:{`name`:`c`,`items`:[{`key`:`a`,`path`:`a/../../x`}]} | invalid path: must not contain '..': a/../../x
                    `configMap`:{`name`:`c`,`items`:[{`key`:`a`,`path`:`./..data`}]} | invalid path: must not start with '..': ./..data
                    `gitRepo`:{`repository`:`/x`} | volume type gitRepo is not supported yet
                    `iscsi`:{`iqn`:`x`} | volume type iscsi is not supported yet
                    `emptyDir`:{`medium`:`HugePages`} | medium "HugePages" matches 0 of the pod's huge page sizes, and must match one
                    `emptyDir`:{`medium`:`Tape`} | storage medium "Tape" is not supported yet
                    `hostPath`:{`path`:`/dev/null`,`type`:`Directory`} | hostPath type check failed: /dev/null is not a directory
                    `hostPath`:{`path`:`/dev/null`,`type`:`FileOrCreate`} | hostPath type check failed: /dev/null is not a file
                    `hostPath`:{`path`:`/dev/null`,`type`:`Socket`} | hostPath type check failed: /dev/null is not a socket file
                    `hostPath`:{`path`:`/dev/null`,`type`:`BlockDevice`} | hostPath type check failed: /dev/null is not a block device
                    """)
    void failureHasTheKubeletsTextAndOtherVolumesAreSetUp(String source, String problem)
            throws Exception {
        node.put(ConfigMap.class, "c", "`data`:{`a`:`1`}");
        Pod pod =
                FakeNode.pod(
                        "u", "`volumes`:[{`name`:`x`," + source + "},{`name`:`e`,`emptyDir`:{}}]");

        var failure = assertThrows(VolumeException.class, () -> volumes.setUp(pod));

        assertEquals(
                "MountVolume.SetUp failed for volume \"x\" : " + problem, failure.getMessage());
        assertEquals("777", mode(root.resolve("pods/u/volumes/kubernetes.io~empty-dir/e")));
    }

    @Test
    void hostPathsAreCreatedAndMountOptionsPassedOn() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `volumes`:[{`name`:`d`,`hostPath`:{`path`:`ROOT/a/b`,`type`:`DirectoryOrCreate`}},
                          {`name`:`f`,`hostPath`:{`path`:`ROOT/a/f`,`type`:`FileOrCreate`}},
                          {`name`:`n`,`hostPath`:{`path`:`/dev/null`,`type`:`CharDevice`}},
                          {`name`:`i`,`image`:{`reference`:`x`}},{`name`:`v`,`configMap`:{`name`:`c`,`optional`:true}}],
                        `containers`:[{`name`:`c`,`volumeMounts`:[{`name`:`i`,`mountPath`:`/i`},{`name`:`v`,`mountPath`:`v`},
                          {`name`:`d`,`mountPath`:`/d`,`mountPropagation`:`Bidirectional`},
                          {`name`:`f`,`mountPath`:`/f`,`readOnly`:true,`recursiveReadOnly`:`Enabled`}]}]
                        """
                                .replace("ROOT", root.toString()));

        volumes.setUp(pod);

        assertEquals("755", mode(root.resolve("a/b")));
        assertEquals("644", mode(root.resolve("a/f")));
        assertEquals(
                List.of(
                        mount("/v", config).setReadonly(true).setSelinuxRelabel(true).build(),
                        mount("/d", root.resolve("a/b"))
                                .setPropagation(Cri.MountPropagation.PROPAGATION_BIDIRECTIONAL)
                                .build(),
                        mount("/f", root.resolve("a/f"))
                                .setReadonly(true)
                                .setRecursiveReadOnly(true)
                                .build()),
                volumes.mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of()));
    }

    @Test
    void readOnlyProjectionGetsTheMountPointsOfNestedVolumesAndKeepsThem() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `volumes`:[{`name`:`v`,`configMap`:{`name`:`c`}},{`name`:`e`,`emptyDir`:{}}],
                        `containers`:[{`name`:`app`,`volumeMounts`:[
                          {`name`:`e`,`mountPath`:`/etc/app/deep/inner`},
                          {`name`:`v`,`mountPath`:`/etc/app/`},
                          {`name`:`e`,`mountPath`:`/etc/app/key`},
                          {`name`:`e`,`mountPath`:`/etc/app/../escaped`},
                          {`name`:`e`,`mountPath`:`/etc/application/beside`}]}]
                        """);
        node.put(ConfigMap.class, "c", "`data`:{`key`:`1`}");
        var _ = volumes.setUp(pod);

        var _ = volumes.mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of());
        node.put(ConfigMap.class, "c", "`data`:{`key`:`2`}");
        var _ = volumes.setUp(pod);

        assertEquals(List.of("..VERSION", "..data", "deep", "key"), names(config));
        assertEquals("755", mode(config.resolve("deep/inner")));
        assertEquals("2", Files.readString(config.resolve("key")));
        assertEquals(List.of("v"), names(config.getParent()));
    }

    @Test
    void mountPointBesideAnItemOutlivesUpdatesOfTheItem() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `volumes`:[{`name`:`e`,`emptyDir`:{}},{`name`:`v`,`configMap`:{`name`:`c`,
                          `optional`:true,`items`:[{`key`:`one`,`path`:`a/b/one`},{`key`:`two`,`path`:`a/x/two`}]}}],
                        `containers`:[{`name`:`app`,`volumeMounts`:[
                          {`name`:`v`,`mountPath`:`/etc/app`},
                          {`name`:`e`,`mountPath`:`/etc/app/a/b/c`},
                          {`name`:`e`,`mountPath`:`/etc/app/a/b/c/d`}]}]
                        """);
        node.put(ConfigMap.class, "c", "`data`:{`one`:`1`}");
        var _ = volumes.setUp(pod);
        var _ = volumes.mounts(pod, pod.getSpec().getContainers().getFirst(), Map.of());
        assertEquals("1", Files.readString(config.resolve("a/b/one")));
        Object inode = Files.getAttribute(config.resolve("a/b/c"), "unix:ino");

        node.put(ConfigMap.class, "c", "`data`:{`two`:`2`}");
        var _ = volumes.setUp(pod);

        assertEquals("2", Files.readString(config.resolve("a/x/two")));
        assertEquals(List.of("c"), names(config.resolve("a/b")));
        assertEquals(inode, Files.getAttribute(config.resolve("a/b/c"), "unix:ino"));
    }

    @Test
    void directoryThatIsASubPathHoldsFilesAndNoLinks() throws Exception {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `volumes`:[{`name`:`e`,`emptyDir`:{}},{`name`:`v`,`configMap`:{`name`:`c`,
                          `items`:[{`key`:`one`,`path`:`conf/a`},{`key`:`one`,`path`:`conf/b`}]}}],
                        `containers`:[{`name`:`app`,`volumeMounts`:[
                          {`name`:`v`,`mountPath`:`/etc/app`},
                          {`name`:`e`,`mountPath`:`/etc/app/conf/a`,`subPath`:`a`},
                          {`name`:`v`,`mountPath`:`/conf`,`subPath`:`conf`}]}]
                        """);
        node.put(ConfigMap.class, "c", "`data`:{`one`:`1`}");

        var _ = volumes.setUp(pod);

        assertTrue(Files.isRegularFile(config.resolve("conf/b"), LinkOption.NOFOLLOW_LINKS));
    }

    private static Cri.Mount.Builder mount(String containerPath, Path hostPath) {
        return Cri.Mount.newBuilder()
                .setContainerPath(containerPath)
                .setHostPath(hostPath.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    $(UP)/x | unable to provision SubPath `../x`: must not contain '..'
                    $(ABS) | error SubPath `/tmp` must not be an absolute path
                    $(NONE)/$(EMPTY) | missing value for EMPTY, NONE
                    """)
    void expandedSubPathIsValidated(String expression, String message) {
        var mount = new VolumeMount();
        mount.setSubPathExpr(expression);
        var env = Map.of("UP", "..", "ABS", "/tmp", "EMPTY", "");

        assertEquals(
                message,
                assertThrows(
                                ContainerConfigException.class,
                                () -> ContainerMounts.subPath(mount, env))
                        .getMessage());
    }

    @Test
    void memoryVolumeIsNoLargerThanThePodOrTheNode() {
        var unlimited = new EmptyDirVolumeSource();
        Pod limited =
                FakeNode.pod(
                        "u",
                        """
                        `initContainers`:[{`restartPolicy`:`Always`,`resources`:{`limits`:{`memory`:`1k`}}}],
                        `containers`:[{`resources`:{`limits`:{`memory`:`2k`}}}]
                        """);

        assertEquals(3000, MemoryVolumeSize.bytes(limited, unlimited, FakeNode.ALLOCATABLE));
        assertEquals(
                1 << 30,
                MemoryVolumeSize.bytes(
                        FakeNode.pod("u", "`containers`:[{}]"), unlimited, FakeNode.ALLOCATABLE));
    }

    @Test
    void tearDownRemovesAnyDepthAndAnyNameButFollowsNoSymlink() throws Exception {
        volumes.setUp(FakeNode.pod("u", "`volumes`:[{`name`:`e`,`emptyDir`:{}}]"));
        Path kept =
                Files.writeString(Files.createDirectory(root.resolve("host")).resolve("kept"), "x");
        Descriptor current = Descriptor.openTrusted(FileName.of(root + "/pods/u/volumes"));
        for (int i = 0; i < 1100; i++) {
            try (var wide = current.ensureDirectory(FileName.of("wide" + i), 0700)) {
                wide.createLink(FileName.of("link"), FileName.of(kept.getParent().toString()));
            }
        }
        for (int i = 0; i < 3000; i++) {
            try (var parent = current) {
                current = parent.ensureDirectory(FileName.of(new byte[] {-1, '\n', ' '}), 0700);
            }
        }
        current.close();
        assertEquals(Set.of("u"), volumes.podsOnDisk());

        volumes.tearDown("u");
        volumes.tearDown("u");

        assertEquals(Set.of(), volumes.podsOnDisk());
        assertTrue(Files.exists(kept));
        assertThrows(VolumeException.class, () -> volumes.tearDown("../host"));
    }

    @Test
    void filesThatAreTooLargeTogetherFailTheMount() throws Exception {
        node.put(ConfigMap.class, "c", "`data`:{`k`:`" + "x".repeat(1 << 19) + "`}");
        String items =
                IntStream.range(0, 65)
                        .mapToObj(i -> "{`key`:`k`,`path`:`" + i + "`}")
                        .collect(Collectors.joining(","));
        Pod pod = FakeNode.pod("u", CONFIG.formatted(",`items`:[" + items + "]"));

        assertEquals(
                "MountVolume.SetUp failed for volume \"v\" : the volume's files exceed the limit of 32 MiB",
                assertThrows(VolumeException.class, () -> volumes.setUp(pod)).getMessage());
        assertEquals(List.of(), names(config));
    }

    @Test
    void podWithoutVolumesHasADirectory() throws Exception {
        volumes.setUp(FakeNode.pod("u", ""));
        assertEquals(Set.of("u"), volumes.podsOnDisk());
    }

    @Test
    void devicesEnvironmentFilesAndSharedClaimsCountAsUse() {
        Pod pod =
                FakeNode.pod(
                        "u",
                        """
                        `initContainers`:[{`volumeDevices`:[{`name`:`disk`}]}],
                        `containers`:[{`env`:[{`valueFrom`:{`fileKeyRef`:{`volumeName`:`env`}}}]}],
                        `volumes`:[{`name`:`env`,`emptyDir`:{}},{`name`:`spare`,`emptyDir`:{}},
                          {`name`:`disk`,`persistentVolumeClaim`:{`claimName`:`a`}},
                          {`name`:`alias`,`persistentVolumeClaim`:{`claimName`:`a`}},
                          {`name`:`other`,`persistentVolumeClaim`:{`claimName`:`b`}}]
                        """);
        assertEquals(
                List.of("env", "disk", "alias"),
                UsedVolumes.retainIn(pod).getSpec().getVolumes().stream()
                        .map(Volume::getName)
                        .toList());
    }
}

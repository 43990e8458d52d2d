package io.trireme.node.kubelet.volume;

import static io.trireme.node.kubelet.volume.VolumeManagerTest.mode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.node.kubelet.env.ContainerConfigException;
import io.trireme.node.kubelet.reference.FakeNode;
import io.trireme.node.linux.Commands;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The volumes that the kubelet itself provides, with real mounts; see {@link Scenarios}. */
final class MountScenarios implements AutoCloseable {
    private static final String TOKEN_VOLUME =
            """
            `serviceAccountName`:`app`,`containers`:[{`securityContext`:{`runAsUser`:1000}}],
            `volumes`:[{`name`:`v`,`projected`:{`sources`:[
              {`serviceAccountToken`:{`path`:`token`,`audience`:`vault`,`expirationSeconds`:1000}},
              {`downwardAPI`:{`items`:[{`path`:`labels`,`fieldRef`:{`fieldPath`:`metadata.labels`}}]}}]}}]
            """;

    private final Path root;
    private final Commands commands = new Commands();
    private final FakeNode node;
    private TokenIssuer issuer;
    private VolumeManager volumes;

    MountScenarios(Path root) {
        this.root = root;
        node = new FakeNode(next -> issuer = new TokenIssuer(next, this::now));
        restartAgent();
    }

    @Override
    public void close() {
        node.close();
    }

    private Instant now() {
        return node.now.get();
    }

    private void restartAgent() {
        volumes =
                new VolumeManager(
                        root.resolve("pods"), node.context, node.objects, FakeNode.ALLOCATABLE);
    }

    private Path volume(String plugin) {
        return root.resolve("pods/u/volumes/kubernetes.io~" + plugin + "/v");
    }

    private List<String> mountsBelow(Path directory) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/mounts")).stream()
                .filter(line -> line.contains(" " + directory + "/"))
                .toList();
    }

    private Path subPath(Pod pod, String subPath) {
        var container =
                FakeNode.parse(
                        Container.class,
                        "{`name`:`c`,`volumeMounts`:[{`name`:`v`,`mountPath`:`/v`,`subPathExpr`:`$(P)`}]}");
        return Path.of(
                volumes.mounts(pod, container, Map.of("P", subPath)).getFirst().getHostPath());
    }

    private Pod setUp(String spec) throws InterruptedException {
        Pod pod = FakeNode.pod("u", spec);
        volumes.setUp(pod);
        return pod;
    }

    public void secretIsOnTmpfsAndBelongsToTheFsGroup() throws Exception {
        node.put(Secret.class, "s", "`data`:{`k`:`eA==`}");
        String spec =
                """
                `securityContext`:{`fsGroup`:1234},`volumes`:[{`name`:`v`,`secret`:{`secretName`:`s`,
                `defaultMode`:256,`items`:[{`key`:`k`,`path`:`d/k`},{`key`:`k`,`path`:`ü`}]}}]
                """;
        setUp(spec);
        restartAgent();
        setUp(spec);

        assertEquals(1, mountsBelow(root).size());
        assertTrue(mountsBelow(root).getFirst().startsWith("tmpfs " + volume("secret")));
        assertEquals("440", mode(volume("secret").resolve("d/k")));
        assertEquals("2755", mode(volume("secret").resolve("d")));
        assertEquals(1234, Files.getAttribute(volume("secret").resolve("d/k"), "unix:gid"));
        assertTrue(
                commands.run("ls", "--show-control-chars", volume("secret").toString())
                        .contains("ü"));
        volumes.tearDown("u");
        assertEquals(List.of(), mountsBelow(root));
    }

    public void hugePagesVolumeIsAHugetlbfsOfTheRequestedSize() throws Exception {
        String spec =
                """
                `containers`:[{`resources`:{`limits`:{`hugepages-2Mi`:`4Mi`,`hugepages-1Gi`:`1Gi`}}}],
                `volumes`:[{`name`:`v`,`emptyDir`:{`medium`:`HugePages-2Mi`}}]
                """;
        setUp(spec);
        restartAgent();
        setUp(spec);

        assertEquals(1, mountsBelow(root).size());
        assertTrue(mountsBelow(root).getFirst().matches("hugetlbfs .*mode=1777.*pagesize=2M.*"));
        volumes.tearDown("u");
        assertEquals(List.of(), mountsBelow(root));
    }

    public void emptyDirsKeepTheirContentsAndMemoryHasItsLimit() throws Exception {
        String spec =
                """
                `securityContext`:{`fsGroup`:7},`volumes`:[{`name`:`d`,`emptyDir`:{}},
                {`name`:`v`,`emptyDir`:{`medium`:`Memory`,`sizeLimit`:`64Ki`}}]
                """;
        setUp(spec);
        Path file = Files.writeString(volume("empty-dir").resolve("f"), "x");
        restartAgent();
        setUp(spec);

        assertEquals("x", Files.readString(file));
        assertEquals(7, Files.getAttribute(file, "unix:gid"));
        assertEquals("3777", mode(volume("empty-dir")));
        assertEquals("2777", mode(volume("empty-dir").resolveSibling("d")));
        assertThrows(IOException.class, () -> Files.write(file, new byte[65 * 1024]));
    }

    public void tokenIsBoundKeptOverARestartAndRotatedAtEightyPercent() throws Exception {
        Pod pod = FakeNode.pod("u", TOKEN_VOLUME);
        Path file = volume("projected").resolve("token");
        assertEquals(Optional.of(Duration.ofSeconds(800)), volumes.setUp(pod));
        String first = Files.readString(file);
        assertEquals("600", mode(file));
        assertEquals(1000, Files.getAttribute(file, "unix:uid"));
        assertEquals(
                List.of(
                        FakeNode.parse(
                                JsonNode.class,
                                "{`audiences`:[`vault`],`expirationSeconds`:1000,`boundObjectRef`:{`apiVersion`:`v1`,`kind`:`Pod`,`name`:`web`,`uid`:`u`}}")),
                issuer.requests);

        node.now.set(now().plusSeconds(799));
        restartAgent();
        assertEquals(Optional.of(Duration.ofSeconds(1)), volumes.setUp(pod));
        assertEquals(first, Files.readString(file));

        node.now.set(now().plusSeconds(1));
        assertEquals(Optional.of(Duration.ofSeconds(800)), volumes.setUp(pod));
        assertNotEquals(first, Files.readString(file));
    }

    public void failedRotationKeepsTheTokenAndUpdatesOtherFiles() throws Exception {
        Pod pod = setUp(TOKEN_VOLUME);
        String first = Files.readString(volume("projected").resolve("token"));
        node.now.set(now().plusSeconds(900));
        issuer.reachable = false;
        pod.getMetadata().setLabels(Map.of("b", "x\"\n", "a", "1"));

        assertEquals(Optional.of(Duration.ofSeconds(10)), volumes.setUp(pod));

        assertEquals(first, Files.readString(volume("projected").resolve("token")));
        assertEquals(
                "a=\"1\"\nb=\"x\\\"\\n\"", Files.readString(volume("projected").resolve("labels")));
    }

    public void projectedVolumeNamesAllItsProblems() {
        String spec =
                "`volumes`:[{`name`:`v`,`projected`:{`sources`:[{`secret`:{`name`:`s`}},{`clusterTrustBundle`:{`path`:`p`}}]}}]";

        assertEquals(
                "MountVolume.SetUp failed for volume \"v\" : [secret \"s\" not found, projected source clusterTrustBundle is not supported yet]",
                assertThrows(VolumeException.class, () -> setUp(spec)).getMessage());
    }

    public void subPathOfAConfigMapChangesOnlyWithANewContainer() throws Exception {
        node.put(ConfigMap.class, "c", "`data`:{`k`:`1`}");
        Pod pod = setUp("`volumes`:[{`name`:`v`,`configMap`:{`name`:`c`}}]");
        Path mounted = subPath(pod, "k");
        node.put(ConfigMap.class, "c", "`data`:{`k`:`2`}");
        volumes.setUp(pod);

        assertEquals("1", Files.readString(mounted));
        assertEquals("2", Files.readString(subPath(pod, "k")));
        assertEquals("2", Files.readString(subPath(pod, "k")));
        assertEquals(1, mountsBelow(root).size());
    }

    public void subPathStaysInsideItsVolume() throws Exception {
        Pod pod = setUp("`volumes`:[{`name`:`v`,`emptyDir`:{}}]");
        Path volume = volume("empty-dir");
        Path outside = Files.createDirectory(root.resolve("outside"));
        Files.writeString(subPath(pod, "a/b").resolve("f"), "inside");
        assertEquals("777", mode(volume.resolve("a/b")));
        Files.createSymbolicLink(volume.resolve("a/relative"), Path.of("../a/b"));
        Files.createSymbolicLink(volume.resolve("a/absolute"), volume.toRealPath().resolve("a"));
        Files.createSymbolicLink(volume.resolve("out"), outside);
        Files.createSymbolicLink(volume.resolve("up"), Path.of("a/../.."));
        Files.createSymbolicLink(volume.resolve("loop"), Path.of("loop"));

        assertEquals("inside", Files.readString(subPath(pod, "a/absolute/relative/f")));
        for (String path : List.of("out", "out/new", "up", "loop", "a/b/f/below", "a\0b")) {
            assertThrows(ContainerConfigException.class, () -> subPath(pod, path), path);
        }
        assertFalse(Files.exists(outside.resolve("new")));

        Path mounted = subPath(pod, "a/b");
        Files.move(volume.resolve("a/b"), volume.resolve("moved"));
        Files.createSymbolicLink(volume.resolve("a/b"), outside);
        assertEquals("inside", Files.readString(mounted.resolve("f")));
    }

    public void tearDownLeavesTheHostsFilesAndMountsAlone() throws Exception {
        Path host = Files.createDirectory(root.resolve("host"));
        commands.run("mount", "-t", "tmpfs", "--make-shared", "tmpfs", host.toString());
        Pod pod =
                setUp(
                        "`volumes`:[{`name`:`v`,`hostPath`:{`path`:`"
                                + host
                                + "`}},{`name`:`e`,`emptyDir`:{}}]");
        Path mounted = subPath(pod, "sub");
        Path nested = Files.createDirectory(host.resolve("sub/nested"));
        commands.run("mount", "-t", "tmpfs", "tmpfs", nested.toString());
        Files.writeString(nested.resolve("f"), "kept");
        assertEquals("kept", Files.readString(mounted.resolve("nested/f")));
        Path stacked =
                Files.createDirectory(volume("empty-dir").resolveSibling("e").resolve("a b"));
        commands.run("mount", "--bind", nested.toString(), stacked.toString());
        commands.run(
                "mount",
                "--bind",
                "--make-private",
                host.toString(),
                Files.createDirectory(stacked.resolveSibling("c")).toString());

        volumes.tearDown("u");

        assertEquals(Set.of(), volumes.podsOnDisk());
        assertEquals(List.of(), mountsBelow(root.resolve("pods")));
        assertEquals("kept", Files.readString(nested.resolve("f")));
    }
}

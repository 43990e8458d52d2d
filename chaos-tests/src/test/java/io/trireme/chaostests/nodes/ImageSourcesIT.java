package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;

/** Images that come from archives, mirrors and other nodes. */
@Tag("root")
@ExtendWith(SharedNodes.class)
final class ImageSourcesIT {
    private static final String REGISTRY = TestRegistry.HOST + ":5444";

    /** Nothing listens there. */
    private static final String DEAD_REGISTRY = TestRegistry.HOST + ":5445";

    private static final String SERVER_LABEL = "node-role.kubernetes.io/control-plane";

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private final Path directory;

    ImageSourcesIT(RealNodes nodes, TestNamespace namespace) throws IOException {
        this.nodes = nodes;
        this.namespace = namespace;
        this.directory = Files.createDirectory(nodes.cluster().folder().resolve(namespace.name()));
    }

    /** The servers of a local cluster have no nodes, so none would vouch for a tag. */
    @BeforeEach
    void trustNode3() throws Exception {
        namespace.kubectl("label", "node", "node-3", SERVER_LABEL + "=");
    }

    @AfterEach
    void cleanUp() throws Exception {
        namespace.kubectl("label", "node", "node-3", SERVER_LABEL + "-");
        for (String node : RealNodes.NAMES) {
            Files.deleteIfExists(archiveOn(node));
        }
        Files.deleteIfExists(nodes.cluster().folder().resolve("registries.yaml"));
    }

    @Test
    void archivedImageRunsAndReachesANodeWithoutTheArchive() throws Exception {
        String image = DEAD_REGISTRY + "/" + namespace.name() + ":1";
        TestImages.writeDockerArchive(directory, image);
        byte[] plain = Files.readAllBytes(directory.resolve("app.tar"));
        createPod("first", "node-1", image, "Never", "");
        createPod("second", "node-3", image, "Never", "");

        Files.write(archiveOn("node-1"), Arrays.copyOf(plain, plain.length / 2));
        Files.copy(directory.resolve("app.tar.gz"), archiveOn("node-3"));
        awaitNodeEvent("node-1", "ImageArchiveFailed", namespace.name() + ": it is incomplete");
        Files.write(
                archiveOn("node-1"),
                Arrays.copyOfRange(plain, plain.length / 2, plain.length),
                StandardOpenOption.APPEND);
        awaitNodeEvent("node-1", "ImageArchiveImported", image);
        String id = awaitImageId("first");
        assertEquals(id, awaitImageId("second"));

        createPod("replacement", "node-2", image, "IfNotPresent", "");

        assertEquals(id, awaitImageId("replacement"));
        awaitEvent("replacement", "Pulled", "from node node-");
    }

    @Tag("add-ons")
    @Test
    void agentThatDiesDuringATransferLeavesNoNameForLayersThatAreNotUnpacked() throws Exception {
        String name = DEAD_REGISTRY + "/" + namespace.name();
        String image = name + "@" + TestImages.writeOciArchive(directory, name + ":1");
        Files.copy(directory.resolve("app.tar"), archiveOn("node-1"));
        createPod("first", "node-1", image, "Never", "");
        namespace.awaitReady("first");
        ProcessHandle agent = nodes.cluster().process("node-2-agent");

        try (var events =
                nodes.on("node-2").start("timeout", "120", "ctr", "-n=k8s.io", "events")) {
            createPod("second", "node-2", image, "IfNotPresent", "");
            // containerd announces the image, and then unpacks it.
            assertTrue(
                    events.awaitLine(line -> line.contains("/images/create"), TestNamespace.LIMIT)
                            .isPresent());
            List<ProcessHandle> children = agent.children().toList();
            agent.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }

        String check = nodes.on("node-2").output("ctr", "-n=k8s.io", "images", "check");
        assertTrue(
                check.lines()
                        .filter(line -> line.startsWith(name))
                        .allMatch(line -> line.strip().endsWith("true")),
                check);
        await().until(() -> !agent.isAlive());
        nodes.cluster().restart();
        assertEquals(image, awaitImageId("second"));
    }

    /** Transfers of images without a known manifest rely on this check of containerd's. */
    @Tag("add-ons")
    @Test
    void layerThatDiffersFromItsConfigurationNeverRuns() throws Exception {
        String image = DEAD_REGISTRY + "/" + namespace.name() + ":1";
        TestImages.writeDockerArchive(directory, image);
        String damage =
                "cd $0 && echo other >name && tar cf layer.tar sleep name && tar cf app.tar *.json layer.tar";
        Programs.HOST.output("sh", "-ec", damage, directory.toString());

        Files.copy(directory.resolve("app.tar"), archiveOn("node-2"));
        awaitNodeEvent("node-2", "ImageArchiveFailed", "wrong diff id");
        createPod("damaged", "node-2", image, "Never", "");

        await().until(() ->
                has(namespace.events("damaged"), "Failed", "wrong diff id")
                        || has(namespace.events("damaged"), "ErrImageNeverPull", image));
    }

    @Tag("add-ons")
    @Test
    void ociArchiveIsFoundByItsShortNameAndItsDigest() throws Exception {
        String name = namespace.name();
        String digest = TestImages.writeOciArchive(directory, name + ":1");

        Files.copy(directory.resolve("app.tar"), archiveOn("node-2"));
        createPod("by-tag", "node-2", name + ":1", "Never", "");
        createPod("by-digest", "node-2", name + "@" + digest, "Never", "");

        assertEquals("docker.io/library/" + name + "@" + digest, awaitImageId("by-digest"));
        namespace.awaitReady("by-tag");
    }

    @Tag("add-ons")
    @Test
    void privateImageComesFromANodeOnlyWhileItsRegistryIsUnavailable() throws Exception {
        String name = REGISTRY + "/team/app";
        String image = name + ":1";
        String digest = TestImages.writeOciArchive(directory, image);
        createSecret("right", "secret");
        createSecret("wrong", "guess");
        var registry = new TestRegistry(nodes, directory, REGISTRY, "secret");

        try (var _ = registry.start()) {
            configureRegistries();
            assertEquals(digest, registry.push(image));
            createPod("first", "node-1", image, "IfNotPresent", "right");
            namespace.awaitReady("first");
            createPod("second", "node-3", image, "IfNotPresent", "right");
            createPod("mirrored", "node-3", DEAD_REGISTRY + "/team/app:1", "Always", "right");
            createPod("pinned", "node-1", name + "@" + digest, "IfNotPresent", "right");
            namespace.awaitReady("second");
            namespace.awaitReady("mirrored");
            namespace.awaitReady("pinned");

            createSecret("right", "outdated");
            createPod("rejected", "node-2", image, "IfNotPresent", "right");
            awaitEvent("rejected", "Failed", "401 Unauthorized");
            assertNoEvent("rejected", "RegistryUnavailable");
            namespace.kubectl("delete", "pod", "rejected");
        }

        createPod("always", "node-2", image, "Always", "right");
        createPod("no-secret", "node-2", image, "IfNotPresent", "wrong");
        awaitEvent("always", "Failed", "connection refused");
        assertNoEvent("always", "RegistryUnavailable");
        awaitEvent("no-secret", "ImageTransferFailed", "with the same pull secrets");
        namespace.kubectl("delete", "pod", "always", "no-secret");

        createPod("by-digest", "node-2", name + "@" + digest, "IfNotPresent", "right");
        assertEquals(name + "@" + digest, awaitImageId("by-digest"));
        awaitEvent("by-digest", "Pulled", "from node node-1");
        assertEquals("200", statusOfRequestFromNode2("by-digest", name + "@" + digest, digest));
        assertEquals("403", statusOfRequestFromNode2("second", image, digest));

        nodes.onGateway()
                .output(
                        "nft",
                        "add table inet images; add chain inet images in { type filter hook input priority 0; }; add rule inet images in tcp dport 5444 drop");
        try {
            createPod("replacement", "node-2", image, "IfNotPresent", "right");
            assertEquals(name + "@" + digest, awaitImageId("replacement"));
            awaitEvent("replacement", "RegistryUnavailable", "it does not respond");
            awaitEvent("replacement", "Pulled", "from node node-");
        } finally {
            nodes.onGateway().output("nft", "delete table inet images");
        }
    }

    /** The nodes trust the registry, and use it as a mirror, by their registries.yaml alone. */
    private void configureRegistries() throws IOException {
        Files.writeString(
                nodes.cluster().folder().resolve("registries.yaml"),
                """
                registries:
                  %1$s: {ca: %2$s/tls.crt}
                  %3$s: {mirrors: ['https://%1$s']}
                """
                        .formatted(REGISTRY, namespace.name(), DEAD_REGISTRY));
        for (String registry : List.of(REGISTRY, DEAD_REGISTRY)) {
            Path hosts = nodes.cluster().folder().resolve("certs.d/" + registry + "/hosts.toml");
            await().until(() -> Files.exists(hosts));
        }
    }

    private void createSecret(String name, String password) throws Exception {
        TestRegistry.createSecret(namespace, name, TestRegistry.HOST + ":*", password);
    }

    private void createPod(String name, String node, String image, String policy, String secret) {
        namespace.create(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s}
                spec:
                  nodeName: %s
                  terminationGracePeriodSeconds: 1
                  imagePullSecrets: [%s]
                  containers: [{name: main, image: '%s', imagePullPolicy: %s, command: [/sleep, '3600']}]
                """
                        .formatted(
                                name,
                                node,
                                secret.isEmpty() ? "" : "{name: " + secret + "}",
                                image,
                                policy));
    }

    private Path archiveOn(String node) throws IOException {
        return Files.createDirectories(nodes.file(node, "/var/lib/trireme-images"))
                .resolve(namespace.name());
    }

    private String statusOfRequestFromNode2(String pod, String image, String digest)
            throws Exception {
        return nodes.on("node-2")
                .output(
                        "curl",
                        "--silent",
                        "--noproxy",
                        "*",
                        "--cacert",
                        "/var/lib/trireme/agent/ca.crt",
                        "--cert",
                        "/var/lib/trireme/agent/kubelet-client.pem",
                        "--output",
                        "/dev/null",
                        "--write-out",
                        "%{http_code}",
                        "https://%s:10250/images/%s?namespace=%s&pod=%s&image=%s"
                                .formatted(
                                        nodes.address("node-1"),
                                        digest,
                                        namespace.name(),
                                        pod,
                                        image));
    }

    private String awaitImageId(String pod) {
        return namespace.awaitReady(pod).getStatus().getContainerStatuses().getFirst().getImageID();
    }

    private void awaitEvent(String pod, String reason, String text) {
        await().untilAsserted(() -> {
            List<String> events = namespace.events(pod);
            assertTrue(has(events, reason, text), events::toString);
        });
    }

    private void assertNoEvent(String pod, String reason) {
        List<String> events = namespace.events(pod);
        assertFalse(has(events, reason, ""), events::toString);
    }

    private void awaitNodeEvent(String node, String reason, String text) {
        var about =
                nodes.client()
                        .v1()
                        .events()
                        .inAnyNamespace()
                        .withField("involvedObject.name", node);
        await().untilAsserted(() -> {
            List<String> events =
                    about.list().getItems().stream()
                            .map(one -> one.getReason() + ": " + one.getMessage())
                            .toList();
            assertTrue(has(events, reason, text), events::toString);
        });
    }

    private static boolean has(List<String> events, String reason, String text) {
        return events.stream()
                .anyMatch(event -> event.startsWith(reason + ": ") && event.contains(text));
    }
}

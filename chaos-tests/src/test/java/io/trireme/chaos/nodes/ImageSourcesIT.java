package io.trireme.chaos.nodes;

import static io.trireme.chaos.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.chaos.cluster.RunningCommand;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.AfterEach;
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
    /** In the cluster's own network namespace, so its ports are free. */
    private static final String HOST = "172.30.0.11";

    private static final String REGISTRY = HOST + ":5444";

    /** Nothing listens there. */
    private static final String DEAD_REGISTRY = HOST + ":5445";

    private static final String ARCHITECTURE =
            System.getProperty("os.arch").replace("aarch64", "arm64");

    /** Writes an image as {@code docker save} did before version 25. */
    private static final String DOCKER_ARCHIVE =
            """
    cd "$0" && cp "$(command -v busybox)" sleep && echo "$1" >name && tar cf layer.tar sleep name
    printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' "$2" "$(sha256sum layer.tar)" >config.json
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >manifest.json
    tar cf app.tar manifest.json config.json layer.tar && gzip -1 -k app.tar
    """;

    /** Writes an OCI archive for two platforms, and prints the digest of its index. */
    private static final String OCI_ARCHIVE =
            """
    cd "$0" && mkdir -p blobs/sha256 && cp "$(command -v busybox)" sleep && echo "$1" >name
    blob() {
      cat >"$1" && sum=$(sha256sum "$1" | cut -c-64) && cp "$1" "blobs/sha256/$sum"
      printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$1" "$sum" "$(wc -c <"$1")"
    }
    head -c 30000000 /dev/urandom >filler
    tar cf layer.tar sleep name filler && layer=$(gzip -1 <layer.tar | blob layer.v1.tar+gzip)
    for arch in 386 "$2"; do
      config=$(printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' "$arch" "$(sha256sum layer.tar)" | blob config.v1+json)
      manifest=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{%s},"layers":[{%s}]}' "$config" "$layer" | blob manifest.v1+json)
      entries="$entries${entries:+,}{$manifest,\\"platform\\":{\\"os\\":\\"linux\\",\\"architecture\\":\\"$arch\\"}}"
    done
    index=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[%s]}' "$entries" | blob index.v1+json)
    printf '{"schemaVersion":2,"manifests":[{%s,"annotations":{"org.opencontainers.image.ref.name":"%s"}}]}' "$index" "$1" >index.json
    echo '{"imageLayoutVersion":"1.0.0"}' >oci-layout
    tar cf app.tar oci-layout index.json blobs
    printf 'sha256:%.64s' "$(sha256sum index.v1+json)"
    """;

    private final RealNodes nodes;
    private final TestNamespace namespace;
    private final Path directory;

    ImageSourcesIT(RealNodes nodes, TestNamespace namespace) throws IOException {
        this.nodes = nodes;
        this.namespace = namespace;
        this.directory = Files.createDirectory(nodes.cluster().folder().resolve(namespace.name()));
    }

    @AfterEach
    void removeFiles() throws IOException {
        for (String node : RealNodes.NAMES) {
            Files.deleteIfExists(archiveOn(node));
        }
        Files.deleteIfExists(nodes.cluster().folder().resolve("registries.yaml"));
    }

    @Test
    void archivedImageRunsAndReachesANodeWithoutTheArchive() throws Exception {
        String image = DEAD_REGISTRY + "/" + namespace.name() + ":1";
        Programs.HOST.output(
                "sh", "-ec", DOCKER_ARCHIVE, directory.toString(), image, ARCHITECTURE);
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

    /** Transfers of images without a known manifest rely on this check of containerd's. */
    @Tag("add-ons")
    @Test
    void layerThatDiffersFromItsConfigurationNeverRuns() throws Exception {
        String image = DEAD_REGISTRY + "/" + namespace.name() + ":1";
        String damage =
                "echo other >name && tar cf layer.tar sleep name && tar cf app.tar *.json layer.tar";
        Programs.HOST.output(
                "sh", "-ec", DOCKER_ARCHIVE + damage, directory.toString(), image, ARCHITECTURE);

        Files.copy(directory.resolve("app.tar"), archiveOn("node-2"));
        awaitNodeEvent("node-2", "ImageArchiveFailed", "wrong diff id");
        createPod("damaged", "node-2", image, "Never", "");

        await().until(
                        () ->
                                has(namespace.events("damaged"), "Failed", "wrong diff id")
                                        || has(
                                                namespace.events("damaged"),
                                                "ErrImageNeverPull",
                                                image));
    }

    @Tag("add-ons")
    @Test
    void ociArchiveIsFoundByItsShortNameAndItsDigest() throws Exception {
        String name = namespace.name();
        String digest = writeOciArchive(name + ":1");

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
        String digest = writeOciArchive(image);
        createSecret("right", "secret");
        createSecret("wrong", "guess");

        try (var _ = startRegistry()) {
            push(image);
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

    private String writeOciArchive(String image) throws Exception {
        return Programs.HOST.output(
                "sh", "-ec", OCI_ARCHIVE, directory.toString(), image, ARCHITECTURE);
    }

    /** The nodes trust the registry, and use it as a mirror, by their registries.yaml alone. */
    private RunningCommand startRegistry() throws Exception {
        AddOns.certify(directory, "IP:" + HOST);
        Files.writeString(
                nodes.cluster().folder().resolve("registries.yaml"),
                """
                registries:
                  %1$s: {ca: %2$s/tls.crt}
                  %3$s: {mirrors: ['https://%1$s']}
                """
                        .formatted(REGISTRY, namespace.name(), DEAD_REGISTRY));
        Files.writeString(
                directory.resolve("users"),
                "ci:" + OpenBSDBCrypt.generate("secret".toCharArray(), new byte[16], 4));
        Path config =
                Files.writeString(
                        directory.resolve("registry.yaml"),
                        """
    version: 0.1
    storage: {filesystem: {rootdirectory: %1$s/data}}
    auth: {htpasswd: {realm: test, path: %1$s/users}}
    http: {addr: '%2$s', tls: {certificate: %1$s/tls.crt, key: %1$s/tls.key}}
    """
                                .formatted(directory, REGISTRY));
        return nodes.onGateway()
                .start(AddOns.require("docker-registry", "Debian"), "serve", config.toString());
    }

    /** Pushes from a namespace of containerd that pods do not use. */
    private void push(String image) throws Exception {
        await().until(() -> nodes.onGateway().output("ss", "-ltn").contains(REGISTRY));
        for (String registry : List.of(REGISTRY, DEAD_REGISTRY)) {
            Path hosts = nodes.cluster().folder().resolve("certs.d/" + registry + "/hosts.toml");
            await().until(() -> Files.exists(hosts));
        }
        String script =
                """
                cd "$0" && ctr images import --all-platforms --no-unpack app.tar
                ctr images push --user ci:secret --hosts-dir "$0/../certs.d" "$1"
                """;
        nodes.on("node-1").output("sh", "-ec", script, directory.toString(), image);
    }

    private void createSecret(String name, String password) throws Exception {
        namespace.kubectl("delete", "secret", name, "--ignore-not-found");
        namespace.kubectl(
                "create",
                "secret",
                "docker-registry",
                name,
                "--docker-server=" + HOST + ":*",
                "--docker-username=ci",
                "--docker-password=" + password);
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
        await().untilAsserted(
                        () -> {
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
        await().untilAsserted(
                        () -> {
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

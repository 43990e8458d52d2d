package io.trireme.chaos.nodes;

import static io.trireme.chaos.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.chaos.cluster.RunningCommand;

import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Pulls from a real registry with TLS and a password. Only node-1 has the image beforehand. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class RegistryIT {
    /** In the cluster's own network namespace, so the port is free. */
    private static final String HOST = "172.30.0.11";

    private static final String REGISTRY = HOST + ":5443";
    private static final String IMAGE = REGISTRY + "/team/app";
    private static final String PASSWORD = "p:a ss/word";

    private final RealNodes nodes;
    private final TestNamespace namespace;

    RegistryIT(RealNodes nodes, TestNamespace namespace) {
        this.nodes = nodes;
        this.namespace = namespace;
    }

    @Test
    void podsPullWithTheirSecretsAndFailuresAreExplained() throws Exception {
        Path directory = Files.createDirectory(nodes.cluster().folder().resolve(namespace.name()));
        createSecret("right", PASSWORD);
        createSecret("wrong", "guess");

        try (var _ = startRegistry(directory)) {
            String digest = push(directory);
            createPod("by-tag", ":1", "right");
            createPod("by-digest", "@" + digest, "right");
            createPod("second-secret", ":1", "wrong", "right");
            createPod("wrong-password", ":1", "wrong");
            createPod("missing-tag", ":2", "right");

            for (String pod : List.of("by-tag", "by-digest", "second-secret")) {
                var status =
                        namespace.awaitReady(pod).getStatus().getContainerStatuses().getFirst();
                assertEquals(IMAGE + "@" + digest, status.getImageID());
            }
            awaitPullFailure("wrong-password", "401 Unauthorized");
            awaitPullFailure("missing-tag", IMAGE + ":2: not found");
        }
        createPod("registry-down", ":1", "right");
        awaitPullFailure("registry-down", REGISTRY + ": connect: connection refused");
    }

    private RunningCommand startRegistry(Path directory) throws Exception {
        AddOns.certify(directory, "IP:" + HOST);
        Path trusted =
                Files.createDirectories(nodes.cluster().folder().resolve("certs.d/" + REGISTRY));
        Files.write(trusted.resolve("ca.crt"), Files.readAllBytes(directory.resolve("tls.crt")));
        Files.writeString(
                directory.resolve("users"),
                "ci:" + OpenBSDBCrypt.generate(PASSWORD.toCharArray(), new byte[16], 4));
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

    /** Pushes an image that has only {@code /sleep}, and returns its digest. */
    private String push(Path directory) throws Exception {
        await().until(() -> nodes.onGateway().output("ss", "-ltn").contains(REGISTRY));
        String script =
                """
    cd "$0" && cp "$(command -v busybox)" sleep && tar cf layer.tar sleep
    printf '{"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["sha256:%.64s"]}}' "$3" "$(sha256sum layer.tar)" >config.json
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$1" >manifest.json
    tar c layer.tar config.json manifest.json | ctr images import --no-unpack - >&2
    ctr images push --user "ci:$2" --hosts-dir ../certs.d "$1" >&2
    ctr images list | grep -o 'sha256:[0-9a-f]*'
    """;
        String architecture = System.getProperty("os.arch").replace("aarch64", "arm64");
        return nodes.on("node-1")
                .output(
                        "sh",
                        "-ec",
                        script,
                        directory.toString(),
                        IMAGE + ":1",
                        PASSWORD,
                        architecture);
    }

    private void createSecret(String name, String password) throws Exception {
        namespace.kubectl(
                "create",
                "secret",
                "docker-registry",
                name,
                "--docker-server=" + REGISTRY,
                "--docker-username=ci",
                "--docker-password=" + password);
    }

    private void createPod(String name, String version, String... secrets) {
        namespace.create(
                """
    apiVersion: v1
    kind: Pod
    metadata: {name: %s}
    spec:
      nodeName: node-2
      terminationGracePeriodSeconds: 1
      imagePullSecrets: %s
      containers: [{name: main, image: '%s', imagePullPolicy: Always, command: [/sleep, '3600']}]
    """
                        .formatted(
                                name,
                                Stream.of(secrets).map("{name: %s}"::formatted).toList(),
                                IMAGE + version));
    }

    private void awaitPullFailure(String pod, String cause) {
        await().until(
                        () -> namespace.events(pod),
                        events ->
                                events.stream()
                                        .anyMatch(
                                                event ->
                                                        event.startsWith(
                                                                        "Failed: Failed to pull image")
                                                                && event.contains(cause)));
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Pulls from a real registry with TLS and a password. Only node-1 has the image beforehand. */
@Tag("add-ons")
@Tag("root")
@ExtendWith(SharedNodes.class)
final class RegistryIT {
    private static final String REGISTRY = TestRegistry.HOST + ":5443";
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
        TestRegistry.createSecret(namespace, "right", REGISTRY, PASSWORD);
        TestRegistry.createSecret(namespace, "wrong", REGISTRY, "guess");
        TestImages.writeDockerArchive(directory, IMAGE + ":1");
        var registry = new TestRegistry(nodes, directory, REGISTRY, PASSWORD);

        try (var _ = registry.start()) {
            trust(directory.resolve("tls.crt"));
            String digest = registry.push(IMAGE + ":1");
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

            createPod("stranger", "IfNotPresent", ":1", List.of("wrong"));
            createPod("stranger-by-digest", "IfNotPresent", "@" + digest, List.of("wrong"));
            awaitPullFailure("stranger", "401 Unauthorized");
            awaitPullFailure("stranger-by-digest", "401 Unauthorized");
        }
        createPod("registry-down", ":1", "right");
        awaitPullFailure("registry-down", REGISTRY + ": connect: connection refused");
        createPod("owner", "IfNotPresent", ":1", List.of("right"));
        namespace.awaitReady("owner");
        createPod("no-secret", "IfNotPresent", ":1", List.of());
        awaitPullFailure("no-secret", "connection refused");
    }

    /** containerd reads a registry's CA from its directory, without the agent's help. */
    private void trust(Path certificate) throws IOException {
        Path trusted =
                Files.createDirectories(nodes.cluster().folder().resolve("certs.d/" + REGISTRY));
        Files.write(trusted.resolve("ca.crt"), Files.readAllBytes(certificate));
    }

    private void createPod(String name, String version, String... secrets) {
        createPod(name, "Always", version, List.of(secrets));
    }

    private void createPod(String name, String policy, String version, List<String> secrets) {
        namespace.create(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %s}
                spec:
                  nodeName: node-2
                  terminationGracePeriodSeconds: 1
                  imagePullSecrets: %s
                  containers: [{name: main, image: '%s', imagePullPolicy: %s, command: [/sleep, '3600']}]
                """
                        .formatted(
                                name,
                                secrets.stream().map("{name: %s}"::formatted).toList(),
                                IMAGE + version,
                                policy));
    }

    private void awaitPullFailure(String pod, String cause) {
        await().until(
                        () -> namespace.events(pod),
                        events ->
                                events.stream()
                                        .anyMatch(event ->
                                                event.startsWith("Failed: Failed to pull image")
                                                        && event.contains(cause)));
    }
}

package io.trireme.node.kubelet.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.reference.FakeNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The node's file, and providers that are shell scripts. */
@Tag("linux")
final class NodeCredentialsTest {
    private static final String CONFIG =
            """
            apiVersion: kubelet.config.k8s.io/v1
            kind: CredentialProviderConfig
            providers:
            - name: login
              apiVersion: credentialprovider.kubelet.k8s.io/v1
              matchImages: ["*.example"]
              defaultCacheDuration: 1h
              args: [robot]
              env: [{name: WORD, value: hunter2}]
            """;
    private static final String SCRIPT =
            """
            cat >>"$0.requests"
            cat <<END
            {"kind": "CredentialProviderResponse", "apiVersion": "credentialprovider.kubelet.k8s.io/v1",
             "cacheKeyType": "KEY", "cacheDuration": null, "auth": {"*.example": {"username": "$1", "password": "$WORD"}}}
            END
            """;

    @TempDir Path root;
    private final List<String> failures = new ArrayList<>();

    private List<CredentialProviderConfig> providers(String config, String script)
            throws IOException {
        assertTrue(
                Files.writeString(root.resolve("login"), "#!/bin/sh\n" + script)
                        .toFile()
                        .setExecutable(true));
        Path directory = Files.createDirectory(root.resolve("providers"));
        Files.writeString(directory.resolve("a.yaml"), config);
        return CredentialProviderConfig.read(directory, root);
    }

    private List<String> users(NodeCredentials node, String image) throws InterruptedException {
        return node.credentials(ImageReference.parse(image).orElseThrow(), failures::add).stream()
                .map(auth -> auth.getUsername() + ":" + auth.getPassword())
                .toList();
    }

    private static String dockerConfig(String user) {
        return "{\"auths\":{\"a.example\":{\"username\":\"" + user + "\",\"password\":\"p\"}}}";
    }

    @Test
    void pullTriesThePodsSecretThenTheFileThenTheProvider() throws Exception {
        Files.writeString(root.resolve("config.json"), dockerConfig("file"));
        var credentials =
                new NodeCredentials(root, providers(CONFIG, SCRIPT.replace("KEY", "Image")));
        var tried = new ArrayList<String>();
        InvocationHandler denyAll =
                (_, method, arguments) -> {
                    if (method.getName().equals("images")) {
                        return List.of();
                    }
                    tried.add(((Cri.PullImageRequest) arguments[0]).getAuth().getUsername());
                    throw new CriException(CriException.Kind.OTHER, "Unknown", "denied");
                };
        var runtime =
                (ContainerRuntime)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ContainerRuntime.class},
                                denyAll);
        try (var node = new FakeNode()) {
            String encoded =
                    Base64.getEncoder().encodeToString(dockerConfig("pod").getBytes(UTF_8));
            node.put(Secret.class, "s", "`data`:{`.dockerconfigjson`:`" + encoded + "`}");
            Pod pod = FakeNode.pod("u", "`imagePullSecrets`:[{`name`:`s`}]");
            var puller =
                    new ImagePuller(
                            runtime,
                            node.objects,
                            credentials,
                            new PullRecords(root, runtime, false),
                            Optional.empty());
            assertThrows(
                    CriException.class,
                    () ->
                            puller.pull(
                                    pod,
                                    new PodImages.Request("c", "a.example/app:1", "Always"),
                                    Cri.PodSandboxConfig.getDefaultInstance(),
                                    node.context.events()));
        }
        assertEquals(List.of("pod", "file", "robot"), tried);
        assertEquals(
                "{'kind':'CredentialProviderRequest','apiVersion':'credentialprovider.kubelet.k8s.io/v1','image':'a.example/app'}\n",
                Files.readString(root.resolve("login.requests")).replace('"', '\''));
    }

    @ParameterizedTest
    @CsvSource({"Image,null,3", "Registry,null,2", "Global,null,1", "Global,\"0s\",4"})
    void responseIsCachedAsItAsks(String key, String duration, int runs) throws Exception {
        var node =
                new NodeCredentials(
                        root,
                        providers(CONFIG, SCRIPT.replace("KEY", key).replace("null", duration)));
        for (String image :
                List.of("a.example/x:1", "a.example/x:2", "a.example/y", "b.example/x")) {
            assertEquals(List.of("robot:hunter2"), users(node, image));
        }
        assertEquals(List.of(), users(node, "busybox"));
        assertEquals(runs, Files.readAllLines(root.resolve("login.requests")).size());
    }

    @ParameterizedTest
    @CsvSource({
        "echo $WORD >&2; exit 3, it exited with code 3",
        "echo $WORD, its output is not JSON",
        "true, its output is not",
        "echo null, its output is not",
        "echo {}, its output is not a CredentialProviderResponse",
        "exec yes, it exited with code"
    })
    void failedProviderIsNamedAndOtherSourcesStillApply(String script, String fault)
            throws Exception {
        Files.writeString(root.resolve("config.json"), dockerConfig("file"));
        assertEquals(
                List.of("file:p"),
                users(new NodeCredentials(root, providers(CONFIG, script)), "a.example/x"));
        assertTrue(
                failures.getFirst().startsWith("credential provider login: " + fault),
                failures::toString);
        assertFalse(failures.getFirst().contains("hunter2"));
    }

    @Test
    void hangingProviderTimesOut() throws Exception {
        var provider =
                new CredentialProvider(
                        providers(CONFIG, "exec sleep 600").getFirst(), Duration.ofSeconds(1));
        var image = ImageReference.parse("a.example/x").orElseThrow();
        assertEquals(
                "it did not finish within 1 s",
                assertThrows(IOException.class, () -> provider.credentials(image)).getMessage());
    }

    @Test
    void malformedFileIsReportedWithoutItsContent() throws Exception {
        Path file = Files.writeString(root.resolve("config.json"), "hunter2");
        assertEquals(List.of(), users(new NodeCredentials(root, List.of()), "a.example/x"));
        assertEquals(List.of(file + ": it is not JSON"), failures);
    }

    @ParameterizedTest
    @CsvSource({
        "login, absent, not an executable file",
        "login, ../login, must be a file name",
        "1h, soon, defaultCacheDuration must be",
        "args, tokenAttributes, tokenAttributes is not supported",
        "[robot], robot, args must be a list",
        "[robot], [robot, a.yaml: ",
        "ProviderConfig, Other, not a CredentialProviderConfig"
    })
    void invalidConfigurationIsRejected(String right, String wrong, String fault) {
        var e =
                assertThrows(
                        IllegalArgumentException.class,
                        () -> providers(CONFIG.replace(right, wrong), ""));
        assertTrue(e.getMessage().contains(fault), e.getMessage());
    }
}

package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A node of its own, whose agent runs with other options than those of {@code trireme up}. */
@Tag("chaos")
@Tag("root")
final class NodePressureIT {
    private static final String NODE = "node-1";
    private static final String IMPORT_SPARE_IMAGE =
            """
            cd "$(mktemp -d)"
            tar cf layer.tar -T /dev/null
            printf '{"architecture":"%s","os":"linux","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
                "$0" "$(sha256sum layer.tar | cut -c1-64)" >config.json
            echo '[{"Config":"config.json","RepoTags":["localhost/spare:1"],"Layers":["layer.tar"]}]' >manifest.json
            tar cf - * | ctr --namespace=k8s.io images import -
            """;

    private static RealNodes nodes;
    private static TestNamespace namespace;
    private static List<String> agentCommand;

    @BeforeAll
    static void up() throws Exception {
        nodes = RealNodes.up(1, 1);
        namespace = TestNamespace.create(nodes);
        Path commandLine =
                Path.of("/proc/" + nodes.cluster().process(NODE + "-agent").pid() + "/cmdline");
        agentCommand =
                Stream.of(Files.readString(commandLine).split("\0"))
                        .filter(word ->
                                !word.matches("--(eviction-hard|image-gc-high-threshold)=.*"))
                        .toList();
        // It keeps the image in use.
        create("critical", "priorityClassName: system-node-critical", "sleep 1000");
        namespace.awaitReady("critical");
        nodes.cluster().stop(NODE + "-agent");
    }

    @AfterAll
    static void down() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
    }

    /** Runs a test's steps beside an agent with these options. */
    private static void withAgent(String options, Executable steps) throws Throwable {
        var command =
                new ArrayList<>(
                        List.of(
                                "nsenter",
                                "--all",
                                "--target=" + nodes.cluster().process(NODE).pid()));
        command.addAll(agentCommand);
        command.addAll(List.of(options.split(" ", -1)));
        Path log =
                Files.createDirectories(Path.of("target/cluster-logs"))
                        .resolve("NodePressureIT-agent.log");
        Process nsenter =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        try {
            steps.execute();
        } finally {
            nsenter.children().forEach(ProcessHandle::destroyForcibly);
            nsenter.waitFor();
        }
    }

    private static String manifest(String name, String spec, String script) {
        return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s, namespace: %s}
        spec:
          nodeName: node-1
          terminationGracePeriodSeconds: 1
          volumes: [{name: v, emptyDir: {sizeLimit: 1Mi}}]
          containers:
          - {name: main, image: 'localhost/trireme/busybox:1', command: [sh, -c, '%s'], volumeMounts: [{name: v, mountPath: /v}]}
          %s
        """
                .formatted(name, namespace.name(), script, spec);
    }

    private static void create(String name, String spec, String script) {
        namespace.create(manifest(name, spec, script));
    }

    private static String awaitEviction(String pod) {
        var status =
                namespace
                        .awaitPod(pod, found -> found.getStatus().getPhase().equals("Failed"))
                        .getStatus();
        assertEquals("Evicted", status.getReason());
        return status.getMessage();
    }

    private static String images() throws IOException, InterruptedException {
        return nodes.on(NODE).output("ctr", "--namespace=k8s.io", "images", "list", "--quiet");
    }

    @Test
    void unsafeSysctlIsSetAFullEmptyDirIsEvictedAndDiskPressureSparesWhatIsNeeded()
            throws Throwable {
        withAgent(
                "--eviction-hard= --image-gc-high-threshold=100 --allowed-unsafe-sysctls=kernel.msg*",
                () -> {
                    create(
                            "tuned",
                            "securityContext: {sysctls: [{name: kernel.msgmax, value: '12345'}]}",
                            "sleep 1000");
                    create("full", "", "head -c 2000000 /dev/zero >/v/file; sleep 1000");
                    namespace.awaitReady("tuned");
                    assertEquals(
                            "12345", namespace.exec("tuned", "cat", "/proc/sys/kernel/msgmax"));
                    assertEquals(
                            "Usage of EmptyDir volume \"v\" exceeds the limit \"1Mi\". ",
                            awaitEviction("full"));
                });

        nodes.on(NODE)
                .output(
                        "sh",
                        "-ec",
                        IMPORT_SPARE_IMAGE,
                        System.getProperty("os.arch").replace("aarch64", "arm64"));
        assertTrue(images().contains("spare"));
        withAgent(
                "--eviction-hard=imagefs.available<99.999% --image-gc-high-threshold=100",
                () -> {
                    String message = awaitEviction("tuned");
                    assertTrue(
                            message.startsWith("The node was low on resource: ephemeral-storage. "),
                            message);
                    await().until(() ->
                            nodes
                                    .client()
                                    .nodes()
                                    .withName(NODE)
                                    .require()
                                    .getSpec()
                                    .getTaints()
                                    .stream()
                                    .anyMatch(taint -> taint.getKey().endsWith("/disk-pressure")));
                    create("late", "", "sleep 1000");
                    assertEquals(
                            "Pod was rejected: The node had condition: [DiskPressure]. ",
                            awaitEviction("late"));
                    await().until(() -> !images().contains("spare"));
                    assertTrue(images().contains("pause") && images().contains("busybox"));
                    assertEquals("alive", namespace.exec("critical", "echo", "alive"));
                });
    }

    @Test
    void staticPodStartsWithoutAControlPlane() throws Throwable {
        Path file =
                Files.createDirectories(nodes.file(NODE, "/tmp/manifests")).resolve("alone.yaml");
        Files.writeString(file, manifest("alone", "", "echo started; sleep 1000"));
        nodes.cluster().pause("server-1");
        withAgent(
                "--eviction-hard= --image-gc-high-threshold=100 --pod-manifest-path=/tmp/manifests",
                () -> {
                    try {
                        await().until(() ->
                                nodes.on(NODE)
                                        .run("sh", "-c", "grep started /var/log/containers/alone-*")
                                        .success());
                    } finally {
                        nodes.cluster().resume("server-1");
                    }
                    assertEquals(
                            0,
                            namespace
                                    .awaitReady("alone-" + NODE)
                                    .getStatus()
                                    .getContainerStatuses()
                                    .getFirst()
                                    .getRestartCount());
                });
    }
}

package io.trireme.deploy.kubelet;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.GrpcContainerRuntime;
import io.trireme.node.cri.v1.Cri;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A real containerd in mount and PID namespaces of its own, with one pod. The pod has no network of
 * its own, so its containers must use loopback only.
 */
final class TestContainerd implements AutoCloseable {
    private static final String IMAGE = "localhost/busybox:test";
    private static final Cri.NamespaceOption NAMESPACES =
            Cri.NamespaceOption.newBuilder()
                    .setNetwork(Cri.NamespaceMode.NODE)
                    .setPid(Cri.NamespaceMode.CONTAINER)
                    .build();

    private final Path directory;
    private final Process process;
    private final GrpcContainerRuntime runtime;
    private final Cri.PodSandboxConfig sandbox;
    private String sandboxId = "";

    TestContainerd(Path directory, EventLoopGroup eventLoops) throws IOException {
        this.directory = directory;
        var script = directory.resolve("containerd.sh");
        try (var resource = TestContainerd.class.getResourceAsStream("containerd.sh")) {
            Files.copy(resource, script);
        }
        var command =
                new ArrayList<>(
                        List.of(
                                "unshare --mount --propagation private --pid --fork --kill-child --mount-proc sh"
                                        .split(" ")));
        command.addAll(List.of(script.toString(), directory.toString()));
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("containerd.log").toFile())
                        .start();
        runtime = GrpcContainerRuntime.open(directory.resolve("containerd.sock"), eventLoops);
        sandbox =
                Cri.PodSandboxConfig.newBuilder()
                        .setMetadata(
                                Cri.PodSandboxMetadata.newBuilder()
                                        .setName("web")
                                        .setNamespace("default")
                                        .setUid("1"))
                        .setLogDirectory(directory.toString())
                        .setLinux(
                                Cri.LinuxPodSandboxConfig.newBuilder()
                                        // Containers get cgroups at the top, which runc removes
                                        // with them.
                                        .setCgroupParent("/")
                                        .setSecurityContext(
                                                Cri.LinuxSandboxSecurityContext.newBuilder()
                                                        .setNamespaceOptions(NAMESPACES)))
                        .build();
    }

    /** Waits for containerd and its image, and starts the pod's sandbox. */
    void startPod() throws IOException, InterruptedException {
        await().atMost(Duration.ofMinutes(2))
                .ignoreException(CriException.class)
                .until(() ->
                        !process.isAlive()
                                || (Files.exists(directory.resolve("containerd.sock"))
                                        && runtime.findImage(IMAGE).isPresent()));
        assertTrue(
                process.isAlive(),
                "containerd did not start (it needs root):\n"
                        + Files.readString(directory.resolve("containerd.log")));
        sandboxId = runtime.runSandbox(sandbox, "");
    }

    ContainerRuntime runtime() {
        return runtime;
    }

    String sandboxId() {
        return sandboxId;
    }

    /** Starts a container with an open stdin, and returns its id. Its log is NAME.log. */
    String run(String name, String script) throws InterruptedException {
        String id = create(name, script);
        runtime.startContainer(id);
        return id;
    }

    String create(String name, String script) throws InterruptedException {
        var config =
                Cri.ContainerConfig.newBuilder()
                        .setMetadata(Cri.ContainerMetadata.newBuilder().setName(name))
                        .setImage(Cri.ImageSpec.newBuilder().setImage(IMAGE))
                        .addAllCommand(List.of("sh", "-c", script))
                        .setLogPath(name + ".log")
                        .setStdin(true)
                        .setStdinOnce(true)
                        .setLinux(
                                Cri.LinuxContainerConfig.newBuilder()
                                        .setSecurityContext(
                                                Cri.LinuxContainerSecurityContext.newBuilder()
                                                        .setNamespaceOptions(NAMESPACES)));
        return runtime.createContainer(sandboxId, config.build(), sandbox);
    }

    /** Runs containerd's own client, checks its exit code, and returns its output. */
    String ctr(int exitCode, String... arguments) throws IOException, InterruptedException {
        String address = "--address=" + directory.resolve("containerd.sock");
        var command = new ArrayList<>(List.of("ctr", address, "--namespace=k8s.io"));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("ctr.out");
        Path errors = directory.resolve("ctr.err");
        Process ctr =
                new ProcessBuilder(command)
                        .redirectOutput(output.toFile())
                        .redirectError(errors.toFile())
                        .start();
        try {
            assertEquals(exitCode, ctr.waitFor(), Files.readString(errors));
        } finally {
            ctr.destroyForcibly();
        }
        return Files.readString(output);
    }

    @Override
    public void close() {
        try (runtime) {
            if (!sandboxId.isEmpty()) {
                runtime.stopSandbox(sandboxId);
                runtime.removeSandbox(sandboxId);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            // The namespaces end with their process 1, and then unshare does.
            process.children().forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
        }
    }
}

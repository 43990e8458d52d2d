package io.trireme.chaostests.nodes;

import static io.trireme.chaostests.nodes.TestNamespace.LIMIT;
import static io.trireme.chaostests.nodes.TestNamespace.await;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.trireme.chaostests.cluster.Result;
import io.trireme.chaostests.cluster.RunningCommand;
import io.trireme.chaostests.cluster.SecondLane;
import io.trireme.chaostests.cluster.TriremeScript;
import io.trireme.chaostests.machines.ExitHook;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The life of a cluster with real nodes, seen from its host. The host is a network namespace of the
 * test's own, so nothing else changes its network, and the uplink leads nowhere else.
 */
@Tag("root")
@SecondLane
final class UpAndDownIT {
    /** Reserved for documentation: RFC 5737. */
    private static final String OUTSIDE = "198.51.100.1";

    private static final String NETWORK_STATE =
            "set -e; ip -d address; ip route show table all; ip rule; nft list ruleset; "
                    + "cd /proc/sys/net; grep -r . ipv4/ip_forward ipv4/conf ipv6/conf/all/forwarding";

    private static final String[] UP = {
        "up", "--runtime=containerd", "--servers=1", "--nodes=1", "--port=0", "--wait=300"
    };

    @TempDir private Path root;
    private Path directory;
    private RunningCommand hostNetwork;
    private Programs host;
    private String networkBefore;
    private ExitHook atExit;

    @BeforeEach
    void createHost() throws Exception {
        // Longer than a Unix socket's path may be, and with characters that need quoting.
        directory = root.resolve("a cluster's directory " + "x".repeat(120));
        hostNetwork =
                Programs.HOST.start(
                        "unshare",
                        "--net",
                        "sh",
                        "-c",
                        "ip link set lo up && echo ready && exec sleep 3600");
        assertTrue(
                hostNetwork.awaitLine("ready"::equals, LIMIT).isPresent(),
                "needs root, unshare and ip");
        host = Programs.inNetworkOf(hostNetwork.pid());
        atExit = new ExitHook(root.toString(), this::remove);
        atExit.register();
        host.output("ip", "address", "add", OUTSIDE + "/32", "dev", "lo");
        networkBefore = host.output("sh", "-c", NETWORK_STATE);
    }

    @AfterEach
    void removeHost() throws Exception {
        remove();
        atExit.cancel();
    }

    private void remove() throws IOException, InterruptedException {
        try (var _ = hostNetwork) {
            if (Files.exists(directory.resolve("cluster.json"))) {
                Programs.HOST.output(command("down", "--delete"));
            }
        }
    }

    @Test
    void clusterWithImportedImageAndUplinkLeavesItsHostAsItWas() throws Exception {
        trireme(UP).requireSuccess();
        trireme("image", "import", renamedBusybox("example.test/tool:2").toString())
                .requireSuccess();
        kubectl(
                        "run",
                        "tool",
                        "--image=example.test/tool:2",
                        "--image-pull-policy=Never",
                        "--",
                        "sleep",
                        "3600")
                .requireSuccess();
        kubectl("wait", "--for=condition=Ready", "--timeout=2m", "pod/tool").requireSuccess();
        assertTrue(
                trireme("status", "--timeout=60s").requireSuccess().out().contains("172.30.0.101"));
        trireme("store", "member", "list").requireSuccess();
        String logs = trireme("logs", "node-1").requireSuccess().out();
        assertTrue(logs.contains("node-1-agent.log") && logs.contains("msg="), logs);
        requireCniPluginStaysOnItsNode();

        try (var outside = PeerServer.start(host, OUTSIDE)) {
            String[] call = {"exec", "tool", "--", "wget", "-qO-", outside.url()};
            requireUnreachable(kubectl(call));
            trireme("up", "--uplink").requireSuccess();
            assertEquals(OUTSIDE + "\n", kubectl(call).requireSuccess().out());
            assertEquals(networkBefore, host.output("sh", "-c", NETWORK_STATE));
            trireme("up", "--no-uplink").requireSuccess();
            requireUnreachable(kubectl(call));
        }

        requireDownLeavesNothing();
    }

    @Test
    void downLeavesNothingOfAKilledUp() throws Exception {
        try (var up = host.start(command(UP))) {
            up.awaitProgress("node-1 ", LIMIT);
        }

        requireDownLeavesNothing();
    }

    private void requireCniPluginStaysOnItsNode() throws Exception {
        String init = Files.readString(directory.resolve("run/node-1.pid")).split(" ", 2)[0];
        String plugin = root.getFileName().toString();
        String searched =
                Files.readString(directory.resolve("node-1/containerd.toml"))
                        .replaceFirst("(?s).*bin_dir = \"([^\"]*).*", "$1");

        host.output("nsenter", "--mount", "--target", init, "touch", "/opt/cni/bin/" + plugin);

        host.output("nsenter", "--mount", "--target", init, "test", "-e", searched + "/" + plugin);
        assertFalse(Files.exists(Path.of(searched, plugin)));
        assertFalse(Files.exists(Path.of("/opt/cni/bin", plugin)));
    }

    private static void requireUnreachable(Result call) {
        assertTrue(call.err().contains("Network is unreachable"), call::describe);
    }

    /** Namespaces and their mounts end with their last process, as none is mounted anywhere. */
    private void requireDownLeavesNothing() throws Exception {
        List<Path> cgroups =
                Files.readAllLines(directory.resolve("run/cgroups")).stream()
                        .map(Path::of)
                        .toList();
        String cgroup = cgroups.getFirst().getFileName().toString();
        assertFalse(processesWith("cgroup", cgroup).isEmpty());

        trireme("down").requireSuccess();

        assertEquals(List.of(), cgroups.stream().filter(Files::exists).toList());
        await().untilAsserted(
                        () -> assertEquals(List.of(), processesWith("cmdline", root.toString())));
        assertEquals(List.of(), processesWith("mountinfo", root.toString()));
        assertEquals(networkBefore, host.output("sh", "-c", NETWORK_STATE));
        assertEquals("", host.output("ss", "--listening", "--tcp", "--no-header"));
    }

    /** The processes whose file in {@code /proc} contains a text. */
    private static List<Long> processesWith(String file, String text) {
        var found = new ArrayList<Long>();
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            try {
                if (Files.readString(Path.of("/proc/" + process.pid(), file), ISO_8859_1)
                        .contains(text)) {
                    found.add(process.pid());
                }
            } catch (IOException _) {
                // It has exited meanwhile.
            }
        }
        return found;
    }

    /** A gzipped archive as {@code docker save} writes it. */
    private Path renamedBusybox(String name) throws Exception {
        Path content = Files.createDirectory(root.resolve("image"));
        Path archive = root.resolve("image.tar.gz");
        host.output(
                "tar",
                "-xf",
                directory.resolve("images/busybox.tar").toString(),
                "-C",
                content.toString());
        Files.writeString(
                content.resolve("manifest.json"),
                "[{\"Config\":\"busybox.json\",\"RepoTags\":[\"%s\"],\"Layers\":[\"layer.tar\"]}]"
                        .formatted(name));
        host.output(
                "tar",
                "-czf",
                archive.toString(),
                "-C",
                content.toString(),
                "manifest.json",
                "busybox.json",
                "layer.tar");
        return archive;
    }

    private Result kubectl(String... arguments) throws Exception {
        var kubectl =
                Stream.of(
                        "env",
                        "HOME=" + root,
                        "kubectl",
                        "--kubeconfig=" + directory.resolve("trireme.kubeconfig"));
        return host.run(Stream.concat(kubectl, Stream.of(arguments)).toArray(String[]::new));
    }

    private Result trireme(String... arguments) throws Exception {
        return host.run(command(arguments));
    }

    private String[] command(String... arguments) {
        var command = new ArrayList<>(List.of(TriremeScript.require().script().toString()));
        command.addAll(List.of(arguments));
        command.add("--dir=" + directory);
        return command.toArray(String[]::new);
    }
}

package io.trireme.node.agent;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trireme.node.cri.ContainerRuntime;
import io.trireme.node.cri.ContainerdConfig;
import io.trireme.node.cri.CriException;
import io.trireme.node.cri.GrpcContainerRuntime;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.kubelet.fence.Enforcer;
import io.trireme.node.kubelet.fence.GuardFiles;
import io.trireme.node.kubelet.logs.LogLinks;
import io.trireme.node.kubelet.pod.RuntimeLabels;
import io.trireme.node.kubelet.shutdown.Logind;
import io.trireme.node.kubelet.volume.VolumeManager;
import io.trireme.node.linux.Commands;
import io.trireme.node.loadbalancer.NodeDevices;
import io.trireme.node.network.CniConfig;
import io.trireme.node.network.CniDirectory;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The machine of an agent that is not running: its runtime, and what the agent leaves in place. */
public final class NodeMachine {
    private static final Logger log = LoggerFactory.getLogger(NodeMachine.class);

    /** The pod network's routing protocol number. */
    private static final String PROTOCOL = "116";

    private static final Pattern MOUNTINFO_ESCAPE = Pattern.compile("\\\\([0-7]{3})");
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);
    private static final int REMOVAL_ROUNDS_MAX = 20;

    private final AgentConfig config;
    private final Commands commands = new Commands();

    public NodeMachine(AgentConfig config) {
        this.config = config;
    }

    private interface RuntimeTask<T> {
        T run(GrpcContainerRuntime runtime) throws InterruptedException;
    }

    /**
     * The runtime's Kubernetes pods, as {@code NAMESPACE/NAME}.
     *
     * @throws IOException if the runtime does not serve the CRI
     */
    public List<String> pods() throws IOException, InterruptedException {
        return withRuntime(NodeMachine::podSandboxes).stream()
                .map(Cri.PodSandbox::getMetadata)
                .map(pod -> pod.getNamespace() + "/" + pod.getName())
                .toList();
    }

    /** Kills and removes all pods, and deletes their logs, unless another kubelet runs them. */
    public void removePods() throws IOException, InterruptedException {
        if (!config.runs(AgentConfig.Part.KUBELET)) {
            return;
        }
        if (!withRuntime(NodeMachine::removeSandboxes)) {
            throw new IOException(
                    "pod sandboxes keep appearing; stop the kubelet that starts them");
        }
        CniDirectory.SYSTEM.unlink(runtimeConfig().cniPluginDirectories());
        Path logs = config.kubelet().podLogsDirectory();
        if (Files.isDirectory(logs)) {
            try (var pods =
                    Files.newDirectoryStream(
                            logs, "*_*_{*-*-*-*-*," + "[0-9a-f]".repeat(32) + "}")) {
                for (Path pod : pods) {
                    run("rm", "-rf", "--one-file-system", "--", pod.toString());
                }
            }
        }
        new LogLinks(logs).removeDangling();
        if (config.kubelet().policy().shutdown().gracePeriod().isPositive()) {
            Files.deleteIfExists(Logind.DROP_IN);
        }
    }

    /** Returns whether none is left. A list that is too large for the runtime comes in parts. */
    static boolean removeSandboxes(ContainerRuntime runtime) throws InterruptedException {
        for (int round = 0; round < REMOVAL_ROUNDS_MAX; round++) {
            var sandboxes =
                    runtime.sandboxes(Map.of()).stream().filter(NodeMachine::isPodOrProbe).toList();
            if (sandboxes.isEmpty()) {
                return true;
            }
            for (var sandbox : sandboxes) {
                runtime.stopSandbox(sandbox.getId());
                runtime.removeSandbox(sandbox.getId());
            }
        }
        return false;
    }

    private static boolean isPodOrProbe(Cri.PodSandbox sandbox) {
        return sandbox.containsLabels(RuntimeLabels.POD_UID)
                || sandbox.containsLabels(RuntimeLabels.SANDBOX_PROBE);
    }

    public void removeCgroups() throws IOException, InterruptedException {
        if (config.runs(AgentConfig.Part.KUBELET)) {
            PodCgroups.removeAll(PodCgroups.MOUNT);
        }
    }

    public ContainerdConfig runtimeConfig() throws IOException, InterruptedException {
        return withRuntime(GrpcContainerRuntime::configuration);
    }

    /** Lets the runtime find the CNI plugins that others install. Pods start without it. */
    public void linkCniDirectory() throws InterruptedException {
        try {
            if (config.runs(AgentConfig.Part.KUBELET) && CniDirectory.SYSTEM.isUnused()) {
                CniDirectory.SYSTEM.link(runtimeConfig().cniPluginDirectories());
            }
        } catch (IOException e) {
            log.atWarn()
                    .addKeyValue("cause", e.toString())
                    .log("cannot link /opt/cni/bin to the container runtime's CNI directory");
        }
    }

    public boolean usesSystemdCgroups() throws IOException, InterruptedException {
        return withRuntime(GrpcContainerRuntime::findCgroupDriver)
                .equals(Optional.of(Cri.CgroupDriver.SYSTEMD));
    }

    private static List<Cri.PodSandbox> podSandboxes(ContainerRuntime runtime)
            throws InterruptedException {
        return runtime.sandboxes(Map.of()).stream()
                .filter(sandbox -> sandbox.containsLabels(RuntimeLabels.POD_UID))
                .toList();
    }

    private <T> T withRuntime(RuntimeTask<T> task) throws IOException, InterruptedException {
        var loops =
                new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("cri", true), NioIoHandler.newFactory());
        try (var runtime = GrpcContainerRuntime.open(config.kubelet().runtimeSocket(), loops)) {
            return task.run(runtime);
        } catch (CriException e) {
            throw new IOException(
                    "the container runtime at "
                            + config.kubelet().runtimeSocket()
                            + " failed: "
                            + e.getMessage(),
                    e);
        } finally {
            var _ = loops.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        }
    }

    /** Removes the agent's nftables tables, routes, devices, DNS address and CNI configuration. */
    public void removeNetwork() throws IOException, InterruptedException {
        Files.deleteIfExists(config.cniConfigDirectory().resolve(CniConfig.FILE_NAME));
        for (String line : run("nft", "list", "tables").lines().toList()) {
            if (line.matches(
                    "table \\w+ trireme-(load-balancer|metadata|network|policy|proxy|sources|dns|wireguard)")) {
                commands.run(List.of("nft", "-f", "-"), "delete " + line + "\n");
            }
        }
        for (String family :
                Files.exists(Path.of("/proc/net/if_inet6")) ? List.of("-4", "-6") : List.of("-4")) {
            run("ip", family, "route", "flush", "table", "all", "proto", PROTOCOL);
            run("ip", family, "rule", "flush", "protocol", PROTOCOL);
        }
        for (var parked : NodeDevices.read(commands).parked()) {
            run("ip", "address", "flush", "dev", parked.device(), "to", parked.subnet().toString());
        }
        String links = run("ip", "-oneline", "link", "show");
        for (String device : List.of("trireme0", "trireme-vxlan", "trireme-wg")) {
            if (links.contains(": " + device + ":")) {
                run("ip", "link", "delete", device);
            }
        }
        Optional<String> dns = findDnsAddress(config.dns().address(), config.dataDirectory());
        if (config.runs(AgentConfig.Part.DNS) && dns.isPresent()) {
            run("ip", "address", "flush", "dev", "lo", "to", dns.get());
        }
    }

    /** The address that the agent has added to {@code lo}. A loopback address was there before. */
    static Optional<String> findDnsAddress(Optional<InetAddress> configured, Path dataDirectory)
            throws IOException {
        if (configured.isPresent()) {
            return configured
                    .filter(address -> !address.isLoopbackAddress())
                    .map(InetAddress::getHostAddress);
        }
        Path stored = dataDirectory.resolve("agent").resolve(ClusterDnsAddress.FILE);
        return Files.exists(stored)
                ? Optional.of(Files.readString(stored).strip())
                : Optional.empty();
    }

    /** Unmounts the pods' volumes. Deleting the data directory before would delete their data. */
    public void unmountVolumes() throws IOException, InterruptedException {
        if (!Files.exists(config.dataDirectory())) {
            return;
        }
        Path directory = config.dataDirectory().toRealPath();
        // One unmount can propagate to others, so the table is read again each time.
        for (var mounts = mountsBelow(directory);
                !mounts.isEmpty();
                mounts = mountsBelow(directory)) {
            run("umount", "--no-canonicalize", "--", mounts.getLast().toString());
        }
        GuardFiles.clear(Enforcer.RUN_DIRECTORY.resolve(config.nodeName()));
        VolumeManager.unlinkStockDirectory(config.dataDirectory().resolve("kubelet"));
    }

    private static List<Path> mountsBelow(Path directory) throws IOException {
        return mountsBelow(directory, Files.readAllLines(Path.of("/proc/self/mountinfo")));
    }

    /** The mount points inside a directory, from the lines of {@code /proc/self/mountinfo}. */
    public static List<Path> mountsBelow(Path directory, List<String> mountinfo) {
        return mountinfo.stream()
                .map(line -> line.split(" ", -1)[4])
                .map(text ->
                        MOUNTINFO_ESCAPE
                                .matcher(text)
                                .replaceAll(code ->
                                        Matcher.quoteReplacement(
                                                Character.toString(
                                                        Integer.parseInt(code.group(1), 8)))))
                .map(Path::of)
                .filter(mount -> mount.startsWith(directory) && !mount.equals(directory))
                .toList();
    }

    private String run(String... command) throws InterruptedException {
        return commands.run(List.of(command), "", COMMAND_TIMEOUT);
    }
}

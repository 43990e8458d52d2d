package io.trireme.machine.install;

import io.trireme.api.names.PodNetworkMode;
import io.trireme.config.HostPort;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.NodeMachine;
import io.trireme.node.cri.ContainerdConfig;
import io.trireme.node.kubelet.cgroup.PodCgroups;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;
import io.trireme.node.network.CniDirectory;
import io.trireme.node.network.SourceGuard;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The checks of a machine that is to run pods. */
final class NodePreflight {
    private static final List<Path> CNI_DIRECTORIES =
            Stream.of("/opt/cni/bin", "/usr/lib/cni", "/usr/libexec/cni").map(Path::of).toList();
    private static final List<String> CNI_PLUGINS =
            List.of("bridge", "host-local", "portmap", "loopback");

    /** No program uses this address, so only one that listens on all addresses holds it. */
    private static final InetSocketAddress SPARE_DNS_PORT =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.53.53"), 53);

    private final Preflight checks;
    private final Commands commands;

    NodePreflight(Preflight checks) {
        this(checks, new Commands());
    }

    NodePreflight(Preflight checks, Commands commands) {
        this.checks = checks;
        this.commands = commands;
    }

    /**
     * @param isNew whether no agent has run on the machine
     */
    void check(AgentConfig agent, HostFirewall firewall, boolean isNew)
            throws IOException, InterruptedException {
        checkProgram("nft", "nftables");
        checkProgram("ip", "iproute2");
        checkProgram("conntrack", "conntrack");
        checkPodNetwork(agent.disabled());
        if (agent.runs(AgentConfig.Part.NETWORK)) {
            checkBridgeFilter(Path.of("/proc/sys/net/bridge"));
            checkFirewall(firewall);
            if (!isOnPath("iptables")) {
                checks.warn("iptables is not on the PATH, so pods with a hostPort cannot start");
            }
        }
        if (agent.runs(AgentConfig.Part.NETWORK_POLICY) && isOnPath("nft")) {
            checkBridgeFamily();
        }
        if (agent.runs(AgentConfig.Part.DNS)) {
            checkDnsPort(SPARE_DNS_PORT);
        }
        if (agent.runs(AgentConfig.Part.KUBELET)) {
            PodCgroups.findKernelProblem(PodCgroups.MOUNT).ifPresent(checks::fail);
            checkKubelet(agent, isNew);
            if (isNew) {
                checkKubeletDirectory(Path.of("/var/lib/kubelet"), agent.dataDirectory());
            }
        }
    }

    void checkPodNetwork(Set<AgentConfig.Part> disabled) {
        if (disabled.contains(AgentConfig.Part.NETWORK)) {
            checks.warn(
                    "the pod network is disabled; give your CNI plugin the range cluster-cidr, or add its own to allowed-destinations, or servers cannot call webhooks (docs/reference/kubernetes-compatibility.md)");
        }
    }

    private void checkKubelet(AgentConfig agent, boolean isNew) throws InterruptedException {
        checks.checkPort(
                new HostPort(agent.nodeAddress().getHostAddress(), agent.kubelet().port()),
                "the kubelet");
        try {
            var machine = new NodeMachine(agent);
            if (machine.usesSystemdCgroups()) {
                checkSystemBus();
            }
            if (isNew) {
                checkNoPods(machine.pods());
            }
            if (agent.runs(AgentConfig.Part.NETWORK)) {
                checkCni(machine.runtimeConfig(), agent.cniConfigDirectory(), CNI_DIRECTORIES);
            } else {
                checkOtherCni(machine.runtimeConfig(), CniDirectory.SYSTEM);
            }
        } catch (IOException e) {
            checks.fail(
                    e.getMessage()
                            + "; install and start containerd with its CRI plugin enabled (Debian: apt-get install containerd runc)");
        }
    }

    /** The agent would kill another kubelet's pods, and so would the clean-up after a failure. */
    void checkNoPods(List<String> pods) {
        if (!pods.isEmpty()) {
            checks.fail(
                    "the container runtime has pods of another kubelet, such as "
                            + pods.getFirst()
                            + "; remove them with `kubeadm reset` or `crictl rmp --all --force`");
        }
    }

    /**
     * CSI drivers and device plugins use this path, so the agent must be able to link it to its own
     * directory.
     */
    void checkKubeletDirectory(Path stock, Path agentData) throws IOException {
        if (Files.isDirectory(stock)
                && MachineFiles.hasContent(stock)
                && !realPath(stock).startsWith(realPath(agentData))) {
            checks.warn(
                    "%1$s has another kubelet's files, so no CSI driver or device plugin can register there; stop that kubelet, and run: mv %1$s %1$s.old"
                            .formatted(stock));
        }
    }

    private void checkProgram(String program, String debianPackage) {
        if (!isOnPath(program)) {
            checks.fail(
                    program + " is not on the PATH; on Debian: apt-get install " + debianPackage);
        }
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    /**
     * @param installed the directories into which packages put plugins
     */
    void checkCni(ContainerdConfig runtime, Path configDirectory, List<Path> installed) {
        runtime.findCniConfigDirectory()
                .filter(read -> !realPath(read).equals(realPath(configDirectory)))
                .ifPresent(read ->
                        checks.fail(
                                "containerd reads CNI configuration from %s, and the agent writes to %s; change conf_dir in /etc/containerd/config.toml, and restart containerd"
                                        .formatted(read, configDirectory)));
        List<Path> searched = runtime.cniPluginDirectories();
        if (searched.isEmpty()) {
            if (!missingPlugins(installed).isEmpty()) {
                checks.warn(
                        "found no CNI plugins in "
                                + installed
                                + "; install the package containernetworking-plugins");
            }
            return;
        }
        List<String> missing = missingPlugins(searched);
        if (!missing.isEmpty()) {
            Path target = searched.getFirst();
            String remedy =
                    installed.stream()
                            .filter(directory -> missingPlugins(List.of(directory)).isEmpty())
                            .findFirst()
                            .map(source ->
                                    "run: mkdir -p %1$s && cp -n %2$s/* %1$s/"
                                            .formatted(target, source))
                            .orElse(
                                    "install the package containernetworking-plugins, or unpack a release of github.com/containernetworking/plugins there");
            checks.fail(
                    "containerd looks for CNI plugins in %s, which lacks %s; %s"
                            .formatted(target, String.join(", ", missing), remedy));
        }
    }

    void checkOtherCni(ContainerdConfig runtime, CniDirectory installed) throws IOException {
        List<Path> searched = runtime.cniPluginDirectories();
        if (installed.isIgnored(searched)) {
            checks.fail(
                    "CNI plugins install themselves into %1$s, but containerd looks in %2$s; run `mv %1$s %1$s.old`, and the agent links the two"
                            .formatted(installed.stock(), searched.getFirst()));
        }
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException _) {
            // The agent creates a missing directory.
            return path.normalize();
        }
    }

    private static List<String> missingPlugins(List<Path> directories) {
        return CNI_PLUGINS.stream()
                .filter(plugin ->
                        directories.stream()
                                .noneMatch(
                                        directory -> Files.isExecutable(directory.resolve(plugin))))
                .toList();
    }

    void checkDnsPort(InetSocketAddress address) {
        try (var _ = new DatagramSocket(address);
                var tcp = new ServerSocket()) {
            tcp.bind(address);
        } catch (IOException e) {
            checks.fail(
                    "the cluster DNS cannot use port %1$d: %2$s; `ss -lunp sport = %1$d` shows the program that listens on all addresses. Give it single addresses (dnsmasq: bind-interfaces)"
                            .formatted(address.getPort(), e.getMessage()));
        }
    }

    /**
     * @param settings the directory that exists while the module is loaded
     */
    void checkBridgeFilter(Path settings) throws InterruptedException {
        if (Files.isDirectory(settings)) {
            return;
        }
        try {
            commands.run("modprobe", "--dry-run", "br_netfilter");
        } catch (CommandException e) {
            checks.fail(
                    "Services need the kernel module br_netfilter, but "
                            + e.getMessage()
                            + "; on RHEL: dnf install kernel-modules-extra-$(uname -r); on Debian: apt-get install kmod linux-image-$(uname -r)");
        }
    }

    void checkBridgeFamily() throws InterruptedException {
        SourceGuard.findKernelProblem(commands).ifPresent(checks::fail);
    }

    private void checkFirewall(HostFirewall firewall) throws InterruptedException {
        try {
            String ufw = isOnPath("ufw") ? commands.run("ufw", "status", "verbose") : "";
            if (HostFirewall.isUfwActive(ufw)) {
                firewall.findUfwProblem(ufw).ifPresent(checks::fail);
            } else if (isOnPath("nft")) {
                String ruleset = commands.run("nft", "--terse", "list", "ruleset");
                HostFirewall.suspects(ruleset).forEach(checks::warn);
                if (ruleset.contains("table inet firewalld ")) {
                    checkFirewalld(firewall);
                }
            }
        } catch (CommandException e) {
            checks.warn("cannot read the firewall's rules: " + e.getMessage());
        }
    }

    private void checkFirewalld(HostFirewall firewall) throws InterruptedException {
        if (!commands.run("firewall-cmd", "--get-default-zone").strip().equals("trusted")) {
            firewall.findFirewalldProblem(
                            commands.run("firewall-cmd", "--list-all-zones"),
                            commands.run("firewall-cmd", "--list-all-policies"))
                    .ifPresent(checks::fail);
        }
    }

    private void checkSystemBus() throws InterruptedException {
        try {
            commands.run(
                    "busctl",
                    "call",
                    "org.freedesktop.systemd1",
                    "/",
                    "org.freedesktop.DBus.Peer",
                    "Ping");
        } catch (CommandException e) {
            checks.fail(
                    "the runtime uses the systemd cgroup driver, but "
                            + e.getMessage()
                            + "; install and start dbus, or set SystemdCgroup = false");
        }
    }

    /** A worker learns the setting only after its join; its agent then reports what is missing. */
    void checkWireGuard(PodNetworkMode network, Set<AgentConfig.Part> disabled) {
        if (network != PodNetworkMode.WIREGUARD) {
            return;
        }
        if (disabled.contains(AgentConfig.Part.NETWORK)) {
            checks.fail(
                    "pod-network is wireguard, but an agent with --disable=network encrypts nothing");
        } else {
            checkProgram("wg", "--no-install-recommends wireguard-tools");
        }
    }
}

package io.trireme.deploy.command;

import io.fabric8.kubernetes.api.model.Taint;
import io.trireme.api.names.IpAddress;
import io.trireme.common.text.TextFiles;
import io.trireme.config.ConfigException;
import io.trireme.config.DefaultRoute;
import io.trireme.config.Values;
import io.trireme.machine.install.MachineFiles;
import io.trireme.node.agent.AgentConfig;
import io.trireme.node.agent.AgentConfigException;
import io.trireme.node.agent.BootstrapToken;
import io.trireme.node.agent.CaHash;
import io.trireme.node.agent.JoinConfig;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.offline.SavedStateMode;
import io.trireme.node.proxy.ProxyPorts;
import io.trireme.operations.join.OwnServerTokens;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options of {@code trireme agent}, and their translation into its configuration. */
public final class AgentOptions {
    private static final String DEFAULT = " (default: ${DEFAULT-VALUE})";
    private static final Pattern TAINT =
            Pattern.compile("([^=:]+)(?:=([^=:]*))?:(NoSchedule|PreferNoSchedule|NoExecute)");

    @Option(
            names = "--server",
            required = true,
            split = ",",
            paramLabel = "URL",
            description =
                    "API servers or a load balancer, https://HOST:PORT; the agent discovers the other servers")
    private List<URI> servers = List.of();

    @Option(
            names = "--token",
            paramLabel = "ID.SECRET",
            description = "the bootstrap token; other users can see it in the process list")
    private String token;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "a file with the token; read only when the node has no valid certificate")
    private Path tokenFile;

    @Option(
            names = "--ca-hash",
            paramLabel = "sha256:HEX",
            description = "the hash of the cluster CA's public key, in kubeadm's format")
    private String caHash;

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIR",
            description = "for the node's keys and certificates and its pods' volumes")
    private Path dataDirectory;

    @Option(
            names = "--join-timeout",
            paramLabel = "DURATION",
            converter = WaitOption.Converter.class,
            description = "how long to keep trying to join (default: 5m)")
    private Duration joinTimeout = Duration.ofMinutes(5);

    @Option(names = "--node-name", paramLabel = "NAME", description = "default: the host name")
    private String nodeName;

    @Option(
            names = "--node-ip",
            split = ",",
            paramLabel = "IP",
            description =
                    "the node's InternalIP, or one of each family (default: that of the default route's interface)")
    private List<String> nodeIps = List.of();

    @Option(
            names = "--node-labels",
            split = ",",
            paramLabel = "KEY=VALUE",
            description = "labels to register the Node with")
    private Map<String, String> nodeLabels = Map.of();

    @Option(
            names = "--register-with-taints",
            split = ",",
            paramLabel = "TAINT",
            description = "taints to register the Node with, each KEY[=VALUE]:EFFECT")
    private List<String> taints = List.of();

    @Option(names = "--max-pods", paramLabel = "N", description = "pod capacity" + DEFAULT)
    private int maxPods = 110;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "the kubelet's HTTPS port, for logs and exec" + DEFAULT)
    private int port = 10250;

    @Option(
            names = "--proxy-health-port",
            paramLabel = "PORT",
            description = "the service proxy's /healthz, for load balancers; 0 for none" + DEFAULT)
    private int proxyHealthPort = 10256;

    @Option(
            names = "--proxy-status-port",
            paramLabel = "PORT",
            description = "the service proxy's /proxyMode, at 127.0.0.1; 0 for none" + DEFAULT)
    private int proxyStatusPort = 10249;

    @Option(
            names = "--container-runtime-endpoint",
            paramLabel = "URL",
            description = "the CRI socket" + DEFAULT)
    private String runtimeEndpoint = "unix:///run/containerd/containerd.sock";

    @Option(
            names = "--cni-conf-dir",
            paramLabel = "DIR",
            description = "where the runtime reads its CNI configuration" + DEFAULT)
    private Path cniConfigDirectory = Path.of("/etc/cni/net.d");

    @Option(
            names = "--pod-logs-dir",
            paramLabel = "DIR",
            description = "for container logs" + DEFAULT)
    private Path podLogsDirectory = Path.of("/var/log/pods");

    @Option(
            names = "--local-volumes-dir",
            paramLabel = "DIR",
            description = "for the volumes of the StorageClass local" + DEFAULT)
    private Path localVolumesDirectory = Path.of("/var/lib/trireme-volumes");

    @Option(
            names = "--local-volumes-retention",
            paramLabel = "DURATION",
            description = "how long a deleted local volume's data is kept for undelete" + DEFAULT)
    private String localVolumesRetention = "24h";

    @Option(
            names = "--cluster-dns",
            paramLabel = "IP",
            description = "the pods' name server (default: the tenth address of the Service range)")
    private String clusterDns;

    @Option(
            names = "--cluster-domain",
            paramLabel = "DOMAIN",
            description = "the cluster's DNS domain" + DEFAULT)
    private String clusterDomain = "cluster.local";

    @Option(
            names = "--resolv-conf",
            paramLabel = "FILE",
            description =
                    "names the upstream name servers; \"\" for none (default: /etc/resolv.conf)")
    private String resolvConf;

    @Option(
            names = "--disable",
            split = ",",
            paramLabel = "PART",
            description =
                    "parts not to run: kubelet, network, network-policy, proxy, load-balancer, dns, peer-liveness")
    private List<String> disabled = List.of();

    @Option(
            names = "--saved-state",
            paramLabel = "MODE",
            description =
                    "what to keep on disk for a reboot without a control plane: none, no-secrets, all"
                            + DEFAULT)
    private String savedState = "no-secrets";

    /** The variable is for agent.env: unlike an unknown flag, it does not stop a rollback. */
    @Option(
            names = "--pod-metadata-access",
            paramLabel = "MODE",
            defaultValue = "${env:TRIREME_POD_METADATA_ACCESS}",
            description =
                    "whether pods reach the cloud's metadata service: allow, deny (default: TRIREME_POD_METADATA_ACCESS; without it, deny if /etc/trireme-setup/options.yaml exists, or else allow)")
    private String podMetadataAccess;

    @Mixin private KubeletPolicyOptions policy;
    @Mixin private CloudOptions cloud;

    /**
     * @throws ConfigException or AgentConfigException if a value is invalid
     */
    public AgentConfig config() throws IOException {
        return new AgentConfig(
                new JoinConfig(
                        servers,
                        Optional.ofNullable(caHash).map(CaHash::parse),
                        isInstalled()
                                ? new OwnServerTokens(
                                        tokenSource(),
                                        MachineFiles.SYSTEM.serverConfig(),
                                        InstantSource.system())
                                : tokenSource(),
                        joinTimeout),
                dataDirectory,
                nodeName == null ? hostName() : nodeName,
                nodeAddresses(),
                new AgentConfig.KubeletSettings(
                        runtimeSocket(),
                        podLogsDirectory.toAbsolutePath(),
                        nodeLabels,
                        taints.stream().map(AgentOptions::taint).toList(),
                        maxPods,
                        port,
                        policy.policy(dataDirectory),
                        cloud.config()),
                cniConfigDirectory.toAbsolutePath(),
                localVolumesDirectory,
                KubeletPolicyOptions.duration("--local-volumes-retention", localVolumesRetention),
                new AgentConfig.DnsSettings(
                        Optional.ofNullable(clusterDns).map(text -> address("--cluster-dns", text)),
                        clusterDomain,
                        resolvConf()),
                new ProxyPorts(
                        optionalPort("--proxy-health-port", proxyHealthPort),
                        optionalPort("--proxy-status-port", proxyStatusPort)),
                disabled.stream().map(AgentOptions::part).collect(Collectors.toSet()),
                savedStateMode(),
                podMetadataAccess());
    }

    private boolean podMetadataAccess() {
        return switch (podMetadataAccess) {
            case null -> !MachineFiles.SYSTEM.isFromTemplate();
            case "allow" -> true;
            case "deny" -> false;
            default ->
                    throw invalid(
                            "--pod-metadata-access or TRIREME_POD_METADATA_ACCESS",
                            podMetadataAccess,
                            "allow or deny");
        };
    }

    private SavedStateMode savedStateMode() {
        return switch (savedState) {
            case "none" -> SavedStateMode.NONE;
            case "no-secrets" -> SavedStateMode.NO_SECRETS;
            case "all" -> SavedStateMode.ALL;
            default ->
                    throw new ConfigException(
                            "--saved-state is \""
                                    + savedState
                                    + "\", but must be none, no-secrets or all");
        };
    }

    private JoinConfig.TokenSource tokenSource() {
        if (token != null && tokenFile != null) {
            throw new ConfigException("pass --token or --token-file, not both");
        }
        if (tokenFile == null) {
            var parsed = Optional.ofNullable(token).map(BootstrapToken::parse);
            return () -> parsed;
        }
        return () -> {
            try {
                return Optional.of(BootstrapToken.parse(TextFiles.read(tokenFile)));
            } catch (NoSuchFileException e) {
                throw new AgentConfigException(
                        "the node has no valid certificate, and the token file "
                                + tokenFile
                                + " does not exist",
                        e);
            }
        };
    }

    public static String hostName() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname"))
                .strip()
                .toLowerCase(Locale.ROOT);
    }

    private static int optionalPort(String option, int port) {
        if (port < 0 || port > 65535) {
            throw invalid(option, String.valueOf(port), "0 to 65535");
        }
        return port;
    }

    private boolean isInstalled() {
        return dataDirectory.equals(MachineFiles.SYSTEM.agentData())
                && MachineFiles.SYSTEM.isInstalled();
    }

    private List<InetAddress> nodeAddresses() throws IOException {
        if (nodeIps.isEmpty()) {
            return DefaultRoute.address(StandardProtocolFamily.INET)
                    // A join pins an IPv6 address, so this node only waits for DHCP.
                    .or(() ->
                            isInstalled()
                                    ? Optional.empty()
                                    : DefaultRoute.address(StandardProtocolFamily.INET6))
                    // Parsing the text drops the interface that Java attaches to IPv6 addresses.
                    .map(found -> InetAddress.ofLiteral(found.getHostAddress().split("%", 2)[0]))
                    .map(List::of)
                    .orElseThrow(() ->
                            new IOException(
                                    "this machine has no default route; set --node-ip, or run `trireme set-address ADDRESS`"));
        }
        var addresses =
                nodeIps.stream().map(text -> address("--node-ip", text)).distinct().toList();
        if (addresses.stream().map(IpFamily::of).distinct().count() < addresses.size()) {
            throw invalid("--node-ip", String.join(",", nodeIps), "one address per family");
        }
        for (InetAddress address : addresses) {
            if (!address.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(address) == null) {
                // No ConfigException: early in a boot the address may still come.
                throw new IOException(
                        "--node-ip "
                                + address.getHostAddress()
                                + " is not an address of this machine; if its address has changed, run `trireme set-address NEW-ADDRESS`");
            }
        }
        return addresses;
    }

    private static InetAddress address(String option, String text) {
        return IpAddress.findStrict(text)
                .filter(address -> !address.isUnspecified())
                .map(address -> InetAddress.ofLiteral(address.canonical()))
                .orElseThrow(() -> invalid(option, text, "the IP address of one host"));
    }

    private Path runtimeSocket() {
        String path = runtimeEndpoint.replaceFirst("^unix://", "");
        if (!path.startsWith("/")) {
            throw invalid("--container-runtime-endpoint", runtimeEndpoint, "unix:///PATH");
        }
        return Path.of(path);
    }

    private Optional<Path> resolvConf() {
        if (resolvConf == null) {
            return Optional.of(Path.of("/etc/resolv.conf")).filter(Files::exists);
        }
        if (resolvConf.isEmpty()) {
            return Optional.empty();
        }
        if (!Files.isReadable(Values.path(resolvConf))) {
            throw invalid("--resolv-conf", resolvConf, "a readable file");
        }
        return Optional.of(Values.path(resolvConf).toAbsolutePath());
    }

    private static Taint taint(String text) {
        Matcher parts = TAINT.matcher(text);
        if (!parts.matches()) {
            throw invalid(
                    "--register-with-taints",
                    text,
                    "KEY[=VALUE]:EFFECT, with NoSchedule, PreferNoSchedule or NoExecute");
        }
        var taint = new Taint();
        taint.setKey(parts.group(1));
        taint.setValue(parts.group(2));
        taint.setEffect(parts.group(3));
        return taint;
    }

    private static AgentConfig.Part part(String name) {
        return Stream.of(AgentConfig.Part.values())
                .filter(part -> part.name().replace('_', '-').equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        invalid(
                                "--disable",
                                name,
                                "kubelet, network, network-policy, proxy, load-balancer, dns or peer-liveness"));
    }

    static ConfigException invalid(String option, String value, String expected) {
        return new ConfigException(option + " has \"" + value + "\", but must be " + expected);
    }
}

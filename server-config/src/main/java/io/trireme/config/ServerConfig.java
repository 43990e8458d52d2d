package io.trireme.config;

import io.trireme.api.kinds.catalog.FeatureGate;
import io.trireme.api.names.IpRange;
import io.trireme.controllers.NetworkConfig;
import io.trireme.election.ElectionConfig;
import io.trireme.serving.ClientLimits;

import java.math.BigInteger;
import java.net.StandardProtocolFamily;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The configuration of one server: {@code trireme server --config FILE}. Every key is documented in
 * {@code docs/reference/configuration.md}.
 *
 * @param name this server's name, one of the keys of {@code members}
 * @param clusterId identifies the cluster; a data directory of another cluster is rejected
 * @param members every server's name and peer address
 * @param join whether a store member without data waits to be added to an existing cluster, instead
 *     of forming a new one with the others
 * @param apiBind the API server's listen address
 * @param apiAdvertise its address for others, as in the endpoints of the {@code kubernetes} Service
 * @param apiConnectionsMax the API server's limit of concurrent connections; more are closed
 * @param space the store's quota and history retention
 * @param backups where and how often the server takes backups
 * @param network the address ranges that controllers allocate from
 * @param virtualIp the address that one ready server holds for the API
 * @param allowPrivileged whether pods may have privileged containers
 * @param features the enabled feature gates
 * @param outgoing the destinations that the API server may connect to
 * @param etcd the etcd API; disabled if empty
 * @param authorizationConfig an AuthorizationConfiguration; empty for Node and RBAC
 * @param tokens the claims of service account tokens
 * @param encryption how objects are encrypted at rest
 * @param upgrade when the cluster version is raised
 * @param controllers which controllers run, and their timeouts
 * @param metricsServer whether the built-in metrics server runs
 * @param scheduler whether the built-in scheduler runs, and its policy
 * @param certificateNames further names that the API server's certificate must have
 */
public record ServerConfig(
        String name,
        String clusterId,
        Path dataDir,
        Path pkiDir,
        SortedMap<String, HostPort> members,
        boolean join,
        HostPort apiBind,
        HostPort apiAdvertise,
        int apiConnectionsMax,
        SpaceSettings space,
        BackupSettings backups,
        OutgoingSettings outgoing,
        Optional<EtcdDoor> etcd,
        Optional<Path> tokenFile,
        Optional<Path> authorizationConfig,
        TokenSettings tokens,
        String serviceCidr,
        NetworkConfig network,
        VirtualIpSettings virtualIp,
        boolean allowPrivileged,
        Set<FeatureGate> features,
        LeaseTimes leases,
        EncryptionSettings encryption,
        UpgradeSettings upgrade,
        ControllerSettings controllers,
        boolean metricsServer,
        SchedulerSettings scheduler,
        AuditSettings audit,
        AuthenticationSettings authentication,
        RepairSettings repair,
        List<String> certificateNames,
        AdmissionSettings admission) {

    public static final String SERVICE_CIDR_DEFAULT = "10.0.0.0/24";

    /** The placeholder in {@code deploy/three-nodes/server.yaml}. */
    private static final String CLUSTER_ID_PLACEHOLDER = "00000000-0000-0000-0000-000000000000";

    /** The server's own components and its peers need connections too. */
    private static final int CONNECTIONS_LOWEST = 100;

    private static final int CONNECTIONS_HIGHEST = 1_000_000;

    private static final int V4_PREFIX_MIN = 12;
    private static final int V4_PREFIX_MAX = 30;
    private static final int V6_PREFIX_MIN = 64;
    private static final int V6_PREFIX_MAX = 126;

    /** The leader election timeouts of the controller manager and the scheduler. */
    public record LeaseTimes(Duration length, Duration renewDeadline, Duration retryPeriod) {
        public LeaseTimes {
            if (length.toSeconds() < 1 || length.toNanosPart() != 0) {
                throw new ConfigException("lease-duration must be whole seconds, at least 1s");
            }
            if (!retryPeriod.isPositive()) {
                throw new ConfigException("lease-retry-period must be longer than 0s");
            }
            if (renewDeadline.compareTo(length) >= 0) {
                throw new ConfigException(
                        "lease-renew-deadline must be shorter than lease-duration");
            }
            if (retryPeriod.compareTo(renewDeadline) >= 0) {
                throw new ConfigException(
                        "lease-retry-period must be shorter than lease-renew-deadline");
            }
        }
    }

    public ServerConfig {
        if (!members.containsKey(name)) {
            throw new ConfigException(
                    "name is \"" + name + "\", but members has only " + members.keySet());
        }
        if (clusterId.equals(CLUSTER_ID_PLACEHOLDER)) {
            throw new ConfigException(
                    "cluster-id is still the example's; generate one with uuidgen and"
                            + " use it on all servers");
        }
        if (new HashSet<>(members.values()).size() < members.size()) {
            throw new ConfigException("two of the members have the same address: " + members);
        }
        etcd.ifPresent(door -> door.requireKnown(members.keySet()));
        requireServiceRanges(serviceCidr);
        virtualIp.requireUsable(
                apiBind,
                Stream.concat(members.values().stream(), Stream.of(apiAdvertise)),
                network);
    }

    private static void requireServiceRanges(String text) {
        var ranges =
                Arrays.stream(text.split(",", -1))
                        .flatMap(one -> IpRange.find(one.strip()).stream())
                        .filter(ServerConfig::isServiceRange)
                        .toList();
        int wanted = text.split(",", -1).length;
        boolean eachOnce =
                wanted == 1
                        || (wanted == 2
                                && ranges.size() == 2
                                && ranges.getFirst().address().isV4()
                                        != ranges.getLast().address().isV4());
        if (ranges.size() != wanted || !eachOnce) {
            throw new ConfigException(
                    "service-cidr is \""
                            + text
                            + "\", but must be an IPv4 range between /12 and /30 such as"
                            + " 10.0.0.0/24, an IPv6 range between /64 and /126, or one of each,"
                            + " the primary one first");
        }
    }

    /** The address family of the {@code kubernetes} Service, which is that of the first range. */
    public StandardProtocolFamily serviceFamily() {
        String first = serviceCidr.split(",", 2)[0].strip();
        return IpRange.find(first).orElseThrow().address().isV4()
                ? StandardProtocolFamily.INET
                : StandardProtocolFamily.INET6;
    }

    private static boolean isServiceRange(IpRange range) {
        return range.address().isV4()
                ? range.length() >= V4_PREFIX_MIN && range.length() <= V4_PREFIX_MAX
                : range.length() >= V6_PREFIX_MIN && range.length() <= V6_PREFIX_MAX;
    }

    /**
     * @throws ConfigException naming the key and what is wrong with it
     */
    public static ServerConfig load(Path file, Collection<String> overrides) {
        return new ConfigSource(file, List.copyOf(overrides)).load().config();
    }

    static ServerConfig read(Settings settings) {
        HostPort bind = settings.requireAddress("api-bind");
        String serviceCidr = settings.text("service-cidr", SERVICE_CIDR_DEFAULT);
        var config =
                new ServerConfig(
                        settings.requireText("name"),
                        settings.requireText("cluster-id"),
                        settings.requirePath("data-dir"),
                        settings.requirePath("pki-dir"),
                        settings.requireAddresses("members"),
                        settings.flag("join"),
                        bind,
                        settings.findAddress("api-advertise").orElse(bind),
                        settings.numberByMachine(
                                "api-connections-max",
                                ClientLimits.OF_THIS_PROCESS.connections(),
                                CONNECTIONS_LOWEST,
                                CONNECTIONS_HIGHEST),
                        SpaceSettings.load(settings),
                        BackupSettings.load(settings),
                        OutgoingSettings.load(settings),
                        EtcdDoor.load(settings),
                        settings.findPath("token-file"),
                        settings.findPath("authorization-config"),
                        TokenSettings.load(settings),
                        serviceCidr,
                        NetworkSettings.load(settings, List.of(serviceCidr.split(",", -1))),
                        VirtualIpSettings.load(settings),
                        settings.flag("allow-privileged", true),
                        FeatureGates.load(settings),
                        new LeaseTimes(
                                settings.duration("lease-duration", ElectionConfig.LEASE_DURATION),
                                settings.duration(
                                        "lease-renew-deadline", ElectionConfig.RENEW_DEADLINE),
                                settings.duration(
                                        "lease-retry-period", ElectionConfig.RETRY_PERIOD)),
                        EncryptionSettings.load(settings),
                        UpgradeSettings.load(settings),
                        ControllerSettings.load(settings),
                        !settings.flag("disable-metrics-server"),
                        SchedulerSettings.load(settings),
                        AuditSettings.load(settings),
                        AuthenticationSettings.load(settings),
                        RepairSettings.load(settings),
                        CertificateNames.load(settings),
                        AdmissionSettings.load(settings));
        settings.refuseUnknown();
        NetworkSettings.requireController(config.network(), config.controllers());
        return config;
    }

    /** The address for kubeconfigs: the virtual IP if there is one, or else this server's. */
    public HostPort apiForClients() {
        return virtualIp
                .findText()
                .map(ip -> new HostPort(ip, apiBind.port()))
                .orElse(apiAdvertise);
    }

    /** The address at which a command on this machine reaches the API server. */
    public HostPort ownApi() {
        return apiBind.isEverywhere() ? new HostPort(raftBind().host(), apiBind.port()) : apiBind;
    }

    /**
     * The addresses that this server's certificates need: its own and the Service {@code
     * kubernetes}'.
     */
    public List<String> certificateAddresses() {
        var range = IpRange.find(serviceCidr.split(",", 2)[0].strip()).orElseThrow();
        Stream<String> own =
                Stream.concat(
                                Stream.of(raftBind(), apiAdvertise, apiForClients(), apiBind),
                                etcd.map(EtcdDoor::bind).stream())
                        .filter(address -> !address.isEverywhere())
                        .map(HostPort::host);
        return Stream.concat(own, Stream.of(range.masked().nth(BigInteger.ONE).canonical()))
                .distinct()
                .toList();
    }

    public HostPort raftBind() {
        return members.get(name);
    }

    /**
     * A certificate that this server presents.
     *
     * @param authority the CA that is expected to have signed it
     */
    public record Shown(Path authority, Path certificate, Path key) {}

    /**
     * All certificates that this server presents. An older cluster may lack those for kubelets and
     * aggregated API servers.
     */
    public List<Shown> certificates() {
        var shown = new ArrayList<Shown>();
        shown.add(new Shown(clientCa(), apiCertificate(), apiKey()));
        shown.add(new Shown(raftCa(), raftCertificate(), raftKey()));
        if (etcd.isPresent()) {
            shown.add(new Shown(etcdCa(), etcdCertificate(), etcdKey()));
        }
        if (Files.exists(kubeletCertificate())) {
            shown.add(new Shown(clientCa(), kubeletCertificate(), kubeletKey()));
        }
        if (isFrontProxy()) {
            shown.add(new Shown(frontProxyCa(), frontProxyCertificate(), frontProxyKey()));
        }
        return shown;
    }

    public Path apiCertificate() {
        return pkiDir.resolve(name + "-apiserver.crt");
    }

    public Path apiKey() {
        return pkiDir.resolve(name + "-apiserver.key");
    }

    public Path clientCa() {
        return pkiDir.resolve("ca.crt");
    }

    /** The client certificate that this server presents to kubelets. */
    public Path kubeletCertificate() {
        return pkiDir.resolve(name + "-kubelet-client.crt");
    }

    public Path kubeletKey() {
        return pkiDir.resolve(name + "-kubelet-client.key");
    }

    public Path raftCertificate() {
        return pkiDir.resolve(name + "-raft.crt");
    }

    public Path raftKey() {
        return pkiDir.resolve(name + "-raft.key");
    }

    public Path raftCa() {
        return pkiDir.resolve("raft-ca.crt");
    }

    public Path etcdCertificate() {
        return pkiDir.resolve(name + "-etcd.crt");
    }

    public Path etcdKey() {
        return pkiDir.resolve(name + "-etcd.key");
    }

    public Path etcdCa() {
        return pkiDir.resolve("etcd-ca.crt");
    }

    /** Whether this server has a front proxy certificate for aggregated API servers. */
    public boolean isFrontProxy() {
        return Files.exists(frontProxyCertificate());
    }

    public Path frontProxyCa() {
        return pkiDir.resolve("front-proxy-ca.crt");
    }

    public Path frontProxyCertificate() {
        return pkiDir.resolve(name + "-front-proxy.crt");
    }

    public Path frontProxyKey() {
        return pkiDir.resolve(name + "-front-proxy.key");
    }
}

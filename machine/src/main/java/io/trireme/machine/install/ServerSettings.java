package io.trireme.machine.install;

import io.trireme.api.names.IpRange;
import io.trireme.apiserver.upstream.AllowedDestinations;
import io.trireme.config.ConfigException;
import io.trireme.config.ConfigText;
import io.trireme.config.HostPort;
import io.trireme.config.PrivateNetworks;
import io.trireme.config.ServerConfig;
import io.trireme.operations.join.JoinApi;

import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The keys of a new server's {@code server.yaml}, in the order in which they are written. */
final class ServerSettings {
    private static final int API_PORT = 6443;
    static final int RAFT_PORT = 2380;

    /** The units and {@code leave} rely on these. */
    private static final Set<String> FIXED_KEYS =
            Set.of("name", "cluster-id", "members", "join", "data-dir", "pki-dir");

    private static final String HEADER =
            "# Written by `trireme init` or `trireme join`. Restart the server after a change.\n# docs/reference/configuration.md lists all keys.\n";

    private final Map<String, Object> keys = new LinkedHashMap<>();

    private ServerSettings(
            MachineFiles files, MachineSpec machine, Map<String, String> others, int apiPort) {
        for (String key : machine.settings().keySet()) {
            if (FIXED_KEYS.contains(key)) {
                throw new ConfigException("--set cannot change " + key);
            }
        }
        var members = new TreeMap<>(others);
        members.put(machine.name(), new HostPort(machine.address(), RAFT_PORT).toString());
        int port =
                HostPort.parse(machine.settings().getOrDefault("api-bind", ""))
                        .map(HostPort::port)
                        .orElse(apiPort);
        keys.put("name", machine.name());
        keys.put("data-dir", files.store().toString());
        keys.put("pki-dir", files.pki().toString());
        keys.put("members", members);
        keys.put("api-bind", new HostPort(machine.ip().isV4() ? "0.0.0.0" : "::", port).toString());
        keys.put("api-advertise", new HostPort(machine.address(), port).toString());
        keys.put("etcd-bind", "127.0.0.1:2379");
    }

    /**
     * The settings of a cluster's first server.
     *
     * @param subnet the machine's
     * @throws ConfigException if the pod or Service range overlaps it
     */
    static ServerSettings first(
            MachineFiles files, MachineSpec machine, IpRange subnet, String clusterId) {
        var settings = restored(files, machine, subnet, clusterId, List.of());
        settings.requireOutside("cluster-cidr", subnet);
        return settings;
    }

    /**
     * As {@link #first}, for a cluster that cannot choose its ranges. Another plugin's pod range
     * may overlap the subnet.
     *
     * @param destinations further networks that the API server may call by default
     */
    static ServerSettings restored(
            MachineFiles files,
            MachineSpec machine,
            IpRange subnet,
            String clusterId,
            List<String> destinations) {
        var settings = new ServerSettings(files, machine, Map.of(), API_PORT);
        settings.putClusterKeys(machine, clusterId);
        settings.requireOutside("service-cidr", subnet);
        if (machine.runsPodNetwork()) {
            settings.requireOutside("cluster-cidr", subnet);
        }
        // Webhooks on the host's network may be in other subnets of the same private network.
        Stream<String> own =
                Stream.concat(
                                Stream.of(PrivateNetworks.widen(subnet)),
                                ranges(settings.keys.get("cluster-cidr")))
                        .map(IpRange::toString);
        settings.keys.putIfAbsent(
                "allowed-destinations",
                Stream.of(own, destinations.stream(), Stream.of(AllowedDestinations.KUBELETS))
                        .flatMap(entries -> entries)
                        .distinct()
                        .toList());
        return settings;
    }

    /** The operator's choices without those that depend on the machine's network, for checks. */
    static ServerSettings chosen(MachineSpec machine) {
        var settings = new ServerSettings(MachineFiles.SYSTEM, machine, Map.of(), API_PORT);
        settings.putClusterKeys(machine, "unused");
        return settings;
    }

    private void putClusterKeys(MachineSpec machine, String clusterId) {
        boolean v4 = machine.ip().isV4();
        keys.put("cluster-id", clusterId);
        keys.put("service-cidr", v4 ? "10.96.0.0/16" : "fd00:10:96::/112");
        keys.put("cluster-cidr", v4 ? "10.244.0.0/16" : "fd00:10:244::/56");
        keys.put("kubelet-preferred-address-types", List.of("InternalIP"));
        keys.putAll(machine.settings());
    }

    /** The settings of a server that waits to be added. */
    static ServerSettings joining(
            MachineFiles files, MachineSpec machine, JoinApi.ServerSetup cluster) {
        var settings = new ServerSettings(files, machine, cluster.members(), cluster.apiPort());
        cluster.settings().forEach(settings.keys::putIfAbsent);
        cluster.restoredFiles()
                .ifPresent(restored -> settings.keys.putAll(restored.values(files.pki())));
        settings.keys.putAll(machine.settings());
        settings.keys.put("join", true);
        return settings;
    }

    private void requireOutside(String key, IpRange subnet) {
        if (overlaps(keys.get(key), subnet)) {
            throw new ConfigException(
                    "%s %s overlaps this machine's network %s; choose another range with --set %s=RANGE"
                            .formatted(key, keys.get(key), subnet, key));
        }
    }

    /**
     * Names the range of a running cluster that a new machine's subnet overlaps. Another plugin's
     * pod range may do so.
     *
     * @param ranges by their settings' names
     */
    static Optional<String> findOverlap(
            MachineSpec machine, IpRange subnet, Map<String, String> ranges) {
        return Stream.of("service-cidr", "cluster-cidr")
                .filter(key -> key.equals("service-cidr") || machine.runsPodNetwork())
                .filter(key -> overlaps(ranges.get(key), subnet))
                .findFirst()
                .map(key ->
                        "this machine's network %s overlaps the cluster's %s %s, which cannot be changed; move the machine to another subnet"
                                .formatted(subnet, key, ranges.get(key)));
    }

    private static boolean overlaps(Object setting, IpRange subnet) {
        return ranges(setting)
                .anyMatch(range -> range.holds(subnet.address()) || subnet.holds(range.address()));
    }

    private static Stream<IpRange> ranges(Object setting) {
        return Stream.of(String.valueOf(setting).split(","))
                .flatMap(text -> IpRange.find(text.strip()).stream());
    }

    String text() {
        var options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        return HEADER + new Yaml(options).dump(keys);
    }

    /**
     * Reads the settings as the server will.
     *
     * @throws ConfigException naming the key that is wrong
     */
    ServerConfig validate() throws IOException {
        return new ConfigText(Path.of("the server's settings"), text()).load();
    }

    /** The text of a configuration once its server has joined. */
    static String withoutJoin(String text) {
        return text.replaceAll("(?m)^join:.*\\R?", "");
    }
}

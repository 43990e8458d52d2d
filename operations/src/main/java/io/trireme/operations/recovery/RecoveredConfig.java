package io.trireme.operations.recovery;

import io.trireme.api.names.IpRange;
import io.trireme.config.ConfigText;
import io.trireme.config.HostPort;
import io.trireme.config.ServerConfig;
import io.trireme.config.VirtualIpSettings;

import tools.jackson.databind.json.JsonMapper;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The changes that a recovery makes to a server's configuration. Comments and other keys stay. */
public final class RecoveredConfig {
    private static final String ALLOWED = "allowed-destinations";

    private RecoveredConfig() {}

    /** Makes the server the only member of a new cluster. */
    public static ConfigText alone(ConfigText text, ServerConfig old, String clusterId) {
        ConfigText edited = put(text.remove("join"), "cluster-id", ConfigText.scalar(clusterId));
        edited = put(edited, "members", only(old.name(), old.raftBind()));
        Optional<HostPort> etcd = old.etcd().map(api -> api.members().get(old.name()));
        return etcd.isPresent() && text.entries().containsKey("etcd-members")
                ? put(edited, "etcd-members", only(old.name(), etcd.get()))
                : edited.remove("etcd-members");
    }

    /** Lets the API server call the kubelets of a subnet to which the machines have moved. */
    public static ConfigText allowing(ConfigText text, ServerConfig old, IpRange subnet) {
        if (!text.entries().containsKey(ALLOWED) || allows(old, subnet)) {
            return text;
        }
        return put(text, ALLOWED, ConfigText.scalar(allowedWith(old, subnet)));
    }

    /** Whether {@code allowed-destinations} covers a subnet. */
    public static boolean allows(ServerConfig config, IpRange subnet) {
        return config.outgoing().allowed().stream()
                .flatMap(text -> IpRange.find(text).stream())
                .anyMatch(network -> network.holds(subnet));
    }

    /** The value of {@code allowed-destinations} with one more subnet. */
    public static String allowedWith(ServerConfig config, IpRange subnet) {
        return Stream.concat(config.outgoing().allowed().stream(), Stream.of(subnet.toString()))
                .collect(Collectors.joining(","));
    }

    /**
     * @param address an IP address, or {@code none}
     */
    public static ConfigText withVirtualIp(ConfigText text, String address) {
        return address.equals("none")
                ? text.remove(VirtualIpSettings.KEY)
                : put(text, VirtualIpSettings.KEY, ConfigText.scalar(address));
    }

    private static String only(String name, HostPort address) {
        return JsonMapper.shared()
                .writeValueAsString(Map.of(name, address.toString()))
                .replace("\":\"", "\": \"");
    }

    private static ConfigText put(ConfigText text, String key, String value) {
        return text.put(key, key + ": " + value);
    }
}

package io.trireme.deploy.cluster;

import io.trireme.api.codec.YamlTrees;
import io.trireme.api.status.ApiStatusException;
import io.trireme.deploy.cluster.ClusterLayout.Member;
import io.trireme.deploy.config.ConfigException;
import io.trireme.deploy.config.HostPort;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The configuration of a server of a local cluster, {@code server.yaml}. */
final class ServerFile {
    private static final String ADDITIONS = "settings.yaml";

    private static final String HOLLOW_NETWORK =
            """
            # Addresses where nobody answers, as those of hollow pods: RFC 5737.
            load-balancer-pool: 203.0.113.0/24
            # What hollow nodes take for themselves, and what is left for others.
            cluster-cidr: 10.64.0.0/10
            node-cidr-mask-size-ipv4: 22
            """;

    private static final String REAL_NETWORK =
            """
            # Reserved for documentation (RFC 5737), so it hides no real network.
            load-balancer-pool: 203.0.113.0/24
            service-cidr: %1$s
            cluster-cidr: %2$s
            allowed-destinations: [%3$s, %2$s]
            kubelet-preferred-address-types: [InternalIP]
            """
                    .formatted(
                            AddressPlan.SERVICE_RANGE,
                            AddressPlan.POD_RANGE,
                            AddressPlan.MACHINE_RANGE);

    private ServerFile() {}

    static String text(LocalCluster cluster, Member server) throws IOException {
        ClusterLayout layout = cluster.layout();
        Path folder = cluster.folder();
        return """
               # Every `trireme up` overwrites this file. To add keys, put them in ../settings.yaml.
               # Keys: deploy/three-nodes/server.yaml.
               name: %s
               cluster-id: %s
               data-dir: %s
               pki-dir: %s
               members:
               %s
               api-bind: %s
               etcd-bind: %s
               etcd-members:
               %s
               """
                        .formatted(
                                server.name(),
                                layout.clusterId(),
                                folder.resolve(server.name()).resolve("data"),
                                folder.resolve("pki"),
                                addresses(layout, Member::raft),
                                cluster.apiBind(server),
                                server.etcd().orElseThrow(),
                                addresses(layout, member -> member.etcd().orElseThrow()))
                + (layout.hasRealNodes() ? REAL_NETWORK : HOLLOW_NETWORK)
                + additions(folder);
    }

    /** The user's own keys for every server, in UTF-8 or with a byte order mark. */
    private static String additions(Path directory) throws IOException {
        Path file = directory.resolve(ADDITIONS);
        if (!Files.exists(file)) {
            return "";
        }
        JsonNode keys;
        try {
            keys = YamlTrees.parseFile(Files.readAllBytes(file)).value();
        } catch (ApiStatusException e) {
            throw new ConfigException(file + ": " + e.getMessage(), e);
        }
        if (!keys.isObject() && !keys.isNull()) {
            throw new ConfigException(file + " must hold keys with values");
        }
        // A value in JSON is YAML too.
        return keys.propertyStream()
                .map(key -> key.getKey() + ": " + key.getValue() + "\n")
                .collect(Collectors.joining("", "# From " + ADDITIONS + ":\n", ""));
    }

    private static String addresses(ClusterLayout layout, Function<Member, HostPort> address) {
        return layout.servers().stream()
                .map(member -> "  " + member.name() + ": " + address.apply(member))
                .collect(Collectors.joining("\n"));
    }
}

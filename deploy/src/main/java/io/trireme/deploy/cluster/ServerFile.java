package io.trireme.deploy.cluster;

import io.trireme.deploy.cluster.ClusterLayout.Member;
import io.trireme.deploy.config.HostPort;

import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The configuration of a server of a local cluster, {@code server.yaml}. */
final class ServerFile {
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

    static String text(LocalCluster cluster, Member server) {
        ClusterLayout layout = cluster.layout();
        Path folder = cluster.folder();
        return """
               # Every `trireme up` overwrites this file. To change a key, stop the server and run
               # `trireme server --config FILE --key=value`. Keys: deploy/three-nodes/server.yaml.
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
                + (layout.hasRealNodes() ? REAL_NETWORK : HOLLOW_NETWORK);
    }

    private static String addresses(ClusterLayout layout, Function<Member, HostPort> address) {
        return layout.servers().stream()
                .map(member -> "  " + member.name() + ": " + address.apply(member))
                .collect(Collectors.joining("\n"));
    }
}

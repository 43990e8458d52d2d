package io.trireme.machine.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.config.ConfigText;
import io.trireme.config.HostPort;
import io.trireme.config.pki.DurableFile;
import io.trireme.machine.cluster.ClusterLayout.Member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration of a server of a local cluster, {@code server.yaml}. */
final class ServerFile {
    private static final String HOLLOW_NETWORK =
            """
            # Addresses where nobody answers, as those of hollow pods: RFC 5737.
            load-balancer-pool: 203.0.113.0/24
            # What hollow nodes take for themselves, and what is left for others.
            cluster-cidr: 10.64.0.0/10
            node-cidr-mask-size-ipv4: 22
            service-cidr: 10.0.0.0/16
            """;

    private static final String REAL_NETWORK =
            """
            # Reserved for documentation (RFC 5737), so it hides no real network.
            load-balancer-pool: %4$s
            service-cidr: %1$s
            cluster-cidr: %2$s
            allowed-destinations: [%3$s, %2$s]
            kubelet-preferred-address-types: [InternalIP]
            """
                    .formatted(
                            AddressPlan.SERVICE_RANGE,
                            AddressPlan.POD_RANGE,
                            AddressPlan.MACHINE_RANGE,
                            AddressPlan.LOAD_BALANCER_RANGE);

    /** The keys that follow from the cluster's layout. All others belong to the user. */
    static final List<String> OWN_KEYS =
            List.of(
                    "name",
                    "cluster-id",
                    "data-dir",
                    "pki-dir",
                    "members",
                    "api-bind",
                    "etcd-bind",
                    "etcd-members");

    private static final String HEADER =
            """
            # `trireme up` sets name, cluster-id, the directories and the addresses, and keeps all else.
            # Edit this file, or change all servers with `trireme up --set KEY=VALUE`.
            """;

    private ServerFile() {}

    /**
     * Creates the file, or brings the keys of the layout up to date in it. A new file has the
     * settings of another server's.
     *
     * @return the keys whose entries were replaced
     */
    static List<String> write(LocalCluster cluster, Member server) throws IOException {
        Path file = cluster.configurationFile(server.name());
        ConfigText generated = generate(cluster, server);
        Optional<Path> model =
                Stream.concat(Stream.of(server), cluster.layout().servers().stream())
                        .map(one -> cluster.configurationFile(one.name()))
                        .filter(Files::exists)
                        .findFirst();
        ConfigText text =
                model.isPresent()
                        ? new ConfigText(file, ConfigText.read(model.get()).text())
                        : generated;
        var present = text.entries();
        var wanted = generated.entries();
        var differing =
                OWN_KEYS.stream().filter(key -> !wanted.get(key).equals(present.get(key))).toList();
        for (String key : differing) {
            text = text.put(key, wanted.get(key));
        }
        boolean existed = Files.exists(file);
        if (!existed || !differing.isEmpty()) {
            save(text);
        }
        return existed ? differing.stream().filter(present::containsKey).toList() : List.of();
    }

    static ConfigText generate(LocalCluster cluster, Member server) {
        return new ConfigText(
                cluster.configurationFile(server.name()), HEADER + text(cluster, server));
    }

    static void save(ConfigText text) throws IOException {
        DurableFile.write(text.file(), text.text().getBytes(UTF_8), false);
    }

    private static String text(LocalCluster cluster, Member server) {
        ClusterLayout layout = cluster.layout();
        Path folder = cluster.folder();
        return """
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
                                ConfigText.scalar(
                                        folder.resolve(server.name()).resolve("data").toString()),
                                ConfigText.scalar(cluster.pkiFolder().toString()),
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

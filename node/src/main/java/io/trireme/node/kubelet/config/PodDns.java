package io.trireme.node.kubelet.config;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodDNSConfig;
import io.fabric8.kubernetes.api.model.PodDNSConfigOption;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.kubelet.KubeletConfig;
import io.trireme.node.kubelet.pod.Problem;
import io.trireme.node.linux.IpPrefix;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * A pod's resolver configuration, from its {@code dnsPolicy} and {@code dnsConfig}.
 *
 * @param warnings for Events
 */
public record PodDns(Cri.DNSConfig config, List<Problem> warnings) {
    /** The file in which systemd-resolved lists the servers behind its stub. */
    public static final Path RESOLVED_CONF = Path.of("/run/systemd/resolve/resolv.conf");

    private static final String RESOLVED_STUB = "127.0.0.53";
    private static final int SERVERS_MAX = 3;
    private static final int SEARCHES_MAX = 32;

    /**
     * @param nodeResolvConf the text of the node's resolv.conf
     * @param resolvedConf the text of {@link #RESOLVED_CONF}; empty without systemd-resolved
     */
    public static PodDns of(
            Pod pod, KubeletConfig kubelet, String nodeResolvConf, String resolvedConf) {
        var warnings = new ArrayList<Problem>();
        var base = parse(nodeResolvConf);
        if (!Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
            base = reachableFromPods(base, resolvedConf, kubelet);
        }
        String policy = requireNonNullElse(pod.getSpec().getDnsPolicy(), "ClusterFirst");
        boolean cluster =
                policy.equals("ClusterFirstWithHostNet")
                        || (policy.equals("ClusterFirst")
                                && !Boolean.TRUE.equals(pod.getSpec().getHostNetwork()));
        if (policy.equals("None")) {
            base = Cri.DNSConfig.getDefaultInstance();
        } else if (cluster && kubelet.clusterDns().isPresent()) {
            String domain = kubelet.clusterDomain();
            base =
                    Cri.DNSConfig.newBuilder()
                            .addServers(kubelet.clusterDns().get().getHostAddress())
                            .addSearches(pod.getMetadata().getNamespace() + ".svc." + domain)
                            .addSearches("svc." + domain)
                            .addSearches(domain)
                            .addAllSearches(base.getSearchesList())
                            .addOptions("ndots:5")
                            .build();
        } else if (cluster) {
            warnings.add(
                    new Problem(
                            "MissingClusterDNS",
                            "kubelet does not have ClusterDNS IP configured and cannot create Pod using \"%s\" policy. Falling back to \"Default\" policy."
                                    .formatted(policy)));
        } else if (base.getServersList().isEmpty()) {
            // With an empty configuration the runtime would copy the node's file.
            base = base.toBuilder().addServers("127.0.0.1").build();
        }
        var extra = requireNonNullElse(pod.getSpec().getDnsConfig(), new PodDNSConfig());
        var config =
                Cri.DNSConfig.newBuilder()
                        .addAllServers(
                                join(
                                        base.getServersList(),
                                        extra.getNameservers(),
                                        SERVERS_MAX,
                                        "Nameserver",
                                        warnings))
                        .addAllSearches(
                                join(
                                        base.getSearchesList(),
                                        extra.getSearches(),
                                        SEARCHES_MAX,
                                        "Search Line",
                                        warnings))
                        .addAllOptions(options(base.getOptionsList(), extra.getOptions()))
                        .build();
        return new PodDns(config, List.copyOf(warnings));
    }

    /**
     * Replaces servers that are all on the node's loopback device. The cluster DNS is the last
     * choice, because a pod that serves it would forward to itself.
     */
    private static Cri.DNSConfig reachableFromPods(
            Cri.DNSConfig node, String resolvedConf, KubeletConfig kubelet) {
        if (node.getServersList().isEmpty() || !remoteServers(node).isEmpty()) {
            return node;
        }
        List<String> servers =
                node.getServersList().contains(RESOLVED_STUB)
                        ? remoteServers(parse(resolvedConf))
                        : List.of();
        if (servers.isEmpty()) {
            servers = kubelet.clusterDns().map(InetAddress::getHostAddress).stream().toList();
        }
        return servers.isEmpty()
                ? node
                : node.toBuilder().clearServers().addAllServers(servers).build();
    }

    private static List<String> remoteServers(Cri.DNSConfig config) {
        return config.getServersList().stream()
                .filter(server ->
                        IpPrefix.parseAddress(server)
                                .filter(InetAddress::isLoopbackAddress)
                                .isEmpty())
                .toList();
    }

    private static Cri.DNSConfig parse(String resolvConf) {
        var config = Cri.DNSConfig.newBuilder();
        for (String line : resolvConf.lines().toList()) {
            var words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+", -1));
            var values = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "nameserver" -> values.stream().limit(1).forEach(config::addServers);
                case "options" -> config.addAllOptions(values);
                case "search", "domain" -> {
                    config.clearSearches();
                    values.stream()
                            .map(domain -> domain.replaceFirst("\\.$", ""))
                            .filter(domain -> !domain.isEmpty())
                            .forEach(config::addSearches);
                }
                default -> {
                    // Other keywords have no counterpart in the runtime's configuration.
                }
            }
        }
        return config.build();
    }

    private static List<String> join(
            List<String> first,
            List<String> second,
            int max,
            String title,
            List<Problem> warnings) {
        var all = Stream.concat(first.stream(), second.stream()).distinct().toList();
        if (all.size() <= max) {
            return all;
        }
        warnings.add(
                new Problem(
                        "DNSConfigForming",
                        title
                                + " limits were exceeded, some entries have been omitted, the applied line is: "
                                + String.join(" ", all.subList(0, max))));
        return all.subList(0, max);
    }

    private static Collection<String> options(List<String> base, List<PodDNSConfigOption> extra) {
        var byName = new LinkedHashMap<String, String>();
        base.forEach(option -> byName.put(option.replaceFirst(":.*", ""), option));
        for (var option : extra) {
            String value = requireNonNullElse(option.getValue(), "");
            byName.put(option.getName(), option.getName() + (value.isEmpty() ? "" : ":" + value));
        }
        return byName.values();
    }
}

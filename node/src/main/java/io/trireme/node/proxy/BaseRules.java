package io.trireme.node.proxy;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.NamedSet;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The chains and maps that exist whatever Services there are. All base chains have the type nat, so
 * only the first packet of a connection passes through them.
 */
final class BaseRules {
    static final String TABLE = "inet trireme-proxy";
    static final String NO_ENDPOINTS = "no-endpoints";
    static final String NO_ENDPOINTS_AT_CLUSTER_IP = "no-endpoints-at-cluster-ip";

    /** Sets the mark that requests masquerading. The bit is the one that kube-proxy uses. */
    static final String MARK = "meta mark set meta mark | 0x4000";

    private BaseRules() {}

    static List<NftObject> of(LocalNode node) {
        var objects = new ArrayList<NftObject>();
        var dispatch = new ArrayList<String>();
        var postrouting = new ArrayList<String>();
        // The mark is cleared, or the VXLAN packet that inherits it would be masqueraded too.
        postrouting.add(
                "meta mark & 0x4000 != 0 meta mark set meta mark ^ 0x4000 masquerade fully-random");
        for (IpFamily family : IpFamily.values()) {
            Optional<IpPrefix> pods =
                    node.podRanges().stream().filter(range -> range.family() == family).findFirst();
            objects.addAll(sets(family));
            objects.addAll(chains(family, pods));
            dispatch.add("meta nfproto ipv%1$d goto services%1$d".formatted(family.version()));
            postrouting.add(
                    "ct status dnat %1$s saddr . %1$s daddr @%2$s masquerade"
                            .formatted(family.nftHeader(), hairpinSet(family)));
        }
        objects.add(
                new Chain(
                        NO_ENDPOINTS, List.of("meta l4proto tcp reject with tcp reset", "reject")));
        // A cluster IP that is an address of the node belongs to the cluster DNS.
        objects.add(
                new Chain(
                        NO_ENDPOINTS_AT_CLUSTER_IP,
                        List.of("fib daddr type local accept", "goto " + NO_ENDPOINTS)));
        objects.add(new Chain("prerouting", "type nat hook prerouting priority -100;", dispatch));
        objects.add(new Chain("output", "type nat hook output priority -100;", dispatch));
        objects.add(
                new Chain("postrouting", "type nat hook postrouting priority 100;", postrouting));
        return objects;
    }

    /** The packet fields that identify a frontend. */
    static String key(IpFamily family, boolean nodePort) {
        return (nodePort ? "" : family.nftHeader() + " daddr . ") + "meta l4proto . th dport";
    }

    /** The verdict map from frontends to their targets. */
    static String targetMap(IpFamily family, boolean nodePort) {
        return (nodePort ? "node-ports" : "addresses") + family.version();
    }

    /** The verdict map that takes precedence for clients other than the node and its pods. */
    static String outsideTargetMap(IpFamily family, boolean nodePort) {
        return "outside-" + targetMap(family, nodePort);
    }

    static String sourceCheckMap(IpFamily family) {
        return "source-checks" + family.version();
    }

    static String clusterIpSet(IpFamily family) {
        return "cluster-ips" + family.version();
    }

    static String hairpinSet(IpFamily family) {
        return "hairpin" + family.version();
    }

    static String markUnlessPodChain(IpFamily family) {
        return "mark-unless-pod" + family.version();
    }

    private static List<NamedSet> sets(IpFamily family) {
        String address = "type " + family.nftAddressType();
        String byAddress = address + " . inet_proto . inet_service : verdict;";
        String byPort = "type inet_proto . inet_service : verdict;";
        return List.of(
                NamedSet.map(sourceCheckMap(family), byAddress),
                NamedSet.map(targetMap(family, false), byAddress),
                NamedSet.map(outsideTargetMap(family, false), byAddress),
                NamedSet.map(targetMap(family, true), byPort),
                NamedSet.map(outsideTargetMap(family, true), byPort),
                NamedSet.set(clusterIpSet(family), address + ";"),
                NamedSet.set(hairpinSet(family), address + " . " + family.nftAddressType() + ";"));
    }

    private static List<Chain> chains(IpFamily family, Optional<IpPrefix> pods) {
        String ip = family.nftHeader();
        String notPod = pods.map(range -> ip + " saddr != " + range + " ").orElse("");
        String outside = notPod + "fib saddr type != local ";
        String loopback = family == IpFamily.IPV4 ? "127.0.0.0/8" : "::1";
        String nodePorts = "node-port-services" + family.version();
        String address = key(family, false);
        String port = key(family, true);
        return List.of(
                new Chain(
                        "services" + family.version(),
                        List.of(
                                address + " vmap @" + sourceCheckMap(family),
                                outside + address + " vmap @" + outsideTargetMap(family, false),
                                address + " vmap @" + targetMap(family, false),
                                ip
                                        + " daddr @"
                                        + clusterIpSet(family)
                                        + " goto "
                                        + NO_ENDPOINTS_AT_CLUSTER_IP,
                                ip
                                        + " daddr != "
                                        + loopback
                                        + " fib daddr type local goto "
                                        + nodePorts)),
                new Chain(
                        nodePorts,
                        List.of(
                                outside + port + " vmap @" + outsideTargetMap(family, true),
                                port + " vmap @" + targetMap(family, true))),
                // Without a pod range, the node is the only client known not to be a pod.
                new Chain(
                        markUnlessPodChain(family),
                        List.of((pods.isPresent() ? notPod : "fib saddr type local ") + MARK)));
    }
}

package io.trireme.node.network;

import static java.util.stream.Collectors.joining;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.KernelMonitor;
import io.trireme.node.linux.Nftables;

import java.net.InetAddress;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The nftables table that masquerades traffic from this node's pods to outside the cluster. It also
 * holds the {@link TunnelFilter}, which needs its sets, and keeps pods from the node's loopback
 * addresses: the portmap plugin turns {@code route_localnet} on for the first host port.
 */
final class Masquerading {
    private static final String TABLE = "inet trireme-network";

    private final Nftables nftables;
    private String applied = "";

    Masquerading(Nftables nftables) {
        this.nftables = nftables;
    }

    static void watch(KernelMonitor kernel, Runnable listener) {
        kernel.onChainEmpty(TABLE, "postrouting", listener);
    }

    /** Rewrites the table if the plan has changed or another program has flushed it. */
    void sync(NetworkPlan plan, Consumer<String> changes) throws InterruptedException {
        String script = script(plan);
        String set = "nodes" + plan.self().podRanges().getFirst().family().version();
        if (!script.equals(applied) || !nftables.isSetInUse(TABLE, set)) {
            applied = "";
            nftables.apply(script);
            applied = script;
            changes.accept("table " + TABLE);
        }
    }

    private static String script(NetworkPlan plan) {
        var script =
                new StringBuilder(
                        """
                        add table %1$s
                        flush table %1$s
                        add chain %1$s postrouting { type nat hook postrouting priority 110; }
                        add chain %1$s loopback
                        add rule %1$s loopback ct state established,related accept
                        add rule %1$s loopback ct status dnat accept
                        add rule %1$s loopback drop
                        add chain %1$s loopback-input { type filter hook input priority -10; }
                        add rule %1$s loopback-input ip daddr 127.0.0.0/8 iif != "lo" goto loopback
                        """
                                .formatted(TABLE));
        for (IpPrefix local : plan.self().podRanges()) {
            IpFamily family = local.family();
            String type = "type " + family.nftAddressType() + ";";
            String pods = "pods" + family.version();
            String nodes = "nodes" + family.version();
            script.append(
                    set(
                            pods,
                            type + " flags interval;",
                            plan.podRanges().stream()
                                    .filter(range -> range.family() == family)
                                    .map(IpPrefix::toString)));
            script.append(
                    set(
                            nodes,
                            type,
                            plan.nodeAddresses().stream()
                                    .filter(address -> IpFamily.of(address) == family)
                                    .map(InetAddress::getHostAddress)));
            // Bridged packets pass this hook too, so multicast and broadcast are excluded.
            String multicast = family == IpFamily.IPV4 ? "224.0.0.0/3" : "ff00::/8";
            String ip = family.nftHeader();
            script.append("add rule %s postrouting %s saddr %s".formatted(TABLE, ip, local));
            Stream.of("@" + pods, "@" + nodes, multicast)
                    .forEach(inside -> script.append(" %s daddr != %s".formatted(ip, inside)));
            script.append(" masquerade fully-random\n");
        }
        return script
                + TunnelFilter.script(
                        TABLE, plan.self().podRanges().stream().map(IpPrefix::family).toList());
    }

    private static String set(String name, String definition, Stream<String> elements) {
        String set = TABLE + " " + name;
        String list = elements.collect(joining(", "));
        return "add set %1$s { %2$s }\nflush set %1$s\n".formatted(set, definition)
                + (list.isEmpty() ? "" : "add element %s { %s }\n".formatted(set, list));
    }
}

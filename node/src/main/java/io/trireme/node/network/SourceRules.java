package io.trireme.node.network;

import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.NftObject.NamedSet;
import io.trireme.node.network.CniCache.Attachment;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The content of {@link SourceGuard}'s table. A bridge port without a record is not filtered, so
 * neither other bridges nor the pods of an agent that does not know the table are cut off.
 */
final class SourceRules {
    static final String PORTS = "ports";

    /** The target address of a neighbor advertisement, as offset in bits. */
    private static final String ADVERTISED = "icmpv6 type nd-neighbor-advert @th,64";

    private SourceRules() {}

    static Set<NftObject> of(List<Attachment> pods) {
        var objects = new LinkedHashSet<NftObject>();
        objects.add(NamedSet.map(PORTS, "type ifname : verdict;"));
        // The priority is before br_netfilter, and so before conntrack and the Services' DNAT.
        objects.add(
                new Chain(
                        GuardTable.CHAIN,
                        "type filter hook prerouting priority -300;",
                        List.of("iifname vmap @" + PORTS)));
        for (Attachment pod : pods) {
            objects.add(new Chain(pod.device(), rules(pod)));
            objects.add(new Element(PORTS, '"' + pod.device() + '"', "goto " + pod.device()));
        }
        return objects;
    }

    /** A table with every kind of rule. */
    static Set<NftObject> sample() {
        var addresses =
                List.of(InetAddress.ofLiteral("192.0.2.1"), InetAddress.ofLiteral("2001:db8::1"));
        var mac = Optional.of("02:00:00:00:00:01");
        return of(List.of(new Attachment("", "", "veth0", mac, addresses, Optional.empty())));
    }

    private static List<String> rules(Attachment pod) {
        var rules = new ArrayList<String>();
        // The bridge would learn a neighbor's MAC address, and send that neighbor's frames here.
        pod.mac().ifPresent(mac -> rules.add("ether saddr != " + mac + " drop"));
        var foreignTarget = new StringBuilder(ADVERTISED + ",16 != 0xfe80");
        var ipv6 = new ArrayList<>(List.of("::", "fe80::/10"));
        for (InetAddress address : pod.addresses()) {
            if (IpFamily.of(address) == IpFamily.IPV4) {
                rules.add("ip saddr " + address.getHostAddress() + " accept");
                rules.add("arp saddr ip " + address.getHostAddress() + " accept");
            } else {
                foreignTarget.append(" @th,64,128 != 0x");
                foreignTarget.append(HexFormat.of().formatHex(address.getAddress()));
                ipv6.add(address.getHostAddress());
            }
        }
        rules.add("icmpv6 type { nd-router-advert, nd-redirect } drop");
        rules.add(foreignTarget + " drop");
        ipv6.forEach(source -> rules.add("ip6 saddr " + source + " accept"));
        rules.add("drop");
        return rules;
    }
}

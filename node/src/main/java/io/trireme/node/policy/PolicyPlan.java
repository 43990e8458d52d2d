package io.trireme.node.policy;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy.Direction;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.NftObject.NamedSet;
import io.trireme.node.network.PodNetwork;
import io.trireme.node.policy.PolicyRules.GroupSet;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The desired content of the table. Both directions are base chains of the forward hook, and a
 * packet must pass both. That hook comes after the Services' DNAT and before masquerading, sees
 * bridged packets, and does not see traffic from or to the node itself.
 */
final class PolicyPlan {
    static final String TABLE = "inet trireme-policy";

    /** A set that the base chains use. */
    static final String BASE_SET = "hairpin4";

    /** The bit of a packet's mark which shows that the table has seen the packet. */
    private static final String CHECKED = "0x10000000";

    /**
     * The content of a second table, which no flush removes. While the first is missing, it drops
     * the pods' new connections. It comes after the first table's chains.
     */
    static final String FLUSH_GUARD =
            """
            chain unchecked {
              type filter hook forward priority -3;
              meta mark & $checked != 0 meta mark set meta mark ^ $checked accept
              ct state established tcp flags & (syn | ack) != syn accept
              ct state established ct direction reply accept
              ct state related accept
              icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255 accept
              iifname "$bridge" drop
              oifname "$bridge" drop
            }
            """
                    .replace("$checked", CHECKED)
                    .replace("$bridge", PodNetwork.BRIDGE);

    private static final String DNS_RESTRICTED = "dns-restricted";

    private final Set<NftObject> objects = new LinkedHashSet<>();
    private final Set<PolicyRules> used = new LinkedHashSet<>();

    private PolicyPlan() {}

    /**
     * Empty if no policy selects a pod.
     *
     * @param policies those of a namespace
     * @param slices those of a group, by its id
     * @param clusterDns present if the built-in DNS server runs
     */
    static Set<NftObject> of(
            List<LocalPod> pods,
            Function<String, List<Policy>> policies,
            Function<String, List<EndpointSlice>> slices,
            Optional<DnsAccess> clusterDns) {
        var plan = new PolicyPlan();
        for (LocalPod pod : pods) {
            plan.addPod(pod, policies.apply(pod.pod().getMetadata().getNamespace()));
        }
        if (plan.used.isEmpty()) {
            return Set.of();
        }
        var groups = new LinkedHashSet<GroupSet>();
        for (PolicyRules rules : plan.used) {
            plan.objects.addAll(rules.objects());
            groups.addAll(rules.groups());
        }
        for (GroupSet set : groups) {
            if (set.local() && set.group() instanceof PeerGroup.NamedPort port) {
                pods.forEach(pod -> plan.addLocalPorts(set, port, pod));
            } else {
                slices.apply(set.group().id()).forEach(slice -> plan.addPublished(set, slice));
            }
        }
        for (Direction direction : Direction.values()) {
            plan.addBaseChain(direction, clusterDns);
        }
        return plan.objects;
    }

    private void addPod(LocalPod pod, List<Policy> policies) {
        List<Policy> selecting =
                policies.stream().filter(policy -> policy.meaning().selects(pod.pod())).toList();
        for (Direction direction : Direction.values()) {
            String verdict = addVerdict(selecting, direction);
            for (InetAddress address : pod.addresses()) {
                String map = name(direction) + IpFamily.of(address).version();
                objects.add(new Element(map, address.getHostAddress(), verdict));
            }
        }
        for (InetAddress address : pod.addresses()) {
            String pair = address.getHostAddress() + " . " + address.getHostAddress();
            objects.add(new Element("hairpin" + IpFamily.of(address).version(), pair, ""));
        }
    }

    /** Pods with the same policies share a chain. */
    private String addVerdict(List<Policy> selecting, Direction direction) {
        var jumps = new TreeSet<String>();
        for (Policy policy : selecting) {
            if (policy.meaning().rules().containsKey(direction)) {
                used.add(policy.rules(direction));
                jumps.add("jump " + policy.rules(direction).chainName());
            }
        }
        if (jumps.isEmpty()) {
            return "accept";
        }
        var rules = new ArrayList<>(jumps);
        rules.add("drop");
        Chain chain = PolicyRules.chain("pods", rules);
        objects.add(chain);
        return "goto " + chain.name();
    }

    private void addLocalPorts(GroupSet set, PeerGroup.NamedPort port, LocalPod pod) {
        for (int number : port.numbersIn(pod.pod())) {
            pod.addresses().forEach(address -> addMember(set, address, " . " + number));
        }
    }

    private void addPublished(GroupSet set, EndpointSlice slice) {
        List<String> suffixes =
                set.group() instanceof PeerGroup.NamedPort
                        ? requireNonNullElse(slice.getPorts(), List.<EndpointPort>of()).stream()
                                .map(port -> port.getPort())
                                .filter(port -> port != null && port > 0 && port <= 0xffff)
                                .map(port -> " . " + port)
                                .toList()
                        : List.of("");
        requireNonNullElse(slice.getEndpoints(), List.<Endpoint>of()).stream()
                .flatMap(endpoint -> endpoint.getAddresses().stream())
                .flatMap(text -> IpPrefix.parseAddress(text).stream())
                .forEach(address -> suffixes.forEach(suffix -> addMember(set, address, suffix)));
    }

    private void addMember(GroupSet set, InetAddress address, String suffix) {
        objects.add(
                new Element(set.name(IpFamily.of(address)), address.getHostAddress() + suffix, ""));
    }

    private void addBaseChain(Direction direction, Optional<DnsAccess> clusterDns) {
        boolean ingress = direction == Direction.INGRESS;
        var rules = new ArrayList<String>();
        if (ingress) {
            rules.add("meta mark set meta mark | " + CHECKED);
        }
        rules.add(
                "%s != \"%s\" accept"
                        .formatted(ingress ? "oifname" : "iifname", PodNetwork.BRIDGE));
        // A SYN or a datagram is checked even if it matches a conntrack entry: the entry may be
        // that of an earlier holder of the address.
        rules.add("ct state established tcp flags & (syn | ack) != syn accept");
        rules.add("ct state established ct direction reply accept");
        rules.add("ct state related accept");
        rules.add(
                "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } ip6 hoplimit 255 accept");
        if (!ingress) {
            clusterDns.ifPresent(dns -> rules.addAll(addDnsFailover(dns)));
        }
        for (IpFamily family : IpFamily.values()) {
            String ip = family.nftHeader();
            String type = family.nftAddressType();
            String hairpin = "hairpin" + family.version();
            String map = name(direction) + family.version();
            objects.add(NamedSet.set(hairpin, "type %1$s . %1$s;".formatted(type)));
            objects.add(NamedSet.map(map, "type %s : verdict;".formatted(type)));
            rules.add("ct status dnat %1$s saddr . %1$s daddr @%2$s accept".formatted(ip, hairpin));
            rules.add("%s %s vmap @%s".formatted(ip, ingress ? "daddr" : "saddr", map));
        }
        rules.add("drop");
        String hook = "type filter hook forward priority %d;".formatted(ingress ? -4 : -5);
        objects.add(new Chain(name(direction), hook, rules));
    }

    /**
     * Returns the rules for the queries that the kernel passes to another node while this node's
     * agent is down. That node cannot tell which pod is asking, and resolves every name.
     */
    private List<String> addDnsFailover(DnsAccess dns) {
        IpFamily family = IpFamily.of(dns.server());
        objects.add(NamedSet.set(DNS_RESTRICTED, "type " + family.nftAddressType() + ";"));
        dns.restricted().stream()
                .filter(address -> IpFamily.of(address) == family)
                .forEach(pod -> objects.add(new Element(DNS_RESTRICTED, pod.getHostAddress(), "")));
        Chain verdict =
                PolicyRules.chain(
                        "dns",
                        List.of(
                                "%s saddr @%s drop".formatted(family.nftHeader(), DNS_RESTRICTED),
                                "accept"));
        objects.add(verdict);
        return Stream.of("udp", "tcp")
                .map(protocol -> dnsFailover(dns.server(), protocol) + " goto " + verdict.name())
                .toList();
    }

    private static String dnsFailover(InetAddress dns, String protocol) {
        return "ct status dnat ct original %s daddr %s meta l4proto %s ct original proto-dst 53"
                .formatted(IpFamily.of(dns).nftHeader(), dns.getHostAddress(), protocol);
    }

    /** The name of the base chain. */
    static String name(Direction direction) {
        return "pod-" + direction.name().toLowerCase(Locale.ROOT);
    }
}

package io.trireme.node.policy;

import io.trireme.api.pod.PeerGroup;
import io.trireme.api.pod.TrafficPolicy;
import io.trireme.api.pod.TrafficPolicy.Direction;
import io.trireme.api.pod.TrafficPolicy.Rule;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.NamedSet;
import io.trireme.node.policy.Intervals.Interval;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The chains and sets of one direction of a policy, which depend on no pod. The policy's chain
 * accepts what the policy allows, and returns otherwise.
 */
final class PolicyRules {
    private static final List<String> PROTOCOLS = List.of("TCP", "UDP", "SCTP");

    private final Direction direction;
    private final Set<NftObject> objects = new LinkedHashSet<>();
    private final Set<GroupSet> groups = new LinkedHashSet<>();
    private final String chain;

    /**
     * The set of a group's members: addresses, and for a named port addresses with ports.
     *
     * @param local whether the members are this node's pods rather than the published ones
     */
    record GroupSet(PeerGroup group, boolean local) {
        String name(IpFamily family) {
            return (local ? "local" : "peers") + family.version() + "-" + group.id();
        }
    }

    PolicyRules(TrafficPolicy policy, Direction direction) {
        this.direction = direction;
        var rules = new ArrayList<String>();
        for (Rule rule : policy.rules().get(direction)) {
            String verdict = rule.allPorts() ? "accept" : "jump " + add("ports", ports(rule));
            peers(rule).forEach(match -> rules.add(match + verdict));
        }
        this.chain = add("policy", rules);
    }

    /** A chain that is named after its rules. */
    static Chain chain(String prefix, List<String> rules) {
        return new Chain(prefix + "-" + PeerGroup.hash(rules), List.copyOf(rules));
    }

    String chainName() {
        return chain;
    }

    Set<NftObject> objects() {
        return objects;
    }

    Set<GroupSet> groups() {
        return groups;
    }

    private List<String> peers(Rule rule) {
        if (rule.allPeers()) {
            return List.of("");
        }
        var matches = new ArrayList<String>();
        for (IpFamily family : IpFamily.values()) {
            var sets = new ArrayList<String>();
            rule.selectors()
                    .forEach(group -> sets.add(add(new GroupSet(group, false), family, "")));
            IpBlocks.elements(rule.blocks(), family)
                    .ifPresent(elements -> sets.add(addBlocks(elements, family)));
            String field = direction == Direction.INGRESS ? "saddr" : "daddr";
            sets.forEach(
                    set -> matches.add("%s %s @%s ".formatted(family.nftHeader(), field, set)));
        }
        return matches;
    }

    private List<String> ports(Rule rule) {
        var rules = new ArrayList<String>();
        for (String protocol : PROTOCOLS) {
            String match = "meta l4proto " + protocol.toLowerCase(Locale.ROOT);
            List<Interval> ranges =
                    rule.ranges().stream()
                            .filter(range -> range.protocol().equals(protocol))
                            .map(range ->
                                    new Interval(
                                            BigInteger.valueOf(range.first()),
                                            BigInteger.valueOf(range.last())))
                            .toList();
            if (!ranges.isEmpty()) {
                rules.add(
                        "%s th dport %s accept"
                                .formatted(
                                        match, Intervals.elements(ranges, BigInteger::toString)));
            }
            for (PeerGroup.NamedPort port : rule.namedPorts()) {
                if (port.protocol().equals(protocol)) {
                    var group = new GroupSet(port, direction == Direction.INGRESS);
                    for (IpFamily family : IpFamily.values()) {
                        String set = add(group, family, " . inet_service");
                        rules.add(
                                "%s %s daddr . th dport @%s accept"
                                        .formatted(match, family.nftHeader(), set));
                    }
                }
            }
        }
        return rules;
    }

    private String add(String prefix, List<String> rules) {
        Chain added = chain(prefix, rules);
        objects.add(added);
        return added.name();
    }

    private String add(GroupSet group, IpFamily family, String moreTypes) {
        groups.add(group);
        objects.add(
                NamedSet.set(
                        group.name(family), "type " + family.nftAddressType() + moreTypes + ";"));
        return group.name(family);
    }

    private String addBlocks(String elements, IpFamily family) {
        String name = "blocks-" + PeerGroup.hash(elements);
        objects.add(
                NamedSet.set(
                        name,
                        "type %s; flags interval; elements = %s;"
                                .formatted(family.nftAddressType(), elements)));
        return name;
    }
}

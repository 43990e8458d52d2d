package io.trireme.node.proxy;

import io.trireme.api.text.Sha256;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.linux.NftObject;
import io.trireme.node.linux.NftObject.Chain;
import io.trireme.node.linux.NftObject.Element;
import io.trireme.node.linux.NftObject.NamedSet;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The nftables objects that implement one frontend.
 *
 * <p>nft reads the list of all chains and sets on every run, and the kernel validates every chain
 * after a change of a verdict map. A Service therefore has no chain of its own, only map elements,
 * which nft does not read. All frontends with N backends share one chain, which draws a number
 * below N and looks up the frontend and that number in a map. Only session affinity and source
 * ranges need further chains.
 */
final class FrontendRules {
    /** The way in which a backend is chosen, the better one first. */
    enum Layout {
        SHARED_CHAINS,
        /** For nft 1.0.2 and older, which cannot make a random number part of a map's key. */
        CHAIN_PER_PORT
    }

    private final Layout layout;
    private final FrontendPlan plan;
    private final IpFamily family;
    private final boolean nodePort;
    private final String key;
    private final List<NftObject> objects = new ArrayList<>();

    private FrontendRules(FrontendPlan plan, Layout layout) {
        this.layout = layout;
        Frontend frontend = plan.frontend();
        this.plan = plan;
        this.family = frontend.family();
        this.nodePort = frontend.isNodePort();
        this.key =
                frontend.address().map(address -> address.getHostAddress() + " . ").orElse("")
                        + frontend.protocol().nftName()
                        + " . "
                        + frontend.port();
    }

    static List<NftObject> of(FrontendPlan plan, Layout layout) {
        return new FrontendRules(plan, layout).render();
    }

    private List<NftObject> render() {
        addTarget(BaseRules.targetMap(family, nodePort), plan.target());
        plan.outsideTarget()
                .ifPresent(
                        target -> addTarget(BaseRules.outsideTargetMap(family, nodePort), target));
        plan.sourceRanges().ifPresent(this::addSourceCheck);
        if (plan.clusterIp()) {
            String address = plan.frontend().address().orElseThrow().getHostAddress();
            objects.add(new Element(BaseRules.clusterIpSet(family), address, ""));
        }
        for (Backend backend : plan.port().hairpin()) {
            String address = backend.address().getHostAddress();
            objects.add(new Element(BaseRules.hairpinSet(family), address + " . " + address, ""));
        }
        return objects;
    }

    private void addTarget(String map, Target target) {
        String verdict =
                switch (target) {
                    case Target.Drop _ -> "drop";
                    case Target.Reject _ ->
                            "goto "
                                    + (plan.clusterIp()
                                            ? BaseRules.NO_ENDPOINTS_AT_CLUSTER_IP
                                            : BaseRules.NO_ENDPOINTS);
                    case Target.Balance balance -> {
                        String random =
                                switch (layout) {
                                    case SHARED_CHAINS -> addRandomChoice(balance);
                                    case CHAIN_PER_PORT -> addOwnRandomChoice(balance);
                                };
                        yield "goto "
                                + (plan.port().affinitySeconds() == 0
                                        ? random
                                        : addAffinity(balance, random));
                    }
                };
        objects.add(new Element(map, key, verdict));
    }

    /**
     * Returns the name of the shared chain. It has a map of its own, because nft 1.0.6 cannot add a
     * rule that uses a {@code typeof} map from an earlier transaction.
     */
    private String addRandomChoice(Target.Balance balance) {
        List<Backend> backends = balance.backends();
        String ip = family.nftHeader();
        String name =
                BaseRules.targetMap(family, nodePort)
                        + "-masquerade-"
                        + balance.masquerade().name().toLowerCase(Locale.ROOT).replace('_', '-')
                        + "-"
                        + backends.size();
        String lookup = BaseRules.key(family, nodePort) + " . numgen random mod " + backends.size();
        objects.add(NamedSet.map(name, "typeof " + lookup + " : " + ip + " daddr . th dport;"));
        List<String> rules = markRules(balance);
        rules.add("meta l4proto { tcp, udp, sctp } dnat " + ip + " to " + lookup + " map @" + name);
        // The lookup misses if a transaction commits while the packet is here. The client retries.
        rules.add("drop");
        objects.add(new Chain(name, rules));
        for (int i = 0; i < backends.size(); i++) {
            Backend backend = backends.get(i);
            objects.add(
                    new Element(
                            name,
                            key + " . " + i,
                            backend.address().getHostAddress() + " . " + backend.port()));
        }
        return name;
    }

    /** Returns the name of a chain that lists the backends itself. */
    private String addOwnRandomChoice(Target.Balance balance) {
        var choices = new StringJoiner(", ");
        int count = 0;
        for (Backend backend : balance.backends()) {
            choices.add(
                    count++ + " : " + backend.address().getHostAddress() + " . " + backend.port());
        }
        List<String> rules = markRules(balance);
        rules.add(
                "meta l4proto %s dnat %s addr . port to numgen random mod %d map { %s }"
                        .formatted(
                                plan.frontend().protocol().nftName(),
                                family.nftHeader(),
                                count,
                                choices));
        return addChain("backends-", rules);
    }

    /**
     * Returns the name of a chain that sends a client to the backend whose set holds it, or else
     * adds it to the set of a random backend. If the sets are full, it goes on without affinity.
     */
    private String addAffinity(Target.Balance balance, String fallback) {
        FrontendPlan.Port port = plan.port();
        String source = family.nftHeader() + " saddr";
        String protocol = "meta l4proto " + plan.frontend().protocol().nftName();
        List<String> rules = markRules(balance);
        var newClientRules = new ArrayList<String>();
        int remaining = balance.backends().size();
        for (Backend backend : balance.backends()) {
            String set =
                    "clients-"
                            + hash(
                                    List.of(
                                            port.service().toString(),
                                            port.name(),
                                            port.affinitySeconds() + "s",
                                            backend.toString()));
            String definition =
                    "type %s; flags dynamic,timeout; timeout %ds;"
                            .formatted(family.nftAddressType(), port.affinitySeconds());
            objects.add(new NamedSet(set, false, definition, true));
            String send =
                    "update @%s { %s } dnat %s to %s"
                            .formatted(set, source, family.nftHeader(), backend);
            rules.add(protocol + " " + source + " @" + set + " " + send);
            newClientRules.add(protocol + " numgen random mod " + remaining-- + " == 0 " + send);
        }
        rules.addAll(newClientRules);
        rules.add("goto " + fallback);
        return addChain("affinity-", rules);
    }

    private void addSourceCheck(List<IpPrefix> ranges) {
        var rules = new ArrayList<String>();
        ranges.forEach(range -> rules.add(family.nftHeader() + " saddr " + range + " return"));
        rules.add("drop");
        objects.add(
                new Element(
                        BaseRules.sourceCheckMap(family),
                        key,
                        "jump " + addChain("sources-", rules)));
    }

    private List<String> markRules(Target.Balance balance) {
        return new ArrayList<>(
                switch (balance.masquerade()) {
                    case ALWAYS -> List.of(BaseRules.MARK);
                    case UNLESS_POD -> List.of("jump " + BaseRules.markUnlessPodChain(family));
                    case NEVER -> List.<String>of();
                });
    }

    private String addChain(String prefix, List<String> rules) {
        String name = prefix + hash(rules);
        objects.add(new Chain(name, rules));
        return name;
    }

    private static String hash(List<String> lines) {
        return Sha256.hex(String.join("\n", lines)).substring(0, 32);
    }
}

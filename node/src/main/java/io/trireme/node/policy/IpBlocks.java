package io.trireme.node.policy;

import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.trireme.node.linux.IpFamily;
import io.trireme.node.linux.IpPrefix;
import io.trireme.node.policy.Intervals.Interval;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** The addresses that a rule's {@code ipBlock} peers allow. */
final class IpBlocks {
    private IpBlocks() {}

    /** The elements of an interval set. A block with a range that is no CIDR allows nothing. */
    static Optional<String> elements(List<IPBlock> blocks, IpFamily family) {
        var allowed = new ArrayList<Interval>();
        for (IPBlock block : blocks) {
            Optional<Interval> whole = parse(block.getCidr(), family);
            List<Interval> holes =
                    block.getExcept().stream()
                            .flatMap(text -> parse(text, family).stream())
                            .toList();
            if (whole.isPresent() && holes.size() == block.getExcept().size()) {
                allowed.addAll(Intervals.difference(whole.get(), holes));
            }
        }
        return allowed.isEmpty()
                ? Optional.empty()
                : Optional.of(Intervals.elements(allowed, address -> text(address, family)));
    }

    private static Optional<Interval> parse(String cidr, IpFamily family) {
        return IpPrefix.parse(cidr)
                .filter(prefix -> prefix.family() == family)
                .map(IpBlocks::interval);
    }

    private static Interval interval(IpPrefix prefix) {
        byte[] network = prefix.network().getAddress();
        var first = new BigInteger(1, network);
        BigInteger size = BigInteger.ONE.shiftLeft(network.length * 8 - prefix.length());
        return new Interval(first, first.add(size).subtract(BigInteger.ONE));
    }

    /** InetAddress would turn a bound in {@code ::ffff:0:0/96} into an IPv4 address. */
    private static String text(BigInteger address, IpFamily family) {
        boolean ipv4 = family == IpFamily.IPV4;
        int bits = ipv4 ? 8 : 16;
        var text = new StringJoiner(ipv4 ? "." : ":");
        for (int part = ipv4 ? 3 : 7; part >= 0; part--) {
            int value = address.shiftRight(part * bits).intValue() & ((1 << bits) - 1);
            text.add(Integer.toString(value, ipv4 ? 10 : 16));
        }
        return text.toString();
    }
}

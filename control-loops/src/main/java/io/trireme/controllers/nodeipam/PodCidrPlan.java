package io.trireme.controllers.nodeipam;

import io.fabric8.kubernetes.api.model.Node;
import io.trireme.api.names.IpAddress;
import io.trireme.api.names.IpRange;
import io.trireme.controllers.nodeipam.ClusterCidrs.Block;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Which ranges of pod addresses a node gets. What nodes have is taken, whoever gave it, even if it
 * is cut differently than now. Ranges behind the last one taken come first, so that one that was
 * given back rests for a while: routes and connections of its pods may still be about.
 */
final class PodCidrPlan {
    private PodCidrPlan() {}

    /** The ranges that a node has. */
    static List<String> of(Node node) {
        if (node.getSpec() == null) {
            return List.of();
        }
        List<String> all = node.getSpec().getPodCIDRs();
        if (all != null && !all.isEmpty()) {
            return all;
        }
        String only = node.getSpec().getPodCIDR();
        return only == null || only.isEmpty() ? List.of() : List.of(only);
    }

    /** For each of up to {@code count} nodes, one free range of each cluster range. */
    static List<List<String>> plan(ClusterCidrs cidrs, List<Node> nodes, int count) {
        List<IpRange> taken = new ArrayList<>(cidrs.reserved());
        for (Node node : nodes) {
            of(node).forEach(range -> IpRange.find(range).ifPresent(taken::add));
        }
        List<List<String>> byBlock =
                cidrs.blocks().stream().map(block -> free(block, taken, count)).toList();
        int complete = byBlock.stream().mapToInt(List::size).min().orElse(0);
        return IntStream.range(0, complete)
                .mapToObj(node -> byBlock.stream().map(free -> free.get(node)).toList())
                .toList();
    }

    private static List<String> free(Block block, List<IpRange> ranges, int countMax) {
        BitSet taken = taken(block, ranges);
        int shift = block.range().address().width() - block.nodeLength();
        List<String> free = new ArrayList<>();
        while (free.size() < countMax) {
            int index = firstFree(taken, block.count());
            if (index < 0) {
                break;
            }
            taken.set(index);
            IpAddress first = block.range().nth(BigInteger.valueOf(index).shiftLeft(shift));
            free.add(first.canonical() + "/" + block.nodeLength());
        }
        return free;
    }

    static BitSet taken(Block block, List<IpRange> ranges) {
        var taken = new BitSet(block.count());
        BigInteger start = block.range().nth(BigInteger.ZERO).value();
        int shift = block.range().address().width() - block.nodeLength();
        BigInteger last = BigInteger.valueOf(block.count() - 1L);
        for (IpRange range : ranges) {
            if (range.address().width() != block.range().address().width()) {
                continue;
            }
            BigInteger first = range.nth(BigInteger.ZERO).value().subtract(start);
            BigInteger end = first.add(range.size()).subtract(BigInteger.ONE);
            BigInteger from = first.shiftRight(shift).max(BigInteger.ZERO);
            BigInteger to = end.shiftRight(shift).min(last);
            if (from.compareTo(to) <= 0) {
                taken.set(from.intValueExact(), to.intValueExact() + 1);
            }
        }
        return taken;
    }

    private static int firstFree(BitSet taken, int count) {
        if (taken.length() < count) {
            return taken.length();
        }
        int hole = taken.nextClearBit(0);
        return hole < count ? hole : -1;
    }
}

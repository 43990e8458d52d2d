package io.trireme.controllers.nodeipam;

import io.trireme.api.names.IpRange;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Where nodes get their ranges of pod addresses from.
 *
 * @param blocks one cluster range of a family, or one of each
 * @param reserved ranges in them that no node may get, such as those of Services
 */
public record ClusterCidrs(List<Block> blocks, List<IpRange> reserved) {
    /** As many nodes as a cluster range may be cut up for. */
    private static final int NODES_MAX_BITS = 16;

    private static final int FAMILIES = 2;

    /**
     * A range that is cut up into equal ones.
     *
     * @param nodeLength bits of the prefix of each node's range
     */
    public record Block(IpRange range, int nodeLength) {
        public Block {
            int bits = nodeLength - range.length();
            if (bits < 0 || bits > NODES_MAX_BITS || nodeLength > range.address().width()) {
                throw new IllegalArgumentException(
                        "nodes cannot get a /%d of %s: it must hold 1 to %d such ranges"
                                .formatted(nodeLength, text(range), 1 << NODES_MAX_BITS));
            }
        }

        int count() {
            return 1 << (nodeLength - range.length());
        }
    }

    public ClusterCidrs {
        blocks = List.copyOf(blocks);
        reserved = List.copyOf(reserved);
    }

    /**
     * @param ranges the usual one first
     * @param lengthV4 bits of the prefix of a node's IPv4 range
     * @param lengthV6 the same for IPv6
     * @throws IllegalArgumentException with a sentence that says what is wrong
     */
    public static ClusterCidrs parse(
            List<String> ranges, int lengthV4, int lengthV6, List<String> reserved) {
        List<Block> blocks = new ArrayList<>();
        for (IpRange range : ranges(ranges)) {
            blocks.add(new Block(range, range.address().isV4() ? lengthV4 : lengthV6));
        }
        boolean twice =
                blocks.size() == FAMILIES
                        && blocks.getFirst().range().address().isV4()
                                == blocks.getLast().range().address().isV4();
        if (blocks.isEmpty() || blocks.size() > FAMILIES || twice) {
            throw new IllegalArgumentException("there must be one range, or one of each family");
        }
        return new ClusterCidrs(blocks, ranges(reserved));
    }

    /** The number of nodes that can get their ranges. */
    public int nodesMax() {
        return blocks.stream()
                .mapToInt(block -> block.count() - PodCidrPlan.taken(block, reserved).cardinality())
                .min()
                .orElse(0);
    }

    private static List<IpRange> ranges(List<String> texts) {
        return texts.stream()
                .map(String::strip)
                .map(text ->
                        IpRange.find(text)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "\""
                                                        + text
                                                        + "\" is not a range such as 10.244.0.0/16")))
                .toList();
    }

    static String text(IpRange range) {
        return range.nth(BigInteger.ZERO).canonical() + "/" + range.length();
    }
}

package io.trireme.scheduler.topology;

import io.trireme.scheduler.framework.NodeInfo;

import java.util.BitSet;
import java.util.List;

/** The number of matching pods in each domain of a partition. */
public final class DomainCounts {
    private final Domains domains;
    private final int[] counts;
    private int total;
    private int minimum;

    /** How many eligible domains have the minimum; 0 when the minimum has to be recomputed. */
    private int atMinimum;

    DomainCounts(Domains domains) {
        this.domains = domains;
        this.counts = new int[domains.size()];
    }

    void add(NodeInfo node, int delta) {
        if (!domains.isEligible(node)) {
            return;
        }
        int domain = domains.of(node);
        int before = counts[domain];
        counts[domain] += delta;
        total += delta;
        if (atMinimum == 0) {
            return;
        }
        if (counts[domain] < minimum) {
            minimum = counts[domain];
            atMinimum = 1;
        } else if (counts[domain] == minimum) {
            atMinimum++;
        } else if (before == minimum) {
            atMinimum--;
        }
    }

    public boolean hasDomain(NodeInfo node) {
        return domains.of(node) != Domains.NONE;
    }

    /** Whether pods on this node are counted. */
    public boolean isEligible(NodeInfo node) {
        return domains.isEligible(node);
    }

    /** The count of the node's domain; 0 if it is in none. */
    public int count(NodeInfo node) {
        int domain = domains.of(node);
        return domain == Domains.NONE ? 0 : counts[domain];
    }

    public int total() {
        return total;
    }

    public int eligibleDomains() {
        return domains.eligibleCount();
    }

    /** The number of domains that the nodes are in; nodes without a domain form one more. */
    public int distinctDomains(List<NodeInfo> nodes) {
        var seen = new BitSet(counts.length + 1);
        nodes.forEach(node -> seen.set(domains.of(node) + 1));
        return seen.cardinality();
    }

    /** The lowest count of an eligible domain, if the node's domain had {@code delta} more pods. */
    public int minimum(NodeInfo node, int delta) {
        if (atMinimum == 0) {
            recomputeMinimum();
        }
        if (delta == 0) {
            return minimum;
        }
        int own = domains.of(node);
        int lowest = counts[own] + delta;
        if (delta < 0 || counts[own] > minimum || atMinimum > 1) {
            return Math.min(minimum, lowest);
        }
        for (int domain = 0; domain < counts.length; domain++) {
            if (domain != own && domains.isEligible(domain)) {
                lowest = Math.min(lowest, counts[domain]);
            }
        }
        return lowest;
    }

    private void recomputeMinimum() {
        minimum = 0;
        for (int domain = 0; domain < counts.length; domain++) {
            if (!domains.isEligible(domain)) {
                continue;
            }
            if (atMinimum == 0 || counts[domain] < minimum) {
                minimum = counts[domain];
                atMinimum = 1;
            } else if (counts[domain] == minimum) {
                atMinimum++;
            }
        }
    }
}

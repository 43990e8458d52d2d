package io.trireme.scheduler.plugins.podtopologyspread;

import io.trireme.scheduler.framework.NodeInfo;
import io.trireme.scheduler.framework.PodInfo;
import io.trireme.scheduler.framework.Status;
import io.trireme.scheduler.topology.DomainCounts;

/**
 * A hard constraint during one scheduling cycle.
 *
 * @param self 1 if the pod matches its own selector
 * @param delta the matching pods that a dry run has added to its node
 */
record SkewCheck(SpreadConstraint constraint, DomainCounts counts, int self, int delta) {
    private static final String REASON = "node(s) didn't match pod topology spread constraints";
    private static final Status SKEWED =
            Status.unschedulable(REASON).withPlugin("PodTopologySpread");
    private static final Status UNLABELED =
            Status.unresolvable(REASON + " (missing required label)")
                    .withPlugin("PodTopologySpread");

    Status check(NodeInfo node) {
        if (!counts.hasDomain(node)) {
            return UNLABELED;
        }
        int minimum =
                counts.eligibleDomains() < constraint.minDomains()
                        ? 0
                        : counts.minimum(node, delta);
        return counts.count(node) + delta + self - minimum > constraint.maxSkew()
                ? SKEWED
                : Status.SUCCESS;
    }

    SkewCheck with(PodInfo other, NodeInfo node, int sign) {
        return counts.isEligible(node)
                ? new SkewCheck(
                        constraint,
                        counts,
                        self,
                        delta + sign * constraint.peers().occurrences(other))
                : this;
    }
}

package io.trireme.node.proxy;

import io.trireme.client.ObjectKey;
import io.trireme.node.linux.IpPrefix;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A Service's claim to a frontend, and where the frontend leads.
 *
 * @param outsideTarget replaces {@code target} for clients other than this node and its pods
 * @param sourceRanges if present, clients outside these ranges are dropped
 */
record FrontendPlan(
        Frontend frontend,
        Port port,
        boolean clusterIp,
        Target target,
        Optional<Target> outsideTarget,
        Optional<List<IpPrefix>> sourceRanges) {
    /**
     * The order of claims to one frontend. An external IP cannot take over a cluster IP, and a new
     * Service cannot take over an address that an older one uses.
     */
    static final Comparator<FrontendPlan> PRECEDENCE =
            Comparator.comparing((FrontendPlan plan) -> !plan.clusterIp())
                    .thenComparing(plan -> plan.port().created())
                    .thenComparing(plan -> plan.port().service());

    /**
     * The Service port that the frontend belongs to.
     *
     * @param created the Service's creation time in RFC 3339, which sorts as text
     * @param affinitySeconds zero without session affinity
     * @param serving the backends that established UDP flows may keep using
     * @param hairpin the backends that may be on this node, and so may connect to themselves
     */
    record Port(
            ObjectKey service,
            String created,
            String name,
            int affinitySeconds,
            List<Backend> serving,
            List<Backend> hairpin) {}
}

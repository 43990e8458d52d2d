package io.trireme.node.proxy;

import io.trireme.client.ObjectKey;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Nftables;
import io.trireme.node.linux.Transaction;
import io.trireme.node.proxy.FrontendRules.Layout;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Dry runs that find out which rules this node's nft and kernel accept. */
record DryRun(Nftables nftables, LocalNode node) {
    private static final String TABLE = "inet trireme-dry-run";

    /**
     * The best layout in which a plain Service is accepted.
     *
     * @throws CommandException if there is none
     */
    Layout requireLayout() throws InterruptedException {
        Optional<String> error = Optional.empty();
        for (Layout layout : Layout.values()) {
            error = findError(layout, plainService());
            if (error.isEmpty()) {
                return layout;
            }
        }
        throw new CommandException(error.orElseThrow());
    }

    /** The Services that are rejected by themselves, with their errors. Found by bisection. */
    Map<ObjectKey, String> findRejected(Layout layout, SortedMap<ObjectKey, ServicePlan> plans)
            throws InterruptedException {
        Optional<String> error = plans.isEmpty() ? Optional.empty() : findError(layout, plans);
        if (error.isEmpty()) {
            return Map.of();
        }
        if (plans.size() == 1) {
            // Throws if the node has begun to reject everything; no Service is to blame for that.
            var _ = requireLayout();
            return Map.of(plans.firstKey(), error.get());
        }
        ObjectKey middle = List.copyOf(plans.keySet()).get(plans.size() / 2);
        var rejected = new TreeMap<>(findRejected(layout, plans.headMap(middle)));
        rejected.putAll(findRejected(layout, plans.tailMap(middle)));
        return rejected;
    }

    private Optional<String> findError(Layout layout, Map<ObjectKey, ServicePlan> plans)
            throws InterruptedException {
        var ruleset = new Ruleset(node, layout);
        var _ = ruleset.update(plans);
        return nftables.findError(
                Transaction.full(
                        TABLE, ruleset.objects(), new Nftables.Contents(List.of(), List.of())));
    }

    private static Map<ObjectKey, ServicePlan> plainService() {
        var key = new ObjectKey("default", "plain");
        InetAddress address = InetAddress.ofLiteral("192.0.2.1");
        var backends = List.of(new Backend(address, 8080), new Backend(address, 8081));
        var frontend =
                new FrontendPlan(
                        Frontend.of(address, Frontend.Protocol.TCP, 80),
                        new FrontendPlan.Port(key, "", "", 0, backends, backends),
                        true,
                        new Target.Balance(backends, Target.Masquerade.UNLESS_POD),
                        Optional.empty(),
                        Optional.empty());
        return Map.of(key, new ServicePlan(List.of(frontend), Optional.empty(), List.of()));
    }
}

package io.trireme.apiserver.registry.service;

import io.trireme.apiserver.registry.object.Attached;
import io.trireme.apiserver.registry.object.Clock;
import io.trireme.apiserver.registry.object.Effects;
import io.trireme.apiserver.registry.object.Resource;
import io.trireme.apiserver.registry.read.Listing;
import io.trireme.apiserver.registry.write.Housekeeping;
import io.trireme.apiserver.registry.write.Updating;
import io.trireme.common.loop.Work;
import io.trireme.store.Store;

import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What Services get from the server, in the transaction that writes them. Only what was asked for
 * is refused when it is taken; what is chosen here and taken by another write a moment later is
 * found by the store, and chosen anew.
 */
public final class ServiceAllocation implements Effects {
    private static final Duration ROUND_PAUSE = Duration.ofSeconds(5);

    private final Store store;
    private final Resource cidrs;
    private final ServiceRanges ranges;
    private final PublishedAddresses published;
    private final ClusterAddresses addresses;
    private final NodePorts ports;
    private final Clock clock;

    /**
     * @param cidrs the ServiceCIDRs
     * @param published the IPAddresses
     */
    public ServiceAllocation(
            Store store,
            ServiceNetwork network,
            Resource cidrs,
            PublishedAddresses published,
            Clock clock) {
        this.store = store;
        this.cidrs = cidrs;
        this.ranges = new ServiceRanges(network.cidr(), cidrs);
        this.published = published;
        this.addresses = new ClusterAddresses(store, ranges, published, clock);
        this.ports = new NodePorts(store, network, clock);
        this.clock = clock;
    }

    public ServiceRanges ranges() {
        return ranges;
    }

    @Override
    public Attached of(Optional<ObjectNode> before, Optional<ObjectNode> after, boolean dryRun) {
        var all = addresses.of(before, after).and(ports.of(before, after, dryRun));
        return dryRun ? Attached.NOTHING : all;
    }

    /** Says which ServiceCIDRs are ready. */
    public Work rangeUpkeep(Updating updating, Listing listing) {
        return new ServiceRangeMaintenance(
                store, cidrs, published.resource(), ranges, updating, listing, clock);
    }

    /** Keeps ServiceCIDRs and what is taken of them in order; not started yet. */
    public Housekeeping upkeep(Resource services, Work rangeUpkeep, Listing listing) {
        var repair =
                new AllocationRepair(
                        store,
                        services,
                        published,
                        addresses.claims(),
                        ports.claims(),
                        listing,
                        clock);
        var housekeeping =
                new Housekeeping(
                        "service-addresses", () -> {}, List.of(rangeUpkeep, repair), ROUND_PAUSE);
        var _ = cidrs.cache().onChange(housekeeping::wake);
        return housekeeping;
    }
}

package io.trireme.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.suspicion.SuspectedNodes;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The silence of the nodes that their peers report. It is timed on standby too, so a new leader can
 * continue the grace period of such a node. An outage still restarts it: a report may be false or
 * out of date, and must not cost a live node the time that it needs to reconnect.
 */
final class ReportedSilence {
    private final InstantSource clock;
    private final HeartbeatFlow flow;
    private final SuspectedNodes suspected;

    /** Follows the Nodes and their Leases from now on. */
    ReportedSilence(
            ClusterCaches caches,
            Duration gracePeriod,
            InstantSource clock,
            Consumer<String> changed) {
        this.clock = clock;
        this.flow = new HeartbeatFlow(gracePeriod);
        this.suspected = SuspectedNodes.watch(caches, clock, changed);
        caches.nodeLeases().addHandler(Handlers.of(_ -> {}, this::leaseUpdated, _ -> {}));
    }

    private void leaseUpdated(Lease before, Lease after) {
        if (!Objects.equals(before.getSpec(), after.getSpec())) {
            flow.heard(clock.instant());
        }
    }

    /** The rest of a reported node's grace period, had this process been the leader all along. */
    Optional<Duration> findTimeLeft(String node) {
        Instant now = clock.instant();
        return suspected
                .findSilentSince(node)
                .map(last -> Duration.between(now, flow.silentAt(last, now)));
    }
}

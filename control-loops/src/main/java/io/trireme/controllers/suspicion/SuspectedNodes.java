package io.trireme.controllers.suspicion;

import com.google.common.primitives.Longs;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.trireme.api.names.SuspicionReport;
import io.trireme.controllers.cache.ClusterCaches;
import io.trireme.controllers.loop.Handlers;
import io.trireme.controllers.suspicion.SuspicionState.Status;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A {@link SuspicionState} that follows the caches. Any thread may call it. */
public final class SuspectedNodes {
    /** The monotonic clock. Its instants are only compared with each other. */
    public static final InstantSource MONOTONIC = () -> Instant.EPOCH.plusNanos(System.nanoTime());

    private static final int LEASE_SECONDS_DEFAULT = 40;

    private final SuspicionState state = new SuspicionState();
    private final InstantSource clock;
    private final Consumer<String> changed;

    private SuspectedNodes(InstantSource clock, Consumer<String> changed) {
        this.clock = clock;
        this.changed = changed;
    }

    /**
     * Follows the Nodes and their Leases from now on.
     *
     * @param changed gets a node whose status a write has changed. Expiry calls nothing
     */
    public static SuspectedNodes watch(
            ClusterCaches caches, InstantSource clock, Consumer<String> changed) {
        var suspected = new SuspectedNodes(clock, changed);
        Consumer<Node> written =
                node ->
                        suspected.report(
                                node, SuspicionReport.of(node.getMetadata().getAnnotations()));
        caches.nodes()
                .addHandler(
                        Handlers.of(
                                written,
                                (_, node) -> written.accept(node),
                                node ->
                                        suspected.report(
                                                node, new SuspicionReport(List.of(), ""))));
        caches.nodeLeases()
                .addHandler(
                        Handlers.of(
                                suspected::heartbeat,
                                suspected::leaseUpdated,
                                suspected::leaseDeleted));
        return suspected;
    }

    /** When the last heartbeat arrived, for a node that its peers agree is unreachable. */
    public synchronized Optional<Instant> findSilentSince(String node) {
        return state.findLastHeartbeat(node).filter(_ -> status(node) == Status.UNREACHABLE);
    }

    synchronized Status status(String node) {
        return state.status(node, clock.instant());
    }

    private void report(Node node, SuspicionReport report) {
        String reporter = node.getMetadata().getName();
        var affected = new TreeSet<>(report.nodes());
        synchronized (this) {
            affected.addAll(state.namedBy(reporter));
        }
        apply(affected, now -> state.report(reporter, report, revision(node), now));
    }

    /** The controller that revokes a dead node's fenced pods writes the Lease's annotations. */
    private void leaseUpdated(Lease before, Lease after) {
        if (!Objects.equals(before.getSpec(), after.getSpec())) {
            heartbeat(after);
        }
    }

    private void heartbeat(Lease lease) {
        String node = lease.getMetadata().getName();
        var duration =
                Duration.ofSeconds(
                        Optional.ofNullable(lease.getSpec())
                                .map(LeaseSpec::getLeaseDurationSeconds)
                                .orElse(LEASE_SECONDS_DEFAULT));
        apply(List.of(node), now -> state.heartbeat(node, revision(lease), duration, now));
    }

    private void leaseDeleted(Lease lease) {
        String node = lease.getMetadata().getName();
        apply(List.of(node), _ -> state.leaseDeleted(node));
    }

    private void apply(Collection<String> affected, Consumer<Instant> change) {
        var different = new ArrayList<String>();
        synchronized (this) {
            Instant now = clock.instant();
            var before = affected.stream().map(node -> state.status(node, now)).toList().iterator();
            change.accept(now);
            for (String node : affected) {
                if (state.status(node, now) != before.next()) {
                    different.add(node);
                }
            }
        }
        different.forEach(changed);
    }

    private static long revision(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getResourceVersion())
                .map(Longs::tryParse)
                .orElse(0L);
    }
}

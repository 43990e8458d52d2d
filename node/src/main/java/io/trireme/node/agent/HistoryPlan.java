package io.trireme.node.agent;

import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;

import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The decision whether a node moves to another history. It is pure.
 *
 * @param silence the time since a server of the node's history was last ready
 */
record HistoryPlan(FollowedHistory own, Duration silence) {
    /** By then the fenced pods have stopped, which an older state may assign to another node. */
    static final Duration SILENCE_MIN = Duration.ofSeconds(23);

    /**
     * A server's comparison of its store with the node's position.
     *
     * @param lacksNode whether it has no Node of this name
     */
    record Offer(URI server, boolean ready, boolean lacksNode, TimelineReport report) {}

    /** The server whose history the node must follow from now on; empty to keep the present one. */
    Optional<Offer> choose(List<Offer> offers) {
        var ready = offers.stream().filter(Offer::ready).toList();
        boolean lost =
                silence.compareTo(SILENCE_MIN) >= 0
                        && ready.stream().allMatch(offer -> findDifference(offer).isPresent());
        return ready.stream()
                .filter(offer ->
                        switch (relation(offer)) {
                            case REPLACED ->
                                    lost || offer.report().ancestors().contains(own.clusterId());
                            case ROLLED_BACK, FORKED -> lost;
                            case CONTINUES, UNKNOWN, UNCONFIRMED, SUPERSEDED, UNRELATED -> false;
                        })
                .max(Comparator.comparingInt(offer -> offer.report().ancestors().size()));
    }

    /** Describes a store that is known not to continue the node's history. */
    Optional<String> findDifference(Offer offer) {
        String other = offer.report().clusterId();
        return switch (relation(offer)) {
            case CONTINUES, UNKNOWN, UNCONFIRMED -> Optional.empty();
            case REPLACED ->
                    Optional.of(
                            "cluster %s was restored or recovered as %s"
                                    .formatted(own.clusterId(), other));
            case ROLLED_BACK, FORKED ->
                    Optional.of(
                            "the store was rolled back, and has lost changes up to revision %d that this node had seen"
                                    .formatted(own.position().revision()));
            case SUPERSEDED ->
                    Optional.of(
                            "the server belongs to cluster %s, which %s has replaced; run `trireme leave --force` there, and join it again"
                                    .formatted(other, own.clusterId()));
            case UNRELATED ->
                    Optional.of(
                            "the server's store is empty or another cluster's, or older than this node, so this node keeps its pods as they are; mount or restore the server's data. To accept that store and stop the pods, repeat `trireme join` here, or stop the agent and delete agent/history in its data directory");
        };
    }

    /** A store may have no record of its origin, so an empty one looks like its rollback. */
    private Relation relation(Offer offer) {
        Relation relation = own.relationOf(offer.report());
        return offer.lacksNode()
                        && (relation == Relation.ROLLED_BACK || relation == Relation.FORKED)
                ? Relation.UNRELATED
                : relation;
    }
}

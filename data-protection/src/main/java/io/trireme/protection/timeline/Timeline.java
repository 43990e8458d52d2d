package io.trireme.protection.timeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.config.loop.FeatureLoops;
import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreHistory;
import io.trireme.store.Transaction;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The history of a server's store. It has no state of its own, and any thread may use it. */
public record Timeline(Store store, String clusterId) {
    /**
     * Returns the position that this member has applied, from a few local reads. It includes every
     * change that the member's watches have delivered.
     */
    public Position position() {
        HistoryPoint point = store.history().current();
        return new Position(
                point.revision().value(), point.text() + "_" + String.join("_", lineage()));
    }

    /** The clusters that this one was restored or recovered from, newest first. */
    public List<String> ancestors() {
        return store.history().ancestors();
    }

    /**
     * Compares the store with a position from any server. It waits for a quorum only if this member
     * is behind the position.
     *
     * @throws IllegalArgumentException if the evidence is malformed
     */
    public Relation compare(Position position) {

        List<String> parts = List.of(position.evidence().split("_", -1));
        if (parts.size() < 2) {
            throw new IllegalArgumentException("not a position: " + position.text());
        }
        HistoryPoint point = HistoryPoint.parse(parts.getFirst());
        List<String> theirs = parts.subList(1, parts.size());
        List<String> own = lineage();
        if (own.getFirst().equals(theirs.getFirst())) {
            return compare(point);
        }
        if (theirs.contains(own.getFirst()) && !own.contains(theirs.getFirst())) {
            return Relation.SUPERSEDED;
        }
        // A member that has just joined gets its ancestors with its first snapshot.
        if (own.size() == 1 && store.history().current().entries() == 0 && !catchUp()) {
            return Relation.UNCONFIRMED;
        }
        return Collections.disjoint(lineage(), theirs) ? Relation.UNRELATED : Relation.REPLACED;
    }

    private Relation compare(HistoryPoint point) {
        HistoryPoint.Match match = store.history().match(point);
        if (match == HistoryPoint.Match.NOT_REACHED) {
            if (!catchUp()) {
                return Relation.UNCONFIRMED;
            }
            match = store.history().match(point);
        }
        return switch (match) {
            case CONTAINED -> Relation.CONTINUES;
            case NOT_REACHED -> Relation.ROLLED_BACK;
            case FORKED, STATE_DIFFERS -> Relation.FORKED;
            case UNRELATED -> Relation.UNRELATED;
            case UNKNOWN -> Relation.UNKNOWN;
        };
    }

    /** Copies a restored cluster's ancestors into a key, so that its backups carry them on. */
    public AutoCloseable startRecordingAncestors() {
        var loop =
                FeatureLoops.of(
                        "ancestors",
                        "cannot record the cluster's ancestors",
                        Duration.ofSeconds(10),
                        () -> {
                            recordAncestors();
                            return Duration.ofDays(1);
                        });
        if (!ancestors().isEmpty()) {
            loop.start();
        }
        return loop;
    }

    void recordAncestors() {
        if (isNewlyRestored()) {
            store.commitOverQuota(Transaction.put(StoreHistory.ANCESTORS_KEY, ancestorIds()));
        }
    }

    /** Whether the cluster was restored or recovered, and no server has recorded that yet. */
    public boolean isNewlyRestored() {
        if (ancestors().isEmpty()) {
            return false;
        }
        var stored = (RangeOutcome.Found) store.range(RangeRequest.of(StoreHistory.ANCESTORS_KEY));
        return stored.entries().stream().noneMatch(entry -> entry.value().equals(ancestorIds()));
    }

    private Bytes ancestorIds() {
        return Bytes.utf8(String.join("\n", ancestors()));
    }

    /** Waits until this member has applied all that is committed; false without a quorum. */
    private boolean catchUp() {
        try {
            var _ = store.currentRevision();
            return true;
        } catch (StoreException.Unavailable _) {
            return false;
        }
    }

    /** Short digests of this cluster's id and its ancestors' ids. */
    private List<String> lineage() {
        return Stream.concat(Stream.of(clusterId), ancestors().stream())
                .map(id -> UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString().substring(0, 8))
                .toList();
    }
}

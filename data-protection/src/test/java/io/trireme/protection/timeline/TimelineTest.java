package io.trireme.protection.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.api.status.ApiStatusException;
import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.RangeOutcome;
import io.trireme.store.RangeRequest;
import io.trireme.store.Revision;
import io.trireme.store.Store;
import io.trireme.store.StoreException;
import io.trireme.store.StoreHistory;
import io.trireme.store.Transaction;
import io.trireme.store.memory.ForwardingStore;
import io.trireme.store.memory.InMemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class TimelineTest {
    private final Position position = new Timeline(store("common", "lost"), "a").position();

    private static Store store(String... keys) {
        var store = new InMemoryStore();
        List.of(keys).forEach(key -> put(store, key));
        return store;
    }

    private static void put(Store store, String key) {
        store.commit(Transaction.put(Bytes.utf8(key), Bytes.utf8("v")));
    }

    private Relation compare(Store store) {
        return new Timeline(store, "a").compare(position);
    }

    @Test
    void revertedStoreIsRolledBackAndThenForkedAlsoAfterCompaction() {
        Store reverted = store("common");
        assertEquals(Relation.ROLLED_BACK, compare(reverted));

        put(reverted, "other");
        put(reverted, "more");
        reverted.compact(reverted.currentRevision());

        assertEquals(Relation.FORKED, compare(reverted));
    }

    @Test
    void followerThatLagsCatchesUpBeforeItIsJudged() {
        var follower =
                new ForwardingStore(store("common")) {
                    @Override
                    public Revision currentRevision() {
                        put(this, "lost");
                        return super.currentRevision();
                    }
                };

        assertEquals(Relation.CONTINUES, compare(follower));
    }

    @Test
    void onlyAMemberThatIsBehindNeedsAQuorum() {
        var alone =
                new ForwardingStore(store("common")) {
                    @Override
                    public Revision currentRevision() {
                        throw new StoreException.Unavailable("no quorum");
                    }
                };

        assertEquals(Relation.UNCONFIRMED, compare(alone));
        put(alone, "lost");
        assertEquals(Relation.CONTINUES, compare(alone));
    }

    @Test
    void restoredClusterReplacesItsAncestorsAndSiblings() {
        Timeline restored = restored("c", "b", "a");

        assertEquals(Relation.REPLACED, restored.compare(position));
        assertEquals(Relation.REPLACED, restored.compare(restored("d", "a").position()));
        assertEquals(Relation.SUPERSEDED, restored("b", "a").compare(restored.position()));
        assertEquals(Relation.UNRELATED, restored("x", "y").compare(position));
    }

    @Test
    void ancestorsAreWrittenOnceForBackups() {
        Timeline restored = restored("c", "b", "a");

        restored.recordAncestors();
        restored.recordAncestors();

        var found =
                (RangeOutcome.Found)
                        restored.store().range(RangeRequest.of(StoreHistory.ANCESTORS_KEY));
        assertEquals("b\na", found.entries().getFirst().value().toUtf8());
        assertEquals(1, found.entries().getFirst().version());
    }

    @Test
    void routeComparesAPositionAndRejectsOtherText() {
        Timeline timeline = restored("b", "a");
        var route = new TimelineRoute(timeline);

        assertEquals(
                Optional.of(
                        new TimelineReport(
                                "b",
                                List.of("a"),
                                timeline.position(),
                                Optional.of(Relation.REPLACED))),
                TimelineReport.parse(route.report(position.text()).toJson()));
        assertEquals(Optional.empty(), route.report("").relation());
        for (String text :
                List.of("7", "7_x", "7_1.2_a", "7_-1.1.1.1.1.1.1_a", "7_1.-1.1.1.1.1.1_a")) {
            assertThrows(ApiStatusException.class, () -> route.report(text), text);
        }
    }

    private static Timeline restored(String id, String... ancestors) {
        return new Timeline(
                new ForwardingStore(store(id)) {
                    @Override
                    public StoreHistory history() {
                        return new Restored(super.history(), List.of(ancestors));
                    }
                },
                id);
    }

    private record Restored(StoreHistory history, List<String> ancestors) implements StoreHistory {
        @Override
        public HistoryPoint current() {
            return history.current();
        }

        @Override
        public HistoryPoint.Match match(HistoryPoint point) {
            return history.match(point);
        }
    }

    @Test
    void everyRestoreIsNewUntilItsOwnAncestorsAreRecorded() {
        assertFalse(restored("a").isNewlyRestored());
        Timeline second = restored("c", "b", "a");
        second.store().commit(Transaction.put(StoreHistory.ANCESTORS_KEY, Bytes.utf8("a")));
        assertTrue(second.isNewlyRestored());

        second.recordAncestors();

        assertFalse(second.isNewlyRestored());
    }
}

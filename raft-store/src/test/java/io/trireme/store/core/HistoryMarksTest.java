package io.trireme.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Bytes;
import io.trireme.store.HistoryPoint;
import io.trireme.store.HistoryPoint.Match;
import io.trireme.store.Transaction;
import io.trireme.store.memory.InMemoryRows;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

class HistoryMarksTest {
    /** Two of these that get the same calls are replicas, or a store and its snapshot. */
    private static final class Member {
        private final InMemoryRows rows = new InMemoryRows();
        private long term = 1;
        private long sequence;
        private boolean olderBuild;

        Member write(String value, int logEntries) {
            for (int i = 0; i < logEntries; i++) {
                writeGroup(value, 1);
            }
            return this;
        }

        Member writeGroup(String value, int size) {
            var put = new Command.Commit(Transaction.put(Bytes.utf8("k"), Bytes.utf8(value)));
            var entries = new ArrayList<Entry>();
            while (entries.size() < size) {
                entries.add(new Entry(new UUID(0, 1), ++sequence, List.of(put)));
            }
            StateTransition.Result result;
            try (RowView view = rows.view()) {
                result = StateTransition.apply(entries, view);
                if (!olderBuild) {
                    HistoryMarks.record(
                            result,
                            term,
                            ByteBuffer.wrap(EntryCodec.encode(entries.getLast()).array()));
                }
            }
            rows.write(result.changes());
            return this;
        }

        Member elect() {
            term++;
            return this;
        }

        HistoryPoint point() {
            try (RowView view = rows.view()) {
                return HistoryPoint.parse(HistoryMarks.current(view).text());
            }
        }

        Match match(HistoryPoint point) {
            try (RowView view = rows.view()) {
                return HistoryMarks.match(view, point);
            }
        }
    }

    private static Member snapshot() {
        return new Member().write("common", 40);
    }

    @Test
    void memberThatLagsHasNotReachedThePointAndThenContainsIt() {
        HistoryPoint point = snapshot().elect().write("a", 5).point();
        Member follower = snapshot();

        assertEquals(Match.NOT_REACHED, follower.match(point));
        assertEquals(Match.CONTAINED, follower.elect().write("a", 5).match(point));
        assertEquals(Match.CONTAINED, follower.elect().write("b", 5000).match(point));
    }

    @Test
    void revertedDiskIsAForkLongAfterEvenIfOneWriteWasLost() {
        Member reverted = snapshot().elect().write("other", HistoryMarks.SLOTS + 100);

        assertEquals(Match.FORKED, reverted.match(snapshot().write("lost", 1).point()));
        assertEquals(Match.FORKED, reverted.match(snapshot().elect().write("lost", 1).point()));
        assertEquals(Match.CONTAINED, reverted.match(snapshot().point()));
    }

    @Test
    void revertWithMemoryIsAForkAlthoughTheTermGoesOn() {
        Member reverted = snapshot().write("other", 100);
        assertEquals(Match.FORKED, reverted.match(snapshot().write("lost", 1).point()));

        reverted.write("other", HistoryMarks.SLOTS);
        assertEquals(Match.FORKED, reverted.match(snapshot().write("lost", 32).point()));
    }

    @Test
    void pointInsideAnotherHistorysGroupIsAFork() {
        assertEquals(
                Match.FORKED,
                snapshot().writeGroup("other", 3).match(snapshot().write("lost", 1).point()));
    }

    @Test
    void storeThatBeganAgainIsUnrelated() {
        assertEquals(Match.UNRELATED, new Member().write("other", 1).match(snapshot().point()));
    }

    @Test
    void replicasNeverSeeAForkWhicheverBuildsTheyRan() {
        for (int seed = 0; seed < 30; seed++) {
            var random = new Random(seed);
            var members = List.of(new Member(), new Member());
            var points = new ArrayList<HistoryPoint>();
            for (int step = 0; step < 100; step++) {
                int size = 1 + random.nextInt(6);
                int elections = random.nextInt(5) / 4;
                for (Member member : members) {
                    member.olderBuild ^= random.nextInt(6) == 0;
                    member.term += elections;
                    points.add(member.writeGroup("v", size).point());
                }
            }
            for (HistoryPoint point : points) {
                Match match = members.getFirst().match(point);
                assertTrue(match == Match.CONTAINED || match == Match.UNKNOWN, seed + ": " + match);
            }
        }
    }

    @Test
    void oldEpochsAreDroppedWithoutLookingLikeAFork() {
        Member member = snapshot().elect().write("a", 1);
        HistoryPoint early = member.point();
        for (int i = 0; i < HistoryMarks.EPOCHS_MAX + 200; i++) {
            member.elect().write("a", 5);
        }

        assertNotEquals(Match.FORKED, member.match(early));
        int rows = 0;
        Bytes own = RowKeys.own("");
        try (RowView view = member.rows.view();
                RowCursor cursor = view.scan(own, own.prefixEnd())) {
            while (cursor.next()) {
                rows++;
            }
        }
        long entries = member.point().entries();
        assertEquals(
                1 + HistoryMarks.EPOCHS_MAX + HistoryMarks.SLOTS + entries / 32 + entries / 1024,
                rows);
    }

    /** Archives and agents store points, so neither their text nor their hashes may change. */
    @Test
    void storedPointStillMatches() {
        assertEquals("15.14.fye6y9.1.fye6y9.-bnxqj5.a41hmo.nns9ov.0.0", snapshot().point().text());
    }
}

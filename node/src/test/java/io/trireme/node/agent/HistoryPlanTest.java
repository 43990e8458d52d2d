package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

final class HistoryPlanTest {
    private static final Position POSITION = new Position(7, "e_f");
    private static final FollowedHistory OWN =
            new FollowedHistory(POSITION, "own", List.of("left"));

    private static HistoryPlan.Offer offer(
            String cluster, String ancestor, Relation relation, boolean ready) {
        return new HistoryPlan.Offer(
                URI.create("https://" + cluster),
                ready,
                false,
                new TimelineReport(cluster, List.of(ancestor), POSITION, Optional.of(relation)));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    next,    own,  REPLACED,    0,    true,  true
                    sibling, root, REPLACED,    22,   false, false
                    sibling, root, REPLACED,    23,   true,  false
                    left,    root, REPLACED,    9999, false, false
                    root,    none, SUPERSEDED,  9999, false, false
                    own,     root, ROLLED_BACK, 22,   false, false
                    own,     root, ROLLED_BACK, 23,   true,  false
                    own,     root, FORKED,      23,   true,  false
                    own,     root, UNCONFIRMED, 9999, false, false
                    own,     none, UNRELATED,   9999, false, false
                    """)
    void nodeMovesToASuccessorOrElseOnlyOnceItsHistoryIsLost(
            String cluster,
            String ancestor,
            Relation relation,
            int silence,
            boolean alone,
            boolean besideOwn) {
        var plan = new HistoryPlan(OWN, Duration.ofSeconds(silence));
        var other = offer(cluster, ancestor, relation, true);

        assertEquals(alone, plan.choose(List.of(other)).isPresent());
        assertEquals(
                besideOwn,
                plan.choose(List.of(offer("own", "root", Relation.CONTINUES, true), other))
                        .isPresent());
        assertEquals(
                Optional.empty(), plan.choose(List.of(offer(cluster, ancestor, relation, false))));
    }

    @Test
    void fileKeepsTheClustersThatTheNodeHasLeft() {
        var next = OWN.moveTo(offer("next", "own", Relation.REPLACED, true).report());

        assertEquals("7_e_f\nnext\nown\nleft\n", new String(next.bytes(), UTF_8));
        assertEquals(
                next,
                FollowedHistory.parse("7_e_f \r\nnext\r\nown\r\nleft\r\n\r\n".getBytes(UTF_8)));
        assertThrows(IllegalArgumentException.class, () -> FollowedHistory.parse(new byte[0]));
    }

    @ParameterizedTest
    @CsvSource({"ROLLED_BACK, false", "FORKED, false", "REPLACED, true"})
    void storeWithoutTheNodeIsFollowedOnlyIfAnOperatorRestoredIt(
            Relation relation, boolean followed) {
        var offer = offer("other", "own", relation, true);
        var withoutNode = new HistoryPlan.Offer(offer.server(), true, true, offer.report());

        assertEquals(
                followed,
                new HistoryPlan(OWN, Duration.ofDays(1)).choose(List.of(withoutNode)).isPresent());
    }
}

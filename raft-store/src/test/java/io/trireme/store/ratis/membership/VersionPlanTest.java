package io.trireme.store.ratis.membership;

import static io.trireme.store.ClusterVersion.CURRENT;
import static io.trireme.store.ClusterVersion.INITIAL;
import static io.trireme.store.ratis.transport.MemberVersion.FIRST_RELEASE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ClusterVersion;
import io.trireme.store.ratis.transport.MemberVersion;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

class VersionPlanTest {
    private static final MemberVersion STARTED =
            new MemberVersion(INITIAL, CURRENT, false, false, false);
    private static final MemberVersion SETTLED =
            new MemberVersion(INITIAL, CURRENT, true, false, false);
    private static final MemberVersion FOUNDER =
            new MemberVersion(INITIAL, CURRENT, false, true, false);

    @Test
    void oneOldMemberHoldsTheVersion() {
        assertEquals(INITIAL, plan(SETTLED, FIRST_RELEASE).target());
        assertEquals(List.of("b"), plan(SETTLED, FIRST_RELEASE).olderThan(CURRENT));
        assertEquals(CURRENT, plan(SETTLED, STARTED).target());
    }

    @Test
    void anUpgradedClusterWaitsForEveryMember() {
        assertFalse(plan(SETTLED, STARTED).isDue(INITIAL));
        assertFalse(plan(FOUNDER, STARTED).isDue(INITIAL));
        assertTrue(plan(SETTLED, SETTLED).isDue(INITIAL));
    }

    @Test
    void aMemberOnTrialHoldsTheVersion() {
        var trial = new MemberVersion(INITIAL, CURRENT, true, false, true);
        assertFalse(plan(SETTLED, trial).isDue(INITIAL));
    }

    @Test
    void aNewClusterDoesNotWait() {
        assertTrue(plan(FOUNDER, FOUNDER).isDue(INITIAL));
    }

    @Test
    void foundersWaitInALaterUpgrade() {
        var next = new ClusterVersion(CURRENT.value() + 1);
        var upgraded = new MemberVersion(INITIAL, next, false, true, false);
        var settled = new MemberVersion(INITIAL, next, true, true, false);
        assertFalse(plan(upgraded, upgraded).isDue(CURRENT));
        assertTrue(plan(settled, settled).isDue(CURRENT));
        assertFalse(plan(settled, settled).isDue(next));
    }

    @Test
    void checksSlowDownAndEndAtTheCurrentVersion() {
        assertEquals(
                Optional.of(Duration.ofMillis(100)),
                VersionPlan.findPause(INITIAL, Duration.ofSeconds(3)));
        assertEquals(
                Optional.of(Duration.ofSeconds(5)),
                VersionPlan.findPause(INITIAL, Duration.ofDays(1)));
        assertEquals(Optional.empty(), VersionPlan.findPause(CURRENT, Duration.ZERO));
    }

    @Test
    void aBuildFitsOnlyTheVersionsThatItSupports() {
        var next = new MemberVersion(CURRENT, CURRENT, false, false, false);
        assertTrue(FIRST_RELEASE.findMismatch(CURRENT).orElseThrow().startsWith("too old"));
        assertTrue(next.findMismatch(INITIAL).orElseThrow().startsWith("too new"));
        assertEquals(Optional.empty(), STARTED.findMismatch(INITIAL));
    }

    private static VersionPlan plan(MemberVersion a, MemberVersion b) {
        return new VersionPlan(new TreeMap<>(Map.of("a", a, "b", b)));
    }
}

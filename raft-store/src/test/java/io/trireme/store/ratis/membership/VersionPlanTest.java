package io.trireme.store.ratis.membership;

import static io.trireme.store.ClusterVersion.CURRENT;
import static io.trireme.store.ClusterVersion.OLDEST;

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
    private static final MemberVersion PREVIOUS =
            new MemberVersion(ClusterVersion.INITIAL, OLDEST, true, true, false);
    private static final MemberVersion STARTED =
            new MemberVersion(OLDEST, CURRENT, false, false, false);
    private static final MemberVersion SETTLED =
            new MemberVersion(OLDEST, CURRENT, true, false, false);
    private static final MemberVersion FOUNDER =
            new MemberVersion(OLDEST, CURRENT, false, true, false);

    @Test
    void oneOldMemberHoldsTheVersion() {
        assertEquals(OLDEST, plan(SETTLED, PREVIOUS).target());
        assertEquals(List.of("b"), plan(SETTLED, PREVIOUS).olderThan(CURRENT));
        assertEquals(CURRENT, plan(SETTLED, STARTED).target());
    }

    @Test
    void anUpgradedClusterWaitsForEveryMember() {
        assertFalse(plan(SETTLED, STARTED).isDue(OLDEST));
        assertFalse(plan(FOUNDER, STARTED).isDue(OLDEST));
        assertTrue(plan(SETTLED, SETTLED).isDue(OLDEST));
    }

    @Test
    void aMemberOnTrialHoldsTheVersion() {
        var trial = new MemberVersion(OLDEST, CURRENT, true, false, true);
        assertFalse(plan(SETTLED, trial).isDue(OLDEST));
    }

    @Test
    void aNewClusterDoesNotWait() {
        assertTrue(plan(FOUNDER, FOUNDER).isDue(OLDEST));
    }

    @Test
    void aClusterThatWasFoundedWithAnOlderMemberStaysAtItsVersion() {
        assertFalse(plan(FOUNDER, PREVIOUS).isDue(OLDEST));
    }

    @Test
    void onlyRespondingVotersThatSupportAVersionCountForItsQuorum() {
        List<String> voters = List.of("a", "b", "silent");
        assertTrue(plan(STARTED, PREVIOUS).hasQuorumFor(OLDEST, voters));
        assertFalse(plan(STARTED, PREVIOUS).hasQuorumFor(CURRENT, voters));
        assertFalse(plan(STARTED, STARTED).hasQuorumFor(OLDEST, List.of("a", "silent")));
    }

    @Test
    void checksSlowDownAndEndAtTheCurrentVersion() {
        assertEquals(
                Optional.of(Duration.ofMillis(100)),
                VersionPlan.findPause(OLDEST, Duration.ofSeconds(3)));
        assertEquals(
                Optional.of(Duration.ofSeconds(5)),
                VersionPlan.findPause(OLDEST, Duration.ofDays(1)));
        assertEquals(Optional.empty(), VersionPlan.findPause(CURRENT, Duration.ZERO));
    }

    @Test
    void aBuildFitsOnlyTheVersionsThatItSupports() {
        var next = new MemberVersion(CURRENT, CURRENT, false, false, false);
        assertTrue(PREVIOUS.findMismatch(CURRENT).orElseThrow().startsWith("too old"));
        assertTrue(next.findMismatch(OLDEST).orElseThrow().startsWith("too new"));
        assertEquals(Optional.empty(), STARTED.findMismatch(OLDEST));
    }

    private static VersionPlan plan(MemberVersion a, MemberVersion b) {
        return new VersionPlan(new TreeMap<>(Map.of("a", a, "b", b)));
    }
}

package io.trireme.store.ratis.membership;

import static io.trireme.store.ClusterVersion.CURRENT;
import static io.trireme.store.ClusterVersion.INITIAL;
import static io.trireme.store.ratis.transport.MemberVersion.FIRST_RELEASE;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.ratis.transport.MemberVersion;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

class VersionPlanTest {
    private static final MemberVersion STARTED = new MemberVersion(INITIAL, CURRENT, false, false);
    private static final MemberVersion SETTLED = new MemberVersion(INITIAL, CURRENT, true, false);
    private static final MemberVersion FOUNDER = new MemberVersion(INITIAL, CURRENT, false, true);

    @Test
    void oneOldMemberHoldsTheVersion() {
        assertEquals(INITIAL, plan(SETTLED, FIRST_RELEASE).target());
        assertEquals(List.of("b"), plan(SETTLED, FIRST_RELEASE).olderThan(CURRENT));
        assertEquals(CURRENT, plan(SETTLED, STARTED).target());
    }

    @Test
    void anUpgradedClusterWaitsForEveryMember() {
        assertFalse(plan(SETTLED, STARTED).isDue());
        assertFalse(plan(FOUNDER, STARTED).isDue());
        assertTrue(plan(SETTLED, SETTLED).isDue());
    }

    @Test
    void aNewClusterDoesNotWait() {
        assertTrue(plan(FOUNDER, FOUNDER).isDue());
    }

    @Test
    void aBuildFitsOnlyTheVersionsThatItSupports() {
        var next = new MemberVersion(CURRENT, CURRENT, false, false);
        assertTrue(FIRST_RELEASE.findMismatch(CURRENT).orElseThrow().startsWith("too old"));
        assertTrue(next.findMismatch(INITIAL).orElseThrow().startsWith("too new"));
        assertEquals(Optional.empty(), STARTED.findMismatch(INITIAL));
    }

    private static VersionPlan plan(MemberVersion a, MemberVersion b) {
        return new VersionPlan(new TreeMap<>(Map.of("a", a, "b", b)));
    }
}

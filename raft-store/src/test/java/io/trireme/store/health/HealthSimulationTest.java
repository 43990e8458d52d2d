package io.trireme.store.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.health.SimulatedGroup.Member;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The health model under faults, in virtual time. {@code -Dsim.seed=N} repeats one seed. */
final class HealthSimulationTest {
    @Test
    void stalledDiskYields() {
        assertYields(
                2_750,
                "no disk sync has finished for",
                (group, sick) -> sick.diskStallFrom = group.now);
    }

    @Test
    void slowDiskYields() {
        assertYields(3_250, "its disk takes 900 ms for a sync", (_, sick) -> sick.syncMillis = 900);
    }

    @Test
    void hungApplyYields() {
        assertYields(
                4_500,
                "committed entries have not been applied",
                (_, sick) -> sick.applyHangs = true);
    }

    @Test
    void memberThatAcceptsNoCallsYields() {
        assertYields(
                3_000,
                "calls to or from its peers have failed",
                (group, sick) -> group.blocked = (_, to) -> to.equals(sick));
    }

    @Test
    void memberThatCanMakeNoCallsYields() {
        assertYields(
                3_000,
                "calls to or from its peers have failed",
                (group, sick) -> group.blocked = (from, _) -> from.equals(sick));
    }

    @Test
    void leaderThatLosesPacketsIsReplaced() {
        forSeeds(group -> {
            Member sick = group.leader;
            sick.loss = 0.3;

            assertTrue(group.within(20_000, () -> !group.leader.equals(sick)));
            group.run(20_000);
            assertNoneYielded(group.others(sick));
        });
    }

    /** A real kernel delays a fifth of the round trips when it drops 30 % of incoming packets. */
    @Test
    void leaderThatLosesPacketsIsReplacedOnBusyMachines() {
        forSeeds(group -> {
            Member sick = group.leader;
            group.latencyMillis = 25;
            sick.loss = 0.12;
            assertTrue(group.within(60_000, () -> !group.leader.equals(sick)));
            String cause = sick.health().findOwn().orElseThrow().cause();
            assertTrue(cause.contains("loses packets"), cause);
            assertNoneYielded(group.others(sick));
        });
    }

    /** TCP backs off after each loss, so a busy connection stalls for seconds. */
    @Test
    void leaderThatLosesPacketsIsReplacedAlthoughItsFollowersFallBehind() {
        forSeeds(group -> {
            Member sick = group.leader;
            var behind = group.members.subList(1, 1 + group.members.size() / 2);
            group.latencyMillis = 25;
            group.run(group.random.nextLong(12_000));
            sick.loss = 0.12;
            group.entriesStall =
                    (from, to) ->
                            from.equals(sick) && behind.contains(to) && group.now % 12_000 < 6_000;

            assertTrue(group.within(90_000, () -> !group.leader.equals(sick)));
            assertEquals(Symptom.Kind.NETWORK, sick.health().findOwn().orElseThrow().kind());
        });
    }

    @Test
    void followerThatStaysBehindALossyLeaderIsToleratedForAMinute() {
        forSeeds(group -> {
            Member behind = group.members.getLast();
            group.latencyMillis = 25;
            group.leader.loss = 0.12;
            group.elects = false;
            group.run(30_000);
            group.entriesStall = (_, to) -> to.equals(behind);

            assertFalse(group.within(60_000, () -> behind.health().findOwn().isPresent()));
            assertTrue(group.within(10_000, () -> behind.health().findOwn().isPresent()));
            assertFalse(group.within(170_000, () -> behind.health().findOwn().isEmpty()));
        });
    }

    @Test
    void followerThatIsBehindYieldsIfAllLosePacketsAlike() {
        forSeeds(group -> {
            Member behind = group.members.getLast();
            group.latencyMillis = 25;
            group.members.forEach(member -> member.loss = 0.04);
            group.run(30_000);
            group.entriesStall = (_, to) -> to.equals(behind);

            assertTrue(group.within(8_000, () -> behind.health().shouldYield()));
        });
    }

    @Test
    void rareOrEqualPacketLossMovesNothing() {
        forSeeds(group -> {
            group.latencyMillis = 25;
            group.leader.loss = 0.01;
            group.run(120_000);
            group.members.forEach(member -> member.loss = 0.06);
            group.run(120_000);
            assertNoneYielded(group.members);
        });
    }

    @Test
    void followerWithoutALinkToTheLeaderYieldsAndTheLeaderStays() {
        forSeeds(group -> {
            Member leader = group.leader;
            Member end = group.members.getLast();
            group.blocked = (from, to) -> List.of(from, to).containsAll(List.of(leader, end));
            group.run(5_500);

            assertTrue(end.health().shouldYield());
            assertEquals(Set.of(end.id), leader.health().unhealthy().keySet());
            assertEquals(leader, group.leader);
        });
    }

    @Test
    void disksThatAreSlowAlikeAreHealthy() {
        forSeeds(group -> {
            for (Member member : group.members) {
                group.after(
                        group.random.nextLong(1_000),
                        () -> member.syncMillis = group.random.nextLong(150, 900));
                group.after(20_000 + group.random.nextLong(1_000), () -> member.syncMillis = 1);
            }

            assertFalse(group.within(30_000, () -> !group.leader.health().unhealthy().isEmpty()));
        });
    }

    @Test
    void stallOfAllDisksIsReportedAndMovesNothing() {
        forSeeds(group -> {
            for (Member member : group.members) {
                member.diskStallFrom = group.now + group.random.nextLong(400);
                group.after(
                        12_000 + group.random.nextLong(400),
                        () -> member.diskStallFrom = Long.MAX_VALUE);
            }
            group.run(11_900);
            assertTrue(group.leader.health().stalled());
            assertEquals(group.members.size(), group.leader.health().unhealthy().size());

            group.run(2_000);
            assertEquals(Map.of(), group.leader.health().unhealthy());
            assertNoneYielded(group.members);
        });
    }

    @Test
    void pausedMemberBlamesNobodyWhenItResumes() {
        forSeeds(group -> {
            Member paused = group.any();
            paused.paused = true;
            group.run(20_000);
            group.others(paused)
                    .forEach(other -> assertEquals(Set.of(paused.id), other.result.excluded()));

            paused.paused = false;
            assertFalse(group.within(10_000, () -> !paused.result.excluded().isEmpty()));
            assertNoneYielded(group.others(paused));
        });
    }

    @Test
    void slowMemberServesAgainWhenTheQuorumNeedsIt() {
        forSeeds(group -> {
            Member slow = group.members.getLast();
            slow.syncMillis = 900;
            assertTrue(group.within(5_000, () -> slow.health().shouldYield()));

            group.members.subList(1, 1 + group.members.size() / 2).forEach(one -> one.dead = true);
            group.run(2_500);

            assertFalse(slow.health().shouldYield());
            assertEquals(Set.of(), group.leader.result.excluded());
        });
    }

    @Test
    void memberThatIsCutOffBlamesOnlyItselfAndKeepsServingCachedReads() {
        forSeeds(group -> {
            Member alone = group.any();
            group.blocked = (from, to) -> from.equals(alone) || to.equals(alone);
            group.run(3_000);

            assertEquals(Set.of(alone.id), alone.health().unhealthy().keySet());
            assertFalse(alone.health().shouldYield());
            assertEquals(Set.of(), alone.result.excluded());
        });
    }

    @Test
    void memberWhosePeersRefuseConnectionsCountsAsCutOffOnlyAfterAWhile() {
        forSeeds(group -> {
            Member survivor = group.any();
            group.others(survivor).forEach(other -> other.dead = true);

            assertFalse(group.within(29_000, () -> !survivor.health().unhealthy().isEmpty()));
            group.run(2_000);
            assertEquals(Symptom.Kind.NETWORK, survivor.health().findOwn().orElseThrow().kind());
            assertFalse(survivor.everYielded || survivor.health().stalled());
        });
    }

    @Test
    void unhealthyMemberMayLeadIfTheOthersCannotElect() {
        forSeeds(group -> {
            group.elects = false;
            group.leader.syncMillis = 900;
            Member follower = group.members.getLast();

            assertTrue(group.within(4_000, () -> !follower.result.excluded().isEmpty()));
            assertTrue(group.within(7_000, () -> follower.result.excluded().isEmpty()));
        });
    }

    @Test
    void slowFollowersDoNotHideAStalledLeader() {
        forSeeds(group -> {
            Member stalled = group.leader;
            var slow = group.members.subList(1, 1 + group.members.size() / 2);
            slow.forEach(one -> one.syncMillis = 300);
            group.run(4_000);
            slow.forEach(one -> assertTrue(one.health().shouldYield()));

            stalled.diskStallFrom = group.now;
            group.run(2_750);

            for (Member other : group.others(stalled)) {
                assertEquals(Set.of(stalled.id), other.result.excluded());
                assertFalse(other.health().shouldYield());
            }
        });
    }

    @Test
    void leaderThatCommitsNothingIsReplaced() {
        forSeeds(group -> {
            Member hung = group.leader;
            hung.commitHangs = true;
            assertTrue(group.within(6_500, () -> !group.leader.equals(hung)));
            assertNoneYielded(group.others(hung));
        });
    }

    @Test
    void restartedPeersDoNotMakeADistantMemberAnOutlier() {
        forSeeds(group -> {
            group.latencyMillis = 120;
            group.run(15_000);
            group.others(group.leader).forEach(one -> one.model = new HealthModel(one.id));
            group.run(40_000);
            assertNoneYielded(group.members);
        });
    }

    @Test
    void probationDoublesWithEachRelapse() {
        forSeeds(group -> {
            Member sick = group.any();
            for (long probation : List.of(5_000L, 10_000L, 20_000L)) {
                sick.syncMillis = 900;
                assertTrue(group.within(3_000, () -> sick.health().shouldYield()));
                sick.syncMillis = 1;
                assertFalse(group.within(probation - 500, () -> !sick.health().shouldYield()));
                assertTrue(group.within(1_000, () -> !sick.health().shouldYield()));
            }
        });
    }

    private static void assertYields(
            long millis, String cause, BiConsumer<SimulatedGroup, Member> fault) {
        forSeeds(group -> {
            Member sick = group.any();
            fault.accept(group, sick);
            group.run(millis);

            for (Member other : group.others(sick)) {
                assertEquals(Set.of(sick.id), other.result.excluded());
                String reported = other.health().unhealthy().get(sick.id).cause();
                assertTrue(reported.startsWith(cause), reported);
            }
            assertFalse(group.within(20_000, () -> !sick.health().shouldYield()));
            assertNoneYielded(group.others(sick));
        });
    }

    private static void assertNoneYielded(List<Member> members) {
        members.forEach(member -> assertFalse(member.everYielded, member.id + " yielded"));
    }

    private static void forSeeds(Consumer<SimulatedGroup> scenario) {
        long last = Long.getLong("sim.seed", Long.getLong("sim.seeds", 20));
        for (long seed = Long.getLong("sim.seed", 1); seed <= last; seed++) {
            try {
                scenario.accept(new SimulatedGroup(seed));
            } catch (AssertionError e) {
                throw new AssertionError("-Dsim.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void leaderIsReplacedWhenItsFollowersLoseItOneAfterAnother() {
        forSeeds(group -> {
            Member sick = group.leader;
            List<Member> followers = group.others(sick);
            List<Member> first = followers.subList(0, followers.size() / 2);
            group.blocked = (from, to) -> to.equals(sick) && first.contains(from);
            group.run(20_000);
            assertEquals(sick, group.leader);

            group.blocked = (_, to) -> to.equals(sick);

            assertTrue(group.within(10_000, () -> !group.leader.equals(sick)));
        });
    }
}

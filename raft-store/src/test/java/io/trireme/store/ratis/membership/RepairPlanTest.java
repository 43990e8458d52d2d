package io.trireme.store.ratis.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.trireme.store.Members;
import io.trireme.store.ratis.files.StoredPeers;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

class RepairPlanTest {
    private static Members.Member member(String id, boolean learner) {
        return new Members.Member(id, id + ":2380", Optional.empty(), learner);
    }

    /** Voters with one letter each; "a" leads. */
    private static GroupView group(String voters, String... silent) {
        return new GroupView(
                "a",
                voters.chars().mapToObj(id -> member(Character.toString(id), false)).toList(),
                Set.of(silent),
                Map.of());
    }

    @Test
    void silentMemberLeavesAHealthyQuorum() {
        assertEquals(
                new RepairPlan.Change(group("ab").members()),
                RepairPlan.leave(group("abc", "c"), "c", false, false));
    }

    @Test
    void removalNeedsAQuorumOfTheCurrentVoters() {
        assertEquals(RepairPlan.noQuorum(), RepairPlan.leave(group("ab", "b"), "b", false, false));
        assertEquals(
                RepairPlan.noQuorum(), RepairPlan.leave(group("abc", "b", "c"), "c", false, false));
        assertEquals(
                RepairPlan.noQuorum(),
                RepairPlan.leave(group("abcd", "c", "d"), "d", false, false));
    }

    @Test
    void liveMemberOfTheSameNameIsNotRemoved() {
        assertInstanceOf(
                RepairPlan.Wait.class, RepairPlan.leave(group("abc", "c"), "c", true, false));
        assertInstanceOf(RepairPlan.Wait.class, RepairPlan.leave(group("abc"), "a", false, false));
    }

    @Test
    void removalByAnOperatorStopsEveryStep() {
        assertInstanceOf(RepairPlan.Stop.class, RepairPlan.leave(group("ab"), "c", false, false));
        assertInstanceOf(
                RepairPlan.Stop.class, RepairPlan.add(group("ab"), member("c", false), false));
        assertInstanceOf(
                RepairPlan.Stop.class, RepairPlan.promote(group("ab"), member("c", false)));
    }

    @Test
    void memberReturnsAsALearnerWhileAnotherVoterIsDown() {
        RepairPlan plan = RepairPlan.add(group("abcd", "d"), member("e", false), true);

        assertEquals(
                member("e", true),
                assertInstanceOf(RepairPlan.Change.class, plan).members().getLast());
    }

    @Test
    void voterThatOnlyARepairHasMadeALearnerStaysAVoter() {
        var voter = member("c", false);
        var learner = member("c", true);
        var stored = List.of(StoredPeers.peer(voter, 3));
        int afterRepair = 3 + 2 * StoredPeers.CHANGE_STEP;

        assertEquals(voter, RepairSteps.withOwnRole(learner, stored, afterRepair));
        assertEquals(learner, RepairSteps.withOwnRole(learner, stored, afterRepair + 2));
        assertEquals(
                learner,
                RepairSteps.withOwnRole(
                        learner, List.of(StoredPeers.peer(learner, 3)), afterRepair));
        assertEquals(learner, RepairSteps.withOwnRole(learner, List.of(), afterRepair));
    }

    @Test
    void onlyLaterMembersShowAnUnfinishedRepair() {
        int step = StoredPeers.CHANGE_STEP;
        int own = 3 + 3 * step;
        var stored = List.of(StoredPeers.peer(member("c", false), own));
        IntPredicate asLearner =
                changes ->
                        StartCheck.showsUnfinishedRepair(
                                "c", stored, List.of(StoredPeers.peer(member("c", true), changes)));
        IntPredicate unlisted =
                changes ->
                        StartCheck.showsUnfinishedRepair(
                                "c",
                                stored,
                                List.of(StoredPeers.peer(member("a", false), changes)));

        assertTrue(unlisted.test(own + step));
        assertTrue(asLearner.test(own + 2 * step));
        assertFalse(unlisted.test(own + 1), "removed by an operator");
        assertFalse(asLearner.test(own - step), "a follower that lags behind the last repair");
        assertFalse(StartCheck.showsUnfinishedRepair("c", stored, List.of()));
    }

    @Test
    void unlistedMemberWasRemovedByItsRepairOnlyIfThatIsTheOnlyChange() {
        var self = member("c", false);
        var stored = List.of(StoredPeers.peer(member("a", false), 3), StoredPeers.peer(self, 3));
        int step = StoredPeers.CHANGE_STEP;

        assertEquals(Optional.of(self), RepairSteps.findRemovedByRepair("c", stored, 3 + step));
        for (int changes : List.of(3, 4, 4 + step, 3 + 3 * step)) {
            assertEquals(Optional.empty(), RepairSteps.findRemovedByRepair("c", stored, changes));
        }
        assertEquals(Optional.empty(), RepairSteps.findRemovedByRepair("d", stored, 3 + step));
    }
}

package io.trireme.store.ratis.leader;

import static io.trireme.store.ratis.Fakes.fake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

final class ReadIndexResponseTest {
    private static final List<Set<String>> THREE = List.of(Set.of("a", "b", "c"));

    private static ReadIndexResponse leader(long term, List<Set<String>> voters) {
        return new ReadIndexResponse(term, true, 40, voters);
    }

    private static ReadIndexResponse follower(long term) {
        return new ReadIndexResponse(term, false, 30, THREE);
    }

    /** A follower may have applied entry 41 and shown it; a later read must not go back. */
    @Test
    void aReadWaitsForWhatIsCommittedThoughTheLeaderHasNotAppliedIt() {
        var members = List.of(RaftPeer.newBuilder().setId("a").build());
        var leader =
                fake(
                        RaftServer.Division.class,
                        Map.of(
                                "getInfo",
                                        fake(
                                                DivisionInfo.class,
                                                Map.of("getCurrentTerm", 5L, "isLeader", true)),
                                "getStateMachine",
                                        fake(
                                                StateMachine.class,
                                                Map.of(
                                                        "getLastAppliedTermIndex",
                                                        TermIndex.valueOf(5, 40))),
                                "getRaftLog",
                                        fake(RaftLog.class, Map.of("getLastCommittedIndex", 41L)),
                                "getRaftConf",
                                        ServerImplUtils.newRaftConfiguration(
                                                members, List.of(), 0, List.of(), List.of())));

        assertEquals(
                Optional.of(41L),
                ReadIndexResponse.readIndex(Map.of("a", ReadIndexResponse.of(leader))));
    }

    @Test
    void aLeaderAndOneFollowerOfThreeProveWhatWasCommitted() {
        assertEquals(
                Optional.of(40L),
                ReadIndexResponse.readIndex(Map.of("a", leader(5, THREE), "b", follower(5))));
    }

    @Test
    void aLeaderAloneProvesNothing() {
        assertEquals(Optional.empty(), ReadIndexResponse.readIndex(Map.of("a", leader(5, THREE))));
        assertEquals(
                Optional.of(40L),
                ReadIndexResponse.readIndex(Map.of("a", leader(5, List.of(Set.of("a"))))));
    }

    @Test
    void aMajorityWithoutALeaderProvesNothing() {
        assertEquals(
                Optional.empty(),
                ReadIndexResponse.readIndex(Map.of("b", follower(5), "c", follower(5))));
    }

    @Test
    void whoKnowsOfALaterTermDoesNotConfirm() {
        var deposed = leader(5, THREE);
        assertEquals(
                Optional.empty(),
                ReadIndexResponse.readIndex(Map.of("a", deposed, "b", follower(6))));
        assertEquals(
                Optional.of(40L),
                ReadIndexResponse.readIndex(
                        Map.of("a", deposed, "b", follower(6), "c", follower(4))));
    }

    @Test
    void ofTwoThatLeadTheLaterCounts() {
        var now = new ReadIndexResponse(6, true, 50, THREE);
        assertEquals(
                Optional.of(50L),
                ReadIndexResponse.readIndex(Map.of("a", leader(5, THREE), "b", now)));
    }

    @Test
    void whileMembersAreChangedBothMajoritiesAreNeeded() {
        var leader = leader(5, List.of(Set.of("a", "b", "d", "e"), Set.of("a", "b", "c")));
        assertEquals(
                Optional.empty(),
                ReadIndexResponse.readIndex(Map.of("a", leader, "b", follower(5))));
        assertEquals(
                Optional.of(40L),
                ReadIndexResponse.readIndex(
                        Map.of("a", leader, "b", follower(5), "d", follower(5))));
    }

    @Test
    void aLearnersAnswerDoesNotCount() {
        assertEquals(
                Optional.empty(),
                ReadIndexResponse.readIndex(Map.of("a", leader(5, THREE), "learner", follower(5))));
    }

    @Test
    void isTheSameAfterTheWire() {
        var standing = leader(1L << 40, List.of(Set.of("a", "b"), Set.of("ü")));
        assertEquals(standing, ReadIndexResponse.decode(standing.encode()));
    }
}

package io.trireme.machine.install;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.machine.install.MemberRemovalPlan.Peer;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.IntStream;

final class MemberRemovalPlanTest {
    /**
     * The first letter is the leaving server: v a ready voter, x a voter that is down, l a learner.
     */
    @ParameterizedTest
    @CsvSource({
        "v, LAST_SERVER",
        "vl, LAST_SERVER",
        "l, NO_QUORUM",
        "vv, REMOVE_THEN_STOP",
        "vx, NO_QUORUM",
        "lv, STOP_THEN_REMOVE",
        "vvv, STOP_THEN_REMOVE",
        "vvx, NO_QUORUM",
        "vvvx, REMOVE_THEN_STOP",
        "vvvvx, STOP_THEN_REMOVE",
        "vvvxx, NO_QUORUM"
    })
    void serverStopsFirstOnlyIfTheOthersAreAQuorumWithoutIt(
            String members, MemberRemovalPlan expected) {
        var peers =
                IntStream.range(0, members.length())
                        .mapToObj(i ->
                                new Peer(
                                        "s" + i,
                                        members.charAt(i) != 'l',
                                        members.charAt(i) != 'x'))
                        .toList();
        assertEquals(expected, MemberRemovalPlan.of("s0", peers));
        assertEquals(MemberRemovalPlan.NOT_A_MEMBER, MemberRemovalPlan.of("other", peers));
    }
}

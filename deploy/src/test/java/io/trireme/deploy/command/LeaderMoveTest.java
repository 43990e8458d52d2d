package io.trireme.deploy.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.deploy.config.ConfigException;
import io.trireme.store.Members.Member;
import io.trireme.store.etcd.MembersClient.Listed;
import io.trireme.store.etcd.MembersClient.Standing;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class LeaderMoveTest {
    private static final Listed A = member("a", 1, false);
    private static final Listed B = member("b", 2, false);
    private static final Listed C = member("c", 3, false);
    private static final Listed LEARNER = member("d", 4, true);
    private static final List<Listed> ALL = List.of(A, B, C, LEARNER);

    private static Listed member(String name, long number, boolean learner) {
        return new Listed(new Member(name, name + ":2380", Optional.empty(), learner), number);
    }

    private static Standing applied(Listed member, long index) {
        return new Standing(member.number(), 5, A.number(), index);
    }

    private static Listed successor(List<Standing> standings, Optional<String> wanted) {
        return LeaderMove.plan(ALL, A, standings, wanted).successor();
    }

    private static void assertRefused(String why, List<Listed> members, String... wanted) {
        var refused =
                assertThrows(
                        ConfigException.class,
                        () ->
                                LeaderMove.plan(
                                        members,
                                        A,
                                        List.of(applied(A, 9)),
                                        List.of(wanted).stream().findFirst()));
        assertEquals(why, refused.getMessage());
    }

    @Test
    void theFurthestOfTheOtherVotersSucceeds() {
        var standings = List.of(applied(A, 99), applied(B, 7), applied(C, 8), applied(LEARNER, 98));
        assertEquals(C, successor(standings, Optional.empty()));
    }

    @Test
    void whoDoesNotAnswerSucceedsOnlyIfNamed() {
        var standings = List.of(applied(A, 99), applied(B, 7));
        assertEquals(B, successor(standings, Optional.empty()));
        assertEquals(C, successor(standings, Optional.of("c")));
        assertRefused(
                "no other member's etcd API is reachable from here; name the new"
                        + " leader, one of [b, c]",
                ALL);
    }

    @Test
    void whoCannotLeadIsRefused() {
        assertRefused("d is a learner, which cannot become the leader; promote it first", ALL, "d");
        assertRefused("x is not a member; the members are [a, b, c, d]", ALL, "x");
        assertRefused("there is no other voting member", List.of(A, LEARNER));
    }
}

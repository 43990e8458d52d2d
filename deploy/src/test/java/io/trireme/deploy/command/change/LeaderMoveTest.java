package io.trireme.deploy.command.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trireme.config.admin.RejectedException;
import io.trireme.operations.members.StoreMember;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class LeaderMoveTest {
    private static final StoreMember A = member("a", false);
    private static final StoreMember LEARNER = member("d", true);
    private static final List<StoreMember> ALL =
            List.of(A, member("b", false), member("c", false), LEARNER);

    private static StoreMember member(String name, boolean learner) {
        return new StoreMember(name, "1", name + ":2380", Optional.empty(), learner);
    }

    private static String successor(Map<String, Long> applied, Optional<String> wanted) {
        return LeaderMove.plan(ALL, "a", applied, wanted).successor();
    }

    private static void assertRefused(String why, List<StoreMember> members, String... wanted) {
        var refused =
                assertThrows(
                        RejectedException.class,
                        () ->
                                LeaderMove.plan(
                                        members,
                                        "a",
                                        Map.of("a", 9L),
                                        List.of(wanted).stream().findFirst()));
        assertEquals(why, refused.getMessage());
    }

    @Test
    void theFurthestOfTheOtherVotersSucceeds() {
        var applied = Map.of("a", 99L, "b", 7L, "c", 8L, "d", 98L);
        assertEquals("c", successor(applied, Optional.empty()));
    }

    @Test
    void whoDoesNotAnswerSucceedsOnlyIfNamed() {
        var applied = Map.of("a", 99L, "b", 7L);
        assertEquals("b", successor(applied, Optional.empty()));
        assertEquals("c", successor(applied, Optional.of("c")));
        assertRefused(
                "no other member is reachable from here; name the new" + " leader, one of [b, c]",
                ALL);
    }

    @Test
    void whoCannotLeadIsRefused() {
        assertRefused("d is a learner, which cannot become the leader; promote it first", ALL, "d");
        assertRefused("x is not a member; the members are [a, b, c, d]", ALL, "x");
        assertRefused("there is no other voting member", List.of(A, LEARNER));
    }
}

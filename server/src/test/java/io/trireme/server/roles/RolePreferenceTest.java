package io.trireme.server.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class RolePreferenceTest {
    private static final List<String> THREE = List.of("s1", "s2", "s3");
    private final RolePreference first = new RolePreference(0, 2);
    private final RolePreference second = new RolePreference(1, 2);

    @Test
    void rolesPreferDifferentServersAndThenTheIdleOne() {
        assertEquals(List.of("s1", "s3", "s2"), first.order(THREE));
        assertEquals(List.of("s2", "s3", "s1"), second.order(THREE));
        assertEquals(
                List.of("s2", "s3", "s4", "s5", "s1"),
                second.order(List.of("s5", "s4", "s3", "s2", "s1")));
    }

    @Test
    void fewServersLeadAllRoles() {
        assertEquals(List.of("s1"), second.order(List.of("s1")));
        assertEquals(List.of("s2", "s1"), second.order(List.of("s1", "s2")));
        assertEquals(List.of(), first.order(List.of()));
    }

    @Test
    void nextInOrderTakesTheRoleOfALostServerAtOnce() {
        assertEquals(Duration.ZERO, first.holdBack("s3", "s1", THREE));
        assertEquals(Duration.ofMillis(200), first.holdBack("s2", "s1", THREE));
        assertEquals(Duration.ZERO, first.holdBack("s1", "s3", THREE));
    }

    @Test
    void whoLostTheLeaseItselfComesLast() {
        assertEquals(Duration.ofMillis(400), first.holdBack("s1", "s1", THREE));
        assertEquals(Duration.ofMillis(600), first.holdBack("removed", "", THREE));
    }
}

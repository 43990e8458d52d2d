package io.trireme.apiserver.chain;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.apiserver.User;

import org.junit.jupiter.api.Test;

import java.util.List;

class AuthenticatedGroupTest {
    @Test
    void everyUserButTheAnonymousOneJoinsIt() {
        assertEquals(
                List.of("dev", User.AUTHENTICATED),
                Authentication.authenticated(User.of("joe", "dev")).groups());
        assertEquals(
                List.of("dev"),
                Authentication.authenticated(User.of(User.ANONYMOUS_NAME, "dev")).groups());
    }
}

package io.trireme.deploy.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class JoinApiTest {
    @Test
    void checkResponseOfAnotherReleaseIsRead() {
        String json = "{\"timeMillis\":1,\"allowedDestination\":true,\"unknown\":1}";
        assertEquals(
                new JoinApi.Checked(1, true), JoinApi.JSON.readValue(json, JoinApi.Checked.class));
    }
}

package io.trireme.controllers.certificates;

import static io.trireme.controllers.certificates.TestRequests.MADE;
import static io.trireme.controllers.certificates.TestRequests.request;
import static io.trireme.controllers.certificates.TestRequests.with;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

final class SigningObstacleTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
    private static final String CLIENT = "kube-apiserver-client";

    private static Optional<String> reason(String signer, Optional<Instant> caExpiry) {
        var approved = with(request("user", signer, "client auth"), "Approved", MADE);
        return SigningObstacle.find(approved, "server-1", caExpiry, NOW)
                .map(SigningObstacle::reason);
    }

    @Test
    void eachCauseHasItsReason() {
        Optional<Instant> valid = Optional.of(NOW.plusSeconds(1));

        assertEquals(Optional.empty(), reason(CLIENT, valid));
        assertEquals(Optional.of("SigningKeyMissing"), reason(CLIENT, Optional.empty()));
        assertEquals(Optional.of("CAExpired"), reason(CLIENT, Optional.of(NOW)));
        assertEquals(Optional.of("ExternalSigner"), reason("other", valid));
    }

    @Test
    void pendingRequestHasNoObstacle() {
        assertEquals(
                Optional.empty(),
                SigningObstacle.find(
                        request("user", CLIENT, "client auth"), "server-1", Optional.empty(), NOW));
    }
}

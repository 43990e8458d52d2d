package io.trireme.node.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

final class CredentialTest {
    @Test
    void dateProblemNamesTheCertificatesDateAndTheClocks() {
        var certificate = new TestPki("CN=ca").client("CN=n").certificate();
        Instant from = certificate.getNotBefore().toInstant();

        assertEquals(Optional.empty(), Credential.findDateProblem(certificate, from));
        assertEquals(
                Optional.of(
                        "is not valid before "
                                + from
                                + ", and this machine's clock shows 1970-01-01T00:00:00Z"),
                Credential.findDateProblem(certificate, Instant.EPOCH));
        assertEquals(
                Optional.of(
                        "expired at "
                                + certificate.getNotAfter().toInstant()
                                + ", and this machine's clock shows 2999-01-01T00:00:00Z"),
                Credential.findDateProblem(certificate, Instant.parse("2999-01-01T00:00:07Z")));
    }
}

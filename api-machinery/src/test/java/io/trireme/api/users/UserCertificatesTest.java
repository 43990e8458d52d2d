package io.trireme.api.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

final class UserCertificatesTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final CertificateId BACKDATED = new CertificateId("1f", NOON.minusSeconds(290));

    private static UserCertificates.Issued recorded(Instant time) {
        return new UserCertificates.Issued("1f", List.of("dev"), time, time.plusSeconds(3600));
    }

    @Test
    void revocationCoversUnrecordedCertificatesButNotThoseRecordedAfterIt() {
        var revoked = UserCertificates.none("ann").revokedAt(NOON);
        var readmitted = revoked.with(recorded(NOON.plusSeconds(10)));

        assertTrue(revoked.revokes(BACKDATED));
        assertFalse(revoked.revokes(new CertificateId("2a", NOON.plusSeconds(1))));
        assertFalse(readmitted.revokes(BACKDATED));
        assertTrue(readmitted.revokedAt(NOON.minusSeconds(3600)).revokes(BACKDATED));
    }

    @Test
    void storedRecordOpens() {
        String stored =
                "{\"user\":\"ann\",\"revoked\":\"2026-01-01T12:00:00Z\",\"issued\":[{\"serial\":\"1f\",\"groups\":[\"dev\"],\"recorded\":\"2026-01-01T12:00:00Z\",\"expires\":\"2026-01-01T13:00:00Z\"}]}";
        var record = UserCertificates.none("ann").revokedAt(NOON).with(recorded(NOON));

        assertEquals(Optional.of(record), UserCertificates.parse(stored));
        assertEquals(stored, record.text());
        assertEquals(Optional.empty(), UserCertificates.parse("{\"user\":\"ann\"}"));
    }
}

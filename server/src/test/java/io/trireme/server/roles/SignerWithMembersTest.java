package io.trireme.server.roles;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.controllers.certificates.CertificateSigner;
import io.trireme.controllers.certificates.CertificateTerms;
import io.trireme.store.Members;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;

final class SignerWithMembersTest {
    private record OwnCertificate(Set<String> apiServerHosts, Instant validUntil)
            implements CertificateSigner {
        @Override
        public String sign(byte[] request, CertificateTerms terms) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void membersThatJoinLaterAreApiServers() {
        var members = new ArrayList<Members.Member>();
        var signer =
                new SignerWithMembers(
                        new OwnCertificate(Set.of("192.0.2.1"), Instant.MAX), () -> members);
        assertEquals(Set.of("192.0.2.1"), signer.apiServerHosts());

        members.add(new Members.Member("b", "192.0.2.2:2380", Optional.empty(), false));
        members.add(new Members.Member("c", "[2001:db8::3]:2380", Optional.empty(), true));

        assertEquals(Set.of("192.0.2.1", "192.0.2.2", "2001:db8::3"), signer.apiServerHosts());
    }
}

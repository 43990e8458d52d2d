package io.trireme.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.trireme.serving.http.TestPki;

import org.junit.jupiter.api.Test;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;

import javax.security.auth.x500.X500Principal;

final class ClientCertificatesTest {
    private final TestPki pki = new TestPki("CN=ca");
    private final ClientCertificates certificates =
            new ClientCertificates(List.of(pki.certificate()));

    @Test
    void commonNameIsTheUserAndOrganizationsAreItsGroups() {
        var user =
                ClientCertificates.userOf(new X500Principal("CN=joe,O=dev,OU=x,O=ops"))
                        .orElseThrow();
        assertEquals("joe", user.name());
        assertEquals(new TreeSet<>(List.of("dev", "ops")), new TreeSet<>(user.groups()));
    }

    @Test
    void organizationsOfOneSetAreAllGroups() {
        var user = ClientCertificates.userOf(new X500Principal("CN=joe,O=a+O=b")).orElseThrow();
        assertEquals(new TreeSet<>(List.of("a", "b")), new TreeSet<>(user.groups()));
    }

    @Test
    void certificateWithoutACommonNameNamesNobody() {
        assertEquals(Optional.empty(), ClientCertificates.userOf(new X500Principal("O=dev")));
    }

    @Test
    void verifiedCertificateIsRejectedOnceItsCaIsDropped() {
        var cas = new AtomicReference<>(List.of(pki.certificate()));
        var changing = new ClientCertificates(cas::get);
        var joe = pki.client("CN=joe").certificate();
        assertEquals("joe", changing.find(joe, Instant.now()).orElseThrow().name());

        cas.set(List.of(new TestPki("CN=next").certificate()));

        assertEquals(Optional.empty(), changing.find(joe, Instant.now()));
    }

    @Test
    void verifiedCertificateStillExpires() {
        var joe = pki.client("CN=joe").certificate();
        var now = Instant.now();
        assertEquals("joe", certificates.find(joe, now).orElseThrow().name());
        assertEquals(Optional.empty(), certificates.find(joe, now.plus(Duration.ofDays(2))));
        assertEquals(Optional.empty(), certificates.find(joe, now.minus(Duration.ofDays(2))));
    }

    @Test
    void authorityOfTheSameNameIsAnotherAuthority() {
        var foreign = new TestPki("CN=ca").client("CN=joe").certificate();
        assertEquals(Optional.empty(), certificates.find(foreign, Instant.now()));
    }

    @Test
    void chainIsValidWhileItsIntermediatesAre() {
        var upper = pki.intermediate("CN=upper", Duration.ofDays(1));
        var lower = upper.intermediate("CN=lower", Duration.ofHours(1));
        var joe = lower.client("CN=joe").certificate();
        var unordered = List.of(upper.certificate(), pki.certificate(), lower.certificate());
        var now = Instant.now();

        assertEquals("joe", certificates.find(joe, unordered, now).orElseThrow().name());
        assertEquals(
                Optional.empty(), certificates.find(joe, unordered, now.plus(Duration.ofHours(2))));
        assertEquals(Optional.empty(), certificates.find(joe, List.of(lower.certificate()), now));
        assertEquals(Optional.empty(), certificates.find(joe, now));
    }

    @Test
    void certificateIsValidOnlyWhileItsCaIs() {
        var ca = pki.intermediate("CN=brief", Duration.ofHours(1));
        var joe = ca.client("CN=joe").certificate();
        var trusted = List.of(ca.certificate(), pki.certificate());
        var now = Instant.now();
        var later = now.plus(Duration.ofHours(2));
        var caching = new ClientCertificates(trusted);

        assertEquals("joe", caching.find(joe, now).orElseThrow().name());
        assertEquals(Optional.empty(), caching.find(joe, later));
        assertEquals(Optional.empty(), new ClientCertificates(trusted).find(joe, later));
    }

    @Test
    void presentedCaIsNotTrusted() {
        var foreign = new TestPki("CN=ca");
        var joe = foreign.client("CN=joe").certificate();
        assertEquals(
                Optional.empty(),
                certificates.find(joe, List.of(foreign.certificate()), Instant.now()));
    }

    @Test
    void intermediatesThatShareTheNameOfTheCaAreNotTrusted() {
        var foreign = new TestPki("CN=ca");
        var chain = new ArrayList<X509Certificate>();
        for (int i = 0; i < 5; i++) {
            foreign = foreign.intermediate("CN=ca", Duration.ofDays(1));
            chain.addFirst(foreign.certificate());
        }
        var joe = foreign.client("CN=joe").certificate();
        assertEquals(Optional.empty(), certificates.find(joe, chain, Instant.now()));
    }

    @Test
    void eachOfTwoCasWithOneNameIsTrusted() {
        var next = new TestPki("CN=ca");
        var both = new ClientCertificates(List.of(pki.certificate(), next.certificate()));
        for (var ca : List.of(pki, next)) {
            assertEquals(
                    "joe",
                    both.find(ca.client("CN=joe").certificate(), Instant.now())
                            .orElseThrow()
                            .name());
        }
    }

    @Test
    void subjectMayHaveOneUid() {
        String uid = ",1.3.6.1.4.1.57683.2=";
        assertEquals(
                "u-1",
                ClientCertificates.userOf(new X500Principal("CN=joe" + uid + "u-1"))
                        .orElseThrow()
                        .uid());
        assertEquals(
                Optional.empty(),
                ClientCertificates.userOf(new X500Principal("CN=joe" + uid + "a" + uid + "b")));
    }

    @Test
    void withoutAnAuthorityNobodyIsKnown() {
        var joe = pki.client("CN=joe").certificate();
        assertEquals(Optional.empty(), new ClientCertificates(List.of()).find(joe, Instant.now()));
    }
}

package io.trireme.config.pki;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.api.pem.CertificateRequest;
import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;
import io.trireme.controllers.certificates.CertificateTerms;

import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLSet;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** What is issued has the subject and extensions that were recorded from Kubernetes 1.36. */
final class RequestSignerTest {
    private static final Instant NOW = Instant.parse("2026-11-24T12:00:00Z");

    /** {@code O=system:nodes, CN=system:node:n1} with {@code DNS:n1}. */
    private static final String SERVING =
            """
            -----BEGIN CERTIFICATE REQUEST-----
            MIIBCzCBsgIBADAwMRUwEwYDVQQKDAxzeXN0ZW06bm9kZXMxFzAVBgNVBAMMDnN5
            c3RlbTpub2RlOm4xMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE0oaiP7HuDU/Y
            KH3KDWQZjXRMVv9BZ62O9ny3scpu+GBSx9kmSEGhLpuSXB6sfS6jOcCufvOOSUBC
            fEVGsk2gQ6AgMB4GCSqGSIb3DQEJDjERMA8wDQYDVR0RBAYwBIICbjEwCgYIKoZI
            zj0EAwIDSAAwRQIhAP1evVA2pNCWnVhUtEeXy/P52R9+fHPVoaKYef5Q4W27AiAt
            khbSYXjsaxkplyudZGgB7GDlPiC891WWZkj4FLpf9Q==
            -----END CERTIFICATE REQUEST-----
            """;

    /**
     * {@code CN=admin, O=dev, UID=root, CN=alice} with a URI, a DNS name, and a name of a kind that
     * Kubernetes does not know.
     */
    private static final String CRAFTED =
            """
            -----BEGIN CERTIFICATE REQUEST-----
            MIIBOjCB4AIBADBEMQ4wDAYDVQQDDAVhZG1pbjEMMAoGA1UECgwDZGV2MRQwEgYK
            CZImiZPyLGQBAQwEcm9vdDEOMAwGA1UEAwwFYWxpY2UwWTATBgcqhkjOPQIBBggq
            hkjOPQMBBwNCAATShqI/se4NT9gofcoNZBmNdExW/0FnrY72fLexym74YFLH2SZI
            QaEum5JcHqx9LqM5wK5+845JQEJ8RUayTaBDoDowOAYJKoZIhvcNAQkOMSswKTAn
            BgNVHREEIDAehgxzcGlmZmU6Ly94L3mCAm4xoAoGAyoDBKADDAF4MAoGCCqGSM49
            BAMCA0kAMEYCIQD6hGlCYmUk0dVALbv9ESXtzzwu4afwsyaTvbQM40wacAIhAJad
            xN0zzKK9lMZWrlanL/AAPeakm8f6rqhu/ZEhLSI1
            -----END CERTIFICATE REQUEST-----
            """;

    @TempDir private Path folder;
    private RequestSigner signer;

    @BeforeEach
    void makeAuthority() throws IOException {
        var _ = ClusterPki.openOrCreate(folder, NOW);
        signer = RequestSigner.find(folder, NOW).orElseThrow();
    }

    private X509Certificate sign(String request, String... usages) throws Exception {
        var terms =
                new CertificateTerms(NOW.minusSeconds(300), NOW.plusSeconds(3600), List.of(usages));
        var issued =
                Pem.certificates(signer.sign(request.getBytes(US_ASCII), terms).getBytes(US_ASCII))
                        .getFirst();
        issued.verify(PemFiles.readCertificate(folder.resolve("ca.crt")).getPublicKey());
        return issued;
    }

    @Test
    void kubeletsServingCertificateIsAsRecorded() throws Exception {
        var issued = sign(SERVING, "digital signature", "server auth");

        assertEquals("CN=system:node:n1, O=system:nodes", issued.getSubjectX500Principal() + "");
        assertEquals(NOW.minusSeconds(300), issued.getNotBefore().toInstant());
        assertEquals(NOW.plusSeconds(3600), issued.getNotAfter().toInstant());
        assertEquals(List.of("1.3.6.1.5.5.7.3.1"), issued.getExtendedKeyUsage());
        assertArrayEquals(new boolean[] {true}, firstOf(issued.getKeyUsage()));
        assertEquals(-1, issued.getBasicConstraints());
        assertEquals(Set.of("2.5.29.15", "2.5.29.19"), issued.getCriticalExtensionOIDs());
        assertEquals("[[2, n1]]", issued.getSubjectAlternativeNames() + "");
    }

    private static boolean[] firstOf(boolean[] bits) {
        return new boolean[] {bits[0] && !bits[2] && !bits[5]};
    }

    @Test
    void clientAuthAloneSaysNothingOfTheKey() throws Exception {
        var issued = sign(SERVING, "client auth");

        assertNull(issued.getKeyUsage());
        assertEquals(List.of("1.3.6.1.5.5.7.3.2"), issued.getExtendedKeyUsage());
    }

    @Test
    void onlyWhatWasLookedAtIsTakenOver() throws Exception {
        var issued = sign(CRAFTED, "client auth");

        assertEquals("CN=alice, O=dev", issued.getSubjectX500Principal() + "");
        assertEquals(2, issued.getSubjectAlternativeNames().size());
    }

    /** PEM readers disagree on whether the first block is one. Approval skips it. */
    @Test
    void signsTheBlockThatApprovalReads() throws Exception {
        String request = CRAFTED.replaceFirst("\n", "\nComment: no blank line follows\n") + SERVING;
        assertEquals(
                "system:node:n1",
                CertificateRequest.parse(request.getBytes(US_ASCII)).commonName());

        var issued = sign(request, "client auth");

        assertEquals("CN=system:node:n1, O=system:nodes", issued.getSubjectX500Principal() + "");
    }

    /** Sorting the set, as DER requires, would make the other common name the last. */
    @Test
    void signsTheCommonNameThatApprovalReadsFromAnUnsortedSet() throws Exception {
        var names = new ASN1EncodableVector();
        for (String name : List.of("system:kube-controller-manager", "system:node:n1")) {
            names.add(new AttributeTypeAndValue(BCStyle.CN, new DERUTF8String(name)));
        }
        var parts =
                ASN1Sequence.getInstance(CertificateRequest.parse(SERVING.getBytes(US_ASCII)).der())
                        .toArray();
        var info = ASN1Sequence.getInstance(parts[0]).toArray();
        info[1] = new DLSequence(new DLSet(names));
        parts[0] = new DLSequence(info);
        String request =
                "-----BEGIN CERTIFICATE REQUEST-----\n%s\n-----END CERTIFICATE REQUEST-----\n"
                        .formatted(
                                Base64.getEncoder()
                                        .encodeToString(new DLSequence(parts).getEncoded()));
        assertEquals(
                "system:node:n1",
                CertificateRequest.parse(request.getBytes(US_ASCII)).commonName());

        assertEquals(
                "CN=system:node:n1", sign(request, "client auth").getSubjectX500Principal() + "");
    }

    @Test
    void folderWithoutTheAuthoritysKeyHasNoSigner() throws IOException {
        Files.delete(folder.resolve("ca.key"));
        assertTrue(RequestSigner.find(folder, NOW).isEmpty());
    }

    @Test
    void keyOfAnotherAuthorityIsRefused() throws IOException {
        Files.copy(
                folder.resolve("raft-ca.key"),
                folder.resolve("ca.key"),
                StandardCopyOption.REPLACE_EXISTING);
        assertThrows(ConfigException.class, () -> RequestSigner.find(folder, NOW));
        assertEquals(
                NOW.plus(Duration.ofDays(3650)), signer.validUntil(), "the one that was opened");
    }

    @Test
    void servingCertificateAfterARotationIsValidForAClientWithEitherCa() throws Exception {
        var old =
                CertificateAuthority.open(folder.resolve("ca.crt"), folder.resolve("ca.key"), NOW);
        var next = old.successor("next", NOW);
        Files.writeString(folder.resolve("ca.crt"), Pem.text(next.certificate()));
        Files.writeString(folder.resolve("ca.key"), next.keyText());
        var terms = new CertificateTerms(NOW, NOW.plusSeconds(60), List.of("server auth"));

        String issued =
                RequestSigner.find(folder, NOW)
                        .orElseThrow()
                        .sign(SERVING.getBytes(US_ASCII), terms);

        var chain = Pem.certificates(issued.getBytes(US_ASCII));
        assertEquals(2, chain.size());
        chain.getFirst().verify(next.certificate().getPublicKey());
        chain.getFirst().verify(chain.getLast().getPublicKey());
        chain.getLast().verify(old.certificate().getPublicKey());
    }
}

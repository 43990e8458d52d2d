package io.trireme.api.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.common.pem.PemBlock;

import org.bouncycastle.asn1.ASN1Sequence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** The requests were made by {@code openssl req -new}, with keys that were thrown away. */
class CertificateRequestTest {
    static byte[] file(String name) throws IOException {
        try (var in = CertificateRequestTest.class.getResourceAsStream(name + ".csr")) {
            return in.readAllBytes();
        }
    }

    private static byte[] pem(byte[] der) {
        String text =
                "-----BEGIN CERTIFICATE REQUEST-----\n"
                        + Base64.getMimeEncoder().encodeToString(der)
                        + "\n-----END CERTIFICATE REQUEST-----\n";
        return text.getBytes(US_ASCII);
    }

    @ParameterizedTest
    @CsvSource({"ec,'dev,ops'", "rsa,dev", "pss,dev", "ed25519,''"})
    void requestIsReadAndItsSignatureHolds(String name, String organizations) throws IOException {
        var request = CertificateRequest.parse(file(name));
        request.requireSignature();
        assertEquals(organizations, String.join(",", request.organizations()));
    }

    @ParameterizedTest
    @CsvSource({"ec,''", "sha1,''", "kubelet,'DNS,IP'", "names,'EMAIL,DNS,URI,IP'"})
    void kindsOfAlternativeNamesAreRead(String name, String kinds) throws IOException {
        var request = CertificateRequest.parse(file(name));
        request.requireSignature();
        assertEquals(
                kinds,
                request.alternativeNames().stream()
                        .map(AlternativeName::name)
                        .collect(Collectors.joining(",")));
    }

    @Test
    void lastCommonNameCounts() throws IOException {
        assertEquals("system:node:n1", CertificateRequest.parse(file("kubelet")).commonName());
        assertEquals("second", CertificateRequest.parse(file("names")).commonName());
    }

    @Test
    void otherBlockIsNoRequest() {
        for (String text :
                List.of("", "abc", "-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----")) {
            var refusal =
                    assertThrows(
                            IllegalArgumentException.class,
                            () -> CertificateRequest.parse(text.getBytes(US_ASCII)));
            assertEquals("PEM block type must be CERTIFICATE REQUEST", refusal.getMessage());
        }
    }

    /**
     * Whatever byte changes, who does not hold the key is refused, and nothing else happens. Only
     * the name of the signature's algorithm is outside of what is signed.
     */
    @ParameterizedTest
    @ValueSource(strings = {"ec", "rsa", "pss", "ed25519", "names"})
    void changedByteIsRefused(String name) throws IOException {
        byte[] der = PemBlock.wellFormed(file(name)).getFirst().der();
        var parts = ASN1Sequence.getInstance(der);
        int algorithmEnd = der.length - StrictAsn1.encoded(parts.getObjectAt(2)).length;
        int algorithmAt = algorithmEnd - StrictAsn1.encoded(parts.getObjectAt(1)).length;
        for (int i = 0; i < der.length; i++) {
            refuse(name + " cut at " + i, Arrays.copyOf(der, i));
            byte[] changed = der.clone();
            changed[i] ^= 1;
            if (i < algorithmAt || i >= algorithmEnd) {
                refuse(name + " byte " + i, changed);
            } else {
                acceptOrRefuse(changed);
            }
        }
    }

    private static void acceptOrRefuse(byte[] der) {
        try {
            CertificateRequest.parse(pem(der)).requireSignature();
        } catch (IllegalArgumentException e) {
            assertFalse(e.getMessage().isEmpty());
        }
    }

    private static void refuse(String what, byte[] der) {
        assertThrows(
                IllegalArgumentException.class,
                () -> CertificateRequest.parse(pem(der)).requireSignature(),
                what);
    }

    @Test
    void chainHoldsCertificatesOnly() throws IOException {
        assertEquals(
                "only CERTIFICATE PEM blocks are allowed, found \"CERTIFICATE REQUEST\"",
                IssuedCertificates.fault(file("ec")).orElseThrow());
        assertEquals(
                "no PEM block headers are permitted",
                IssuedCertificates.fault(
                                """
                                -----BEGIN CERTIFICATE-----
                                A: b

                                AAAA
                                -----END CERTIFICATE-----
                                """
                                        .getBytes(US_ASCII))
                        .orElseThrow());
        assertEquals(
                "x509: malformed certificate",
                IssuedCertificates.fault(
                                "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                                        .getBytes(US_ASCII))
                        .orElseThrow());
    }
}

package io.trireme.api.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.common.pem.Der;
import io.trireme.common.pem.Pem;
import io.trireme.common.pem.PemBlock;

import org.junit.jupiter.api.Test;

import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** DER on which parsers throw unchecked errors: deep nesting, and an empty Ed25519 public key. */
final class MalformedDerTest {
    private static final byte[] KEY = HexFormat.of().parseHex("300a300506032b6570030100");
    private static final byte[] ALGORITHM = Arrays.copyOfRange(KEY, 2, 9);

    /** Of openssl req -x509 -newkey ed25519 -subj /CN=a. */
    static final String A =
            """
            -----BEGIN CERTIFICATE-----
            MIIBLjCB4aADAgECAhRAIArfRc081fwK8p2Key7xRAe6LzAFBgMrZXAwDDEKMAgG
            A1UEAwwBYTAgFw0yNjExMjcwMTM2MjVaGA8yMTI2MTEwMzAxMzYyNVowDDEKMAgG
            A1UEAwwBYTAqMAUGAytlcAMhAJHnj/D06Yp6E0NI1JEnb2YIV3h3gvIwLv34NGWK
            VJGTo1MwUTAdBgNVHQ4EFgQUWKyEsCMd6VGMCaQebKv8yfngZZUwHwYDVR0jBBgw
            FoAUWKyEsCMd6VGMCaQebKv8yfngZZUwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
            QQBSf5XDlUJQSfgi/l8PA1m1fnVXTViypsld6UM9Z+3Z6HzO7m1llkW6aW7FRgFb
            vinQV4SRrdumYnte6VKaJhwN
            -----END CERTIFICATE-----
            """;

    @Test
    void deeplyNestedElementsAreRejected() {
        byte[] der = HexFormat.of().parseHex("3080".repeat(50_000));
        byte[] certificate = Pem.text("CERTIFICATE", der).getBytes(US_ASCII);
        byte[] request = Pem.text("CERTIFICATE REQUEST", der).getBytes(US_ASCII);

        assertThrows(IllegalArgumentException.class, () -> CertificateRequest.parse(request));
        assertEquals(List.of(), PeerCertificates.bundle(certificate));
        assertEquals(
                Optional.of("x509: malformed certificate"), IssuedCertificates.fault(certificate));
    }

    @Test
    void certificateIsRejectedAndItsBundleStaysUsable() {
        byte[] der = withEmptyKey(A.getBytes(US_ASCII));
        String block = Pem.text("CERTIFICATE", der);

        assertThrows(CertificateException.class, () -> PeerCertificates.parse(der));
        assertThrows(
                IllegalArgumentException.class, () -> Pem.certificates(block.getBytes(US_ASCII)));
        assertEquals(1, PeerCertificates.bundle((block + A).getBytes(US_ASCII)).size());
    }

    @Test
    void publicKeyIsRejected() {
        byte[] pem = Pem.text("PUBLIC KEY", KEY).getBytes(US_ASCII);

        assertThrows(IllegalArgumentException.class, () -> Pem.publicKeys(pem));
    }

    @Test
    void requestIsRejected() throws Exception {
        byte[] der = withEmptyKey(CertificateRequestTest.file("ed25519"));
        byte[] pem = Pem.text("CERTIFICATE REQUEST", der).getBytes(US_ASCII);

        assertThrows(
                IllegalArgumentException.class,
                () -> CertificateRequest.parse(pem).requireSignature());
    }

    /** Replaces the key of a certificate or a request. */
    private static byte[] withEmptyKey(byte[] pem) {
        var parts = new Der(PemBlock.wellFormed(pem).getFirst().der()).next().inside();
        var fields = new ArrayList<byte[]>();
        for (var reader = parts.next().inside(); reader.hasNext(); ) {
            byte[] field = reader.next().encoded();
            boolean isKey =
                    field.length > 9 && Arrays.equals(ALGORITHM, Arrays.copyOfRange(field, 2, 9));
            fields.add(isKey ? KEY : field);
        }
        return Der.sequence(
                Der.sequence(fields.toArray(byte[][]::new)),
                parts.next().encoded(),
                parts.next().encoded());
    }
}

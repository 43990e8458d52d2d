package io.trireme.api.pem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import static java.nio.charset.StandardCharsets.US_ASCII;

import org.junit.jupiter.api.Test;

import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;

/** An Ed25519 public key without any bytes, on which the JDK's parser throws an unchecked error. */
final class EmptyKeyTest {
    private static final byte[] KEY = HexFormat.of().parseHex("300a300506032b6570030100");
    private static final byte[] ALGORITHM = Arrays.copyOfRange(KEY, 2, 9);

    @Test
    void certificateIsRejectedAndItsBundleStaysUsable() {
        byte[] der = withEmptyKey(PemTest.A.getBytes(US_ASCII));
        String block = PemTest.block("CERTIFICATE", der);

        assertThrows(CertificateException.class, () -> PeerCertificates.parse(der));
        assertThrows(
                IllegalArgumentException.class, () -> Pem.certificates(block.getBytes(US_ASCII)));
        assertEquals(1, PeerCertificates.bundle((block + PemTest.A).getBytes(US_ASCII)).size());
    }

    @Test
    void publicKeyIsRejected() {
        byte[] pem = PemTest.block("PUBLIC KEY", KEY).getBytes(US_ASCII);

        assertThrows(IllegalArgumentException.class, () -> Pem.publicKeys(pem));
    }

    @Test
    void requestIsRejected() throws Exception {
        byte[] der = withEmptyKey(CertificateRequestTest.file("ed25519"));
        byte[] pem = PemTest.block("CERTIFICATE REQUEST", der).getBytes(US_ASCII);

        assertThrows(
                IllegalArgumentException.class,
                () -> CertificateRequest.parse(pem).requireSignature());
    }

    /** Replaces the key of a certificate or a request. */
    private static byte[] withEmptyKey(byte[] pem) {
        var parts = new DerReader(PemBlock.all(pem).getFirst().der()).next().inside();
        var fields = new ArrayList<byte[]>();
        for (var reader = parts.next().inside(); reader.hasNext(); ) {
            byte[] field = reader.next().encoded();
            boolean isKey =
                    field.length > 9 && Arrays.equals(ALGORITHM, Arrays.copyOfRange(field, 2, 9));
            fields.add(isKey ? KEY : field);
        }
        return DerWriter.tagged(
                DerReader.SEQUENCE,
                DerWriter.tagged(DerReader.SEQUENCE, fields.toArray(byte[][]::new)),
                parts.next().encoded(),
                parts.next().encoded());
    }
}

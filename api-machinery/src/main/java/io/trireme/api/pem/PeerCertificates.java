package io.trireme.api.pem;

import io.trireme.common.pem.Der;
import io.trireme.common.pem.Pem;
import io.trireme.common.pem.PemBlock;

import java.io.ByteArrayInputStream;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A parser for other servers' certificates and their CAs. Like Go and unlike the JDK, it accepts an
 * empty issuer or subject. The results are for verification only: never send or store them, because
 * their encoding may differ from the input.
 */
public final class PeerCertificates {
    private static final byte[] EMPTY_NAME = {Der.SEQUENCE, 0};

    /** DER of {@code OU=(empty)}, which names no host, user or group. */
    private static final byte[] PLACEHOLDER =
            HexFormat.of().parseHex("30123110300e060355040b0c0728656d70747929");

    private PeerCertificates() {}

    /** Parses one certificate. */
    public static X509Certificate parse(byte[] der) throws CertificateException {
        try {
            return parseStrictly(der);
        } catch (CertificateException refusal) {
            try {
                return withPlaceholders(der);
            } catch (IllegalArgumentException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    /** The readable certificates of a CA bundle, which may be none. */
    public static List<X509Certificate> bundle(byte[] pem) {
        var certificates = new ArrayList<X509Certificate>();
        for (var block : PemBlock.wellFormed(pem)) {
            if (block.type().equals("CERTIFICATE")) {
                try {
                    certificates.add(parse(block.der()));
                } catch (CertificateException _) {
                    // As in Go's CertPool, one bad entry does not invalidate the others.
                }
            }
        }
        return List.copyOf(certificates);
    }

    /**
     * The readable certificates of a CA bundle.
     *
     * @throws IllegalArgumentException there is none
     */
    public static List<X509Certificate> requireBundle(byte[] pem) {
        var certificates = bundle(pem);
        // The parser for files also reads UTF-16, and says what is wrong.
        return certificates.isEmpty() ? Pem.certificates(pem) : certificates;
    }

    /** The DER of a CA's name constraints (RFC 5280 §4.2.1.10). */
    public static Optional<byte[]> findNameConstraints(X509Certificate ca) {
        return Optional.ofNullable(ca.getExtensionValue("2.5.29.30"))
                .map(value -> new Der(value).next(Der.OCTET_STRING).bytes());
    }

    /** The JDK's own factory, even if another provider is preferred. */
    public static CertificateFactory jdkFactory() throws CertificateException {
        return CertificateFactory.getInstance("X.509", Security.getProvider("SUN"));
    }

    private static X509Certificate parseStrictly(byte[] der) throws CertificateException {
        try {
            return (X509Certificate)
                    jdkFactory().generateCertificate(new ByteArrayInputStream(der));
        } catch (IndexOutOfBoundsException e) {
            // The JDK does not check for an empty Ed25519 key.
            throw new CertificateException("the public key is empty", e);
        }
    }

    private static X509Certificate withPlaceholders(byte[] der) throws CertificateException {
        var parts = new Der(der).next(Der.SEQUENCE).inside();
        var signed = parts.next(Der.SEQUENCE);
        var fields = new ArrayList<byte[]>();
        for (var reader = signed.inside(); reader.hasNext(); ) {
            // No field of a TBSCertificate other than the two names can parse as a name.
            byte[] field = reader.next().encoded();
            fields.add(Arrays.equals(field, EMPTY_NAME) ? PLACEHOLDER : field);
        }
        byte[] named =
                Der.sequence(
                        Der.sequence(fields.toArray(byte[][]::new)),
                        parts.next().encoded(),
                        parts.next().encoded());
        return new EmptyNameCertificate(parseStrictly(named), signed.encoded());
    }
}

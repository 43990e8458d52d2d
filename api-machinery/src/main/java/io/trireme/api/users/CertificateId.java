package io.trireme.api.users;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/**
 * The facts about a client certificate that decide whether it is revoked.
 *
 * @param serial in hexadecimal
 */
public record CertificateId(String serial, Instant notBefore) {
    /**
     * The key of a SubjectAccessReview's {@code extra} by which a kubelet names its caller's
     * certificate.
     */
    public static final String EXTRA = "trireme.io/certificate";

    public static CertificateId of(X509Certificate certificate) {
        return new CertificateId(
                certificate.getSerialNumber().toString(16), certificate.getNotBefore().toInstant());
    }

    /** Empty unless the text is one of {@link #text}. */
    public static Optional<CertificateId> parse(String text) {
        return text.matches("-?[0-9a-f]+@-?[0-9]{1,12}")
                ? Optional.of(
                        new CertificateId(
                                text.substring(0, text.indexOf('@')),
                                Instant.ofEpochSecond(
                                        Long.parseLong(text.substring(text.indexOf('@') + 1)))))
                : Optional.empty();
    }

    public String text() {
        return serial + "@" + notBefore.getEpochSecond();
    }
}

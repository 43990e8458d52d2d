package io.trireme.api.nodeclaim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trireme.common.pem.Pem;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A CSR's proof that it comes from the holder of an earlier certificate, which may have expired:
 * that certificate, and its key's signature of {@code spec.request}. Others can read a proof, but
 * cannot use it for a key of their own.
 */
public final class KeyProof {
    private static final String CERTIFICATE = "trireme.io/previous-certificate";
    private static final String SIGNATURE = "trireme.io/previous-key-signature";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private KeyProof() {}

    /** Returns the annotations of the CSR. */
    public static Map<String, String> create(String request, byte[] certificatePem, PrivateKey key)
            throws GeneralSecurityException {
        var signer = signature(key.getAlgorithm());
        signer.initSign(key);
        signer.update(message(request));
        return Map.of(
                CERTIFICATE,
                new String(certificatePem, US_ASCII),
                SIGNATURE,
                Base64.getEncoder().encodeToString(signer.sign()));
    }

    /** The client certificate from one of the CAs that is proven; its dates are not checked. */
    public static Optional<X509Certificate> verify(
            String request, Map<String, String> annotations, String casPem) {
        if (!annotations.containsKey(CERTIFICATE) || !annotations.containsKey(SIGNATURE)) {
            return Optional.empty();
        }
        try {
            var certificate =
                    Pem.certificates(annotations.get(CERTIFICATE).getBytes(US_ASCII)).getFirst();
            List<String> usages = certificate.getExtendedKeyUsage();
            if (usages == null
                    || !usages.contains(CLIENT_AUTH)
                    || Pem.certificates(casPem.getBytes(US_ASCII)).stream()
                            .noneMatch(ca -> isSignedBy(certificate, ca))) {
                return Optional.empty();
            }
            var verifier = signature(certificate.getPublicKey().getAlgorithm());
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(message(request));
            return verifier.verify(Base64.getDecoder().decode(annotations.get(SIGNATURE)))
                    ? Optional.of(certificate)
                    : Optional.empty();
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static Signature signature(String keyAlgorithm) throws GeneralSecurityException {
        return Signature.getInstance(
                keyAlgorithm.equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
    }

    /** The prefix keeps any other signature of the key from being a proof. */
    private static byte[] message(String request) {
        return (SIGNATURE + "\n" + request).getBytes(US_ASCII);
    }
}

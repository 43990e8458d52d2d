package io.trireme.api.pem;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.api.text.Sha256;
import io.trireme.common.pem.Pem;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The public keys that nodes follow. Servers publish it as JSON at {@link #PATH}, without
 * authentication, so that a node whose certificate is no longer accepted can read it too.
 *
 * @param cas the PEM of the CAs to trust
 * @param signer the PEM of the CA that signs new certificates; empty if the server lacks its key
 * @param tokenKeyId the header {@code kid} of new service account tokens
 * @param rotated whether the cluster has ever begun a CA rotation, so that nodes should set {@link
 *     #ANNOTATION}
 */
public record ClusterTrust(String cas, String signer, String tokenKeyId, boolean rotated) {
    public static final String PATH = "/trireme/v1/trust";

    /** On a Node: the {@link #digest} that its agent has applied, or {@link #RENEWING}. */
    public static final String ANNOTATION = "trireme.io/trust";

    public static final String RENEWING = "renewing";

    /** It is equal on servers that trust the same CAs and sign with the same keys. */
    public String digest() {
        String keys =
                Pem.certificates(cas.getBytes(UTF_8)).stream()
                        .map(ca -> Sha256.hex(ca.getPublicKey().getEncoded()))
                        .sorted()
                        .collect(Collectors.joining());
        return Sha256.hex(keys + signer + tokenKeyId).substring(0, 16);
    }

    /** Whether one of the CAs has signed a certificate. */
    public static boolean isSignedBy(X509Certificate certificate, List<X509Certificate> cas) {
        return cas.stream().anyMatch(ca -> verifies(ca.getPublicKey(), certificate));
    }

    private static boolean verifies(PublicKey key, X509Certificate certificate) {
        try {
            certificate.verify(key);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}

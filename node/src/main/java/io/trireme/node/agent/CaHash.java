package io.trireme.node.agent;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Locale;

/** A CA's pin in kubeadm's format: the SHA-256 of its SubjectPublicKeyInfo (RFC 7469). */
public record CaHash(String hex) {
    private static final String PREFIX = "sha256:";

    /**
     * @throws AgentConfigException if the text is not {@code sha256:HEX}
     */
    public static CaHash parse(String text) {
        String pin = text.strip().toLowerCase(Locale.ROOT);
        if (!pin.matches(PREFIX + "[0-9a-f]{64}")) {
            throw new AgentConfigException(
                    "the CA hash is malformed: expected sha256: and 64 hexadecimal digits");
        }
        return new CaHash(pin.substring(PREFIX.length()));
    }

    public static CaHash of(X509Certificate ca) {
        return new CaHash(sha256(ca.getPublicKey()));
    }

    static String sha256(PublicKey key) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return PREFIX + hex;
    }
}

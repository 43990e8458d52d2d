package io.trireme.node.agent;

import io.trireme.api.text.Sha256;

import java.security.PublicKey;
import java.security.cert.X509Certificate;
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
        return Sha256.hex(key.getEncoded());
    }

    @Override
    public String toString() {
        return PREFIX + hex;
    }
}

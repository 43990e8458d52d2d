package io.trireme.node.announce;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.HexFormat;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The key that authenticates the advertisements of one election. */
public record ElectionKey(String hex) {
    public ElectionKey {
        if (!hex.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("an election key must be 64 hexadecimal digits");
        }
    }

    /** A key that reveals neither the secret nor the key for another purpose. */
    public static ElectionKey derive(byte[] secret, String purpose) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            return new ElectionKey(HexFormat.of().formatHex(mac.doFinal(purpose.getBytes(UTF_8))));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }

    byte[] bytes() {
        return HexFormat.of().parseHex(hex);
    }

    @Override
    public String toString() {
        return "ElectionKey[hidden]";
    }
}

package io.trireme.operations.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.common.pem.Pem;
import io.trireme.config.admin.RejectedException;
import io.trireme.config.pki.SharedSecrets;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Proofs that their maker holds the cluster's shared secrets: HMACs keyed by the Raft CA's key. */
public final class JoinProof {
    private static final int PROOF_BYTES = 16;

    private final SecretKeySpec key;

    private JoinProof(SecretKeySpec key) {
        this.key = key;
    }

    /**
     * @throws RejectedException if the directory lacks one of the shared secrets
     */
    public static JoinProof of(Path pkiDir) throws IOException {
        var secrets = SharedSecrets.readPresent(pkiDir);
        if (!secrets.missing().isEmpty()) {
            throw new RejectedException(
                    "a server can join only through a server that holds the CAs' keys, but %s lacks %s; copy them there from the directory that `trireme pki` wrote, or add the server with `trireme store member add`"
                            .formatted(pkiDir, String.join(", ", secrets.missing())));
        }
        byte[] key =
                Pem.privateKey(secrets.files().get("raft-ca.key").getBytes(UTF_8)).getEncoded();
        return new JoinProof(new SecretKeySpec(key, "HmacSHA256"));
    }

    /**
     * The last part of a server token. It covers the expiration and the Secret's UID, so editing or
     * recreating the Secret can neither extend nor revive the token.
     */
    String ofServerToken(String secretUid, String expiration) {
        return sign("server token\n" + secretUid + "\n" + expiration);
    }

    /** The permission to add, promote or remove one member. */
    public String ofMember(String name, String address) {
        return sign("member\n" + name + "\n" + address);
    }

    static boolean matches(String expected, String presented) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), presented.getBytes(UTF_8));
    }

    private String sign(String message) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            return HexFormat.of().formatHex(mac.doFinal(message.getBytes(UTF_8)), 0, PROOF_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }
}

package io.trireme.protection.encryption;

import org.bouncycastle.crypto.engines.XSalsa20Engine;
import org.bouncycastle.crypto.macs.Poly1305;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;

/** NaCl's secretbox: a Poly1305 tag, followed by the XSalsa20 ciphertext. */
final class Secretbox {
    private static final int TAG_BYTES = 16;
    private static final int MAC_KEY_BYTES = 32;

    private final XSalsa20Engine stream = new XSalsa20Engine();
    private final Poly1305 mac = new Poly1305();

    /** The start of the key stream is the key of the tag. */
    private Secretbox(byte[] key, byte[] nonce) {
        stream.init(true, new ParametersWithIV(new KeyParameter(key), nonce));
        byte[] macKey = new byte[MAC_KEY_BYTES];
        stream.processBytes(macKey, 0, MAC_KEY_BYTES, macKey, 0);
        mac.init(new KeyParameter(macKey));
    }

    static byte[] seal(byte[] key, byte[] nonce, byte[] plain) {
        var box = new Secretbox(key, nonce);
        byte[] sealed = new byte[TAG_BYTES + plain.length];
        box.stream.processBytes(plain, 0, plain.length, sealed, TAG_BYTES);
        box.mac.update(sealed, TAG_BYTES, plain.length);
        box.mac.doFinal(sealed, 0);
        return sealed;
    }

    /** Opens the box that begins at an offset; empty if its tag is wrong. */
    static Optional<byte[]> open(byte[] key, byte[] nonce, byte[] stored, int offset) {
        var box = new Secretbox(key, nonce);
        int start = offset + TAG_BYTES;
        byte[] plain = new byte[stored.length - start];
        byte[] tag = new byte[TAG_BYTES];
        box.mac.update(stored, start, plain.length);
        box.mac.doFinal(tag, 0);
        if (!MessageDigest.isEqual(tag, Arrays.copyOfRange(stored, offset, start))) {
            return Optional.empty();
        }
        box.stream.processBytes(stored, start, plain.length, plain, 0);
        return Optional.of(plain);
    }
}

package io.trireme.node.kubelet.server;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;

/**
 * A certificate chain and its private key. Equal when the bytes are; they must not be changed.
 *
 * @param certificatePem the leaf first
 * @param keyPem PKCS #8, or PKCS #1 for RSA
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the contents
public record KeyMaterial(byte[] certificatePem, byte[] keyPem) {
    public KeyMaterial {
        requireNonNull(certificatePem, "certificatePem");
        requireNonNull(keyPem, "keyPem");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof KeyMaterial that
                && Arrays.equals(certificatePem, that.certificatePem)
                && Arrays.equals(keyPem, that.keyPem);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(certificatePem);
    }
}

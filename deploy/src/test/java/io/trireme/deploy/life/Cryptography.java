package io.trireme.deploy.life;

import com.google.common.cache.CacheBuilder;

import io.trireme.common.pem.Pem;
import io.trireme.deploy.life.runtime.Replaces;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Shortcuts that change no result: key pairs come from a pool, and pure functions are cached. */
public final class Cryptography {
    private static final String AUTHORITY = "io.trireme.config.pki.CertificateAuthority";
    private static final String PEM = "io.trireme.api.pem.Pem";
    private static final Pool EC = new Pool("EC", 256);
    private static final Pool RSA = new Pool("RSA", 1024);
    private static final Map<ByteBuffer, List<X509Certificate>> CERTIFICATES = cache();
    private static final Map<ByteBuffer, PrivateKey> KEYS = cache();
    private static final Map<List<Object>, Boolean> SIGNED = cache();
    private static final Map<ByteBuffer, PublicKey> PUBLIC_KEYS = new HashMap<>();

    private Cryptography() {}

    /** No life gets a pair twice. */
    private static final class Pool {
        private final String algorithm;
        private final int bits;
        private final List<KeyPair> pairs = new ArrayList<>();
        private int used;

        Pool(String algorithm, int bits) {
            this.algorithm = algorithm;
            this.bits = bits;
        }

        KeyPair next() throws GeneralSecurityException {
            if (used == pairs.size()) {
                var generator = KeyPairGenerator.getInstance(algorithm);
                generator.initialize(bits);
                KeyPair pair = generator.generateKeyPair();
                pairs.add(pair);
                PUBLIC_KEYS.put(ByteBuffer.wrap(pair.getPrivate().getEncoded()), pair.getPublic());
            }
            return pairs.get(used++);
        }
    }

    private static <K, V> Map<K, V> cache() {
        return CacheBuilder.newBuilder().maximumSize(2000).<K, V>build().asMap();
    }

    static void beginLife() {
        EC.used = 0;
        RSA.used = 0;
    }

    static void reserveKeysInUse() {
        EC.pairs.clear();
        RSA.pairs.clear();
        beginLife();
    }

    @Replaces(AUTHORITY)
    public static KeyPair newKeyPair() throws GeneralSecurityException {
        return EC.next();
    }

    @Replaces(AUTHORITY)
    public static KeyPair newRsaKeyPair() throws GeneralSecurityException {
        return RSA.next();
    }

    @Replaces("io.trireme.config.pki.PemFiles")
    public static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        return certificate
                .getPublicKey()
                .equals(PUBLIC_KEYS.get(ByteBuffer.wrap(key.getEncoded())));
    }

    @Replaces(PEM)
    public static List<X509Certificate> certificates(byte[] pem) {
        return CERTIFICATES.computeIfAbsent(ByteBuffer.wrap(pem), _ -> Pem.certificates(pem));
    }

    @Replaces(PEM)
    public static PrivateKey privateKey(byte[] pem) {
        return KEYS.computeIfAbsent(ByteBuffer.wrap(pem), _ -> Pem.privateKey(pem));
    }

    @Replaces("java.security.cert.X509Certificate")
    public static void verify(X509Certificate certificate, PublicKey key)
            throws SignatureException {
        if (!SIGNED.computeIfAbsent(List.of(certificate, key), _ -> isSigned(certificate, key))) {
            throw new SignatureException("another key has signed it");
        }
    }

    private static boolean isSigned(X509Certificate certificate, PublicKey key) {
        try {
            certificate.verify(key);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}

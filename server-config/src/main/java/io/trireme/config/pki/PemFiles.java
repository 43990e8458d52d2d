package io.trireme.config.pki;

import io.trireme.common.pem.Pem;
import io.trireme.config.ConfigException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;

/** Certificates and keys as PEM files. */
final class PemFiles {
    private PemFiles() {}

    /**
     * @throws ConfigException if the file is no certificate in PEM
     */
    static X509Certificate readCertificate(Path file) throws IOException {
        return readCertificates(file).getFirst();
    }

    static List<X509Certificate> readCertificates(Path file) throws IOException {
        return read(file, Pem::certificates);
    }

    /**
     * @throws ConfigException if the file is no private key in PEM
     */
    static PrivateKey readPrivateKey(Path file) throws IOException {
        return read(file, Pem::privateKey);
    }

    private static <T> T read(Path file, Function<byte[], T> reader) throws IOException {
        try {
            return reader.apply(Files.readAllBytes(file));
        } catch (IllegalArgumentException e) {
            throw new ConfigException(file + " holds " + e.getMessage(), e);
        }
    }

    static String signatureAlgorithm(PrivateKey key) {
        return "SHA256with" + (key.getAlgorithm().equals("EC") ? "ECDSA" : key.getAlgorithm());
    }

    /** Whether what the key signs is what the certificate's key accepts. */
    static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        String algorithm = signatureAlgorithm(key);
        byte[] text = certificate.getSerialNumber().toByteArray();
        try {
            var signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update(text);
            var verifier = Signature.getInstance(algorithm);
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(text);
            return verifier.verify(signer.sign());
        } catch (GeneralSecurityException _) {
            // Of two kinds that do not even fit one algorithm.
            return false;
        }
    }

    /** Writes a file whole or not at all; a secret one is readable by its owner only. */
    static void write(Path file, String pem, boolean secret) throws IOException {
        DurableFile.write(file, pem.getBytes(StandardCharsets.UTF_8), secret);
    }
}

package io.trireme.client.tls;

import io.trireme.api.io.SslContexts;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.net.ssl.SSLContext;

/** Client-side TLS contexts that trust one cluster's CA and nothing else. */
public final class TlsContexts {

    private TlsContexts() {}

    /**
     * Creates a context without a client certificate.
     *
     * @param ca PEM text of one or more certificates
     */
    public static SSLContext trusting(byte[] ca) {
        return SslContexts.of(SslContexts.trusting(Pem.certificates(ca)));
    }

    /**
     * For a client with a certificate.
     *
     * @param ca PEM text of one or more certificates
     * @param certificate PEM text of the client's certificate, then those that lead to its CA
     * @param key PEM text of its private key
     */
    public static SSLContext mutual(byte[] ca, byte[] certificate, byte[] key) {
        var keys = SslContexts.presenting(Pem.certificates(certificate), Pem.privateKey(key));
        return SslContexts.of(SslContexts.trusting(Pem.certificates(ca)), keys);
    }

    /** {@link #mutual(byte[], byte[], byte[])} from files. */
    public static SSLContext mutual(Path ca, Path certificate, Path key) {
        return mutual(read(ca), read(certificate), read(key));
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

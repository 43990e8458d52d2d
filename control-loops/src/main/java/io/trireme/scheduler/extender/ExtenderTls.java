package io.trireme.scheduler.extender;

import io.trireme.api.io.SslContexts;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/**
 * The TLS settings of an extender; certificates and the key are PEM.
 *
 * @param insecure whether the server's certificate is accepted unchecked
 * @param serverName the name that the certificate must have; empty for the host of the URL
 * @param ca empty for the CAs of the JVM
 */
public record ExtenderTls(
        boolean insecure,
        String serverName,
        Optional<byte[]> ca,
        Optional<byte[]> certificate,
        Optional<byte[]> key) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /**
     * @throws IllegalArgumentException if the settings contradict each other or PEM is malformed
     */
    public SSLContext context() throws GeneralSecurityException, IOException {
        if (insecure && ca.isPresent()) {
            throw new IllegalArgumentException("insecure and a CA cannot both be set");
        }
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("a client certificate and key must be set together");
        }
        KeyManager[] keys =
                certificate.isEmpty()
                        ? new KeyManager[0]
                        : SslContexts.presenting(
                                Pem.certificates(certificate.get()),
                                Pem.privateKey(key.orElseThrow()));
        return SslContexts.of(trust(), keys);
    }

    private X509TrustManager trust() {
        if (insecure) {
            return SslContexts.checking((_, _) -> {});
        }
        X509TrustManager cas =
                ca.map(Pem::certificates)
                        .map(SslContexts::trusting)
                        .orElseGet(SslContexts::trustingJvmCas);
        if (serverName.isEmpty()) {
            return cas;
        }
        // The JDK's HTTP client can only check a certificate against the host of the URL.
        return SslContexts.checking((chain, type) -> {
            cas.checkServerTrusted(chain, type);
            Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
            if (names == null || names.stream().noneMatch(this::isServerName)) {
                throw new CertificateException("the certificate is not valid for " + serverName);
            }
        });
    }

    private boolean isServerName(List<?> alternativeName) {
        String name = String.valueOf(alternativeName.get(1));
        return switch ((Integer) alternativeName.getFirst()) {
            case DNS_NAME ->
                    name.equalsIgnoreCase(serverName)
                            || name.equalsIgnoreCase(serverName.replaceFirst("^[^.]+\\.", "*."));
            case IP_ADDRESS -> name.equals(serverName);
            default -> false;
        };
    }
}

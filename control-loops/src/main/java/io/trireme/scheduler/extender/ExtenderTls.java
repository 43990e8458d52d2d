package io.trireme.scheduler.extender;

import io.trireme.api.pem.Pem;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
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
    private static final char[] NO_PASSWORD = {};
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
        KeyStore identity = emptyStore();
        if (certificate.isPresent()) {
            var chain = Pem.certificates(certificate.get()).toArray(X509Certificate[]::new);
            identity.setKeyEntry("client", Pem.privateKey(key.orElseThrow()), NO_PASSWORD, chain);
        }
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(identity, NO_PASSWORD);
        X509TrustManager trust = trustManager();
        var context = SSLContext.getInstance("TLS");
        context.init(
                keys.getKeyManagers(),
                new TrustManager[] {
                    insecure || !serverName.isEmpty() ? new HostIndependentTrust(trust) : trust
                },
                null);
        return context;
    }

    private X509TrustManager trustManager() throws GeneralSecurityException, IOException {
        KeyStore roots = null;
        if (ca.isPresent()) {
            roots = emptyStore();
            for (X509Certificate root : Pem.certificates(ca.get())) {
                roots.setCertificateEntry("ca-" + roots.size(), root);
            }
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(roots);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }

    /** The JDK's HTTP client can only check a certificate against the host of the URL. */
    private final class HostIndependentTrust extends X509ExtendedTrustManager {
        private final X509TrustManager chains;

        HostIndependentTrust(X509TrustManager chains) {
            this.chains = chains;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (insecure) {
                return;
            }
            chains.checkServerTrusted(chain, type);
            Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
            if (names == null || names.stream().noneMatch(this::isServerName)) {
                throw new CertificateException("the certificate is not valid for " + serverName);
            }
        }

        private boolean isServerName(List<?> alternativeName) {
            String name = String.valueOf(alternativeName.get(1));
            return switch ((Integer) alternativeName.getFirst()) {
                case DNS_NAME ->
                        name.equalsIgnoreCase(serverName)
                                || name.equalsIgnoreCase(
                                        serverName.replaceFirst("^[^.]+\\.", "*."));
                case IP_ADDRESS -> name.equals(serverName);
                default -> false;
            };
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("this context is for clients only");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}

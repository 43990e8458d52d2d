package io.trireme.node.agent;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * TLS for connections to API servers.
 *
 * <p>The cluster CA must have certified the server as {@value #API_SERVER_NAME}, whichever address
 * was dialled. Every API server's certificate has that name, but not always the address in the
 * Service's endpoints. No node is issued that name automatically, but a node may have an address
 * that a server had before.
 */
final class ApiTls {
    private static final String API_SERVER_NAME = "kubernetes.default.svc";
    private static final char[] NO_PASSWORD = {};

    /** A choice of the CAs to verify a server's chain against. */
    @FunctionalInterface
    interface TrustedCas {
        List<X509Certificate> select(List<X509Certificate> chain) throws CertificateException;
    }

    private ApiTls() {}

    static SSLContext context(TrustedCas cas, Optional<Credential> credential) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(
                    credential.isPresent() ? keyManagers(credential.get()) : new KeyManager[0],
                    new TrustManager[] {new ApiServerTrust(cas)},
                    null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    private static KeyManager[] keyManagers(Credential credential)
            throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        store.setKeyEntry(
                "node",
                credential.key(),
                NO_PASSWORD,
                credential.chain().toArray(X509Certificate[]::new));
        var factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** The subject alternative names; addresses are as {@link InetAddress} prints them. */
    static List<String> names(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException _) {
            return List.of(); // Unreadable names match nothing.
        }
    }

    private static final class ApiServerTrust extends X509ExtendedTrustManager {
        private final TrustedCas cas;

        ApiServerTrust(TrustedCas cas) {
            this.cas = cas;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            pkix(cas.select(List.of(chain))).checkServerTrusted(chain, type);
            if (!names(chain[0]).contains(API_SERVER_NAME)) {
                throw new CertificateException(
                        "not an API server: its certificate lacks the name " + API_SERVER_NAME);
            }
        }

        private static X509TrustManager pkix(List<X509Certificate> cas)
                throws CertificateException {
            var anchors =
                    cas.stream().map(ca -> new TrustAnchor(ca, null)).collect(Collectors.toSet());
            try {
                var parameters = new PKIXBuilderParameters(anchors, null);
                parameters.setRevocationEnabled(false);
                var factory = TrustManagerFactory.getInstance("PKIX");
                factory.init(new CertPathTrustManagerParameters(parameters));
                return (X509TrustManager) factory.getTrustManagers()[0];
            } catch (GeneralSecurityException e) {
                throw new CertificateException("cannot use the cluster CA", e);
            }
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
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("this end is the client");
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
    }
}

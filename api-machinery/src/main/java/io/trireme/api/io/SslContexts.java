package io.trireme.api.io;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** The parts of a client's TLS context. Unusable input is an IllegalArgumentException. */
public final class SslContexts {
    private static final char[] NO_PASSWORD = {};

    /** The whole verification of a server's certificates: the JDK checks no host name after it. */
    @FunctionalInterface
    public interface ServerCheck {
        void check(X509Certificate[] chain, String authType) throws CertificateException;
    }

    private SslContexts() {}

    public static SSLContext of(X509TrustManager trust, KeyManager... keys) {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    /** Presents a client certificate. */
    public static KeyManager[] presenting(List<X509Certificate> chain, PrivateKey key) {
        try {
            var store = emptyStore();
            store.setKeyEntry("client", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
            var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("client certificate and key: " + e.getMessage(), e);
        }
    }

    /** The JDK's verification against these CAs alone. */
    public static X509TrustManager trusting(List<X509Certificate> cas) {
        try {
            var store = emptyStore();
            for (X509Certificate ca : cas) {
                store.setCertificateEntry("ca-" + store.size(), ca);
            }
            return trustManager(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("CA certificates: " + e.getMessage(), e);
        }
    }

    /** The JDK's verification against the JVM's trust store. */
    public static X509TrustManager trustingJvmCas() {
        try {
            return trustManager(null);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("the JDK's trusted CAs cannot be used", e);
        }
    }

    public static X509TrustManager checking(ServerCheck check) {
        return new CustomTrust(check);
    }

    private static X509TrustManager trustManager(KeyStore cas) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(cas);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }

    /** The JDK would add its own checks to a trust manager that is not an extended one. */
    private static final class CustomTrust extends X509ExtendedTrustManager {
        private final ServerCheck check;

        CustomTrust(ServerCheck check) {
            this.check = check;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            check.check(chain, type);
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
            return new X509Certificate[0];
        }
    }
}

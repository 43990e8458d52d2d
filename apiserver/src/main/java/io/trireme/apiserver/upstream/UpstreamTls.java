package io.trireme.apiserver.upstream;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * How other servers are asked to show who they are. Keep one for all connections that have the same
 * authorities and identity: they resume each other's sessions.
 */
public final class UpstreamTls {
    private static final char[] NO_PASSWORD = {};

    private final Contexts contexts;
    private final boolean verified;
    private final Optional<String> serverName;
    private final Optional<String> alternativeName;

    private UpstreamTls(Contexts contexts, boolean verified, Optional<String> serverName) {
        this(contexts, verified, serverName, Optional.empty());
    }

    private UpstreamTls(
            Contexts contexts,
            boolean verified,
            Optional<String> serverName,
            Optional<String> alternativeName) {
        this.alternativeName = alternativeName;
        this.contexts = contexts;
        this.verified = verified;
        this.serverName = serverName;
    }

    /** The server must show a certificate for its name that one of the authorities has signed. */
    public static UpstreamTls verifying(
            Collection<X509Certificate> authorities, Optional<ClientIdentity> identity) {
        try {
            return new UpstreamTls(
                    new Contexts(trust(authorities), identity), true, Optional.empty());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the CA certificates cannot be used", e);
        }
    }

    /** As {@link #verifying}, with the authorities of the JDK. */
    public static UpstreamTls verifyingByWellKnown(Optional<ClientIdentity> identity) {
        try {
            return new UpstreamTls(new Contexts(null, identity), true, Optional.empty());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the JDK's trusted CAs cannot be used", e);
        }
    }

    /** Whoever answers is believed. */
    public static UpstreamTls insecure(Optional<ClientIdentity> identity) {
        try {
            var all = new TrustManager[] {new AllTrusted()};
            return new UpstreamTls(new Contexts(all, identity), false, Optional.empty());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the client's certificate cannot be used", e);
        }
    }

    /** The name that is asked for (SNI) and must stand in the certificate, if not the host's. */
    public UpstreamTls withServerName(String name) {
        return new UpstreamTls(contexts, verified, Optional.of(name));
    }

    /** Also accepts a certificate that has this name but not the host's. */
    public UpstreamTls withAlternativeName(String name) {
        return new UpstreamTls(contexts, verified, serverName, Optional.of(name));
    }

    private static SSLContext context(TrustManager[] trust, Optional<ClientIdentity.Keys> identity)
            throws GeneralSecurityException, IOException {
        var context = SSLContext.getInstance("TLS");
        context.init(identity.isEmpty() ? null : keys(identity.get()), trust, new SecureRandom());
        return context;
    }

    private static TrustManager[] trust(Collection<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        int number = 0;
        for (var authority : authorities) {
            store.setCertificateEntry("authority-" + number++, authority);
        }
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyManager[] keys(ClientIdentity.Keys identity)
            throws GeneralSecurityException, IOException {
        var store = emptyStore();
        store.setKeyEntry(
                "own",
                identity.key(),
                NO_PASSWORD,
                identity.chain().toArray(X509Certificate[]::new));
        var factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /**
     * Makes a connection secret; returns when the handshake is over.
     *
     * @throws IOException it failed
     */
    SSLSocket secure(Socket plain, String host) throws IOException {
        String name = serverName.orElse(host);
        var socket =
                (SSLSocket)
                        contexts.current()
                                .getSocketFactory()
                                .createSocket(plain, name, plain.getPort(), true);
        var parameters = socket.getSSLParameters();
        if (verified) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        if (alternativeName.isPresent()) {
            // The JDK matches the certificate against the SNI name first, then against the host.
            parameters.setServerNames(serverNames(alternativeName.get()));
        } else if (IpLiteral.parse(name).isEmpty()) {
            parameters.setServerNames(serverNames(name));
        }
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** A name that is none by the rules of DNS cannot be asked for; it is checked all the same. */
    private static List<SNIServerName> serverNames(String name) {
        try {
            return List.of(new SNIHostName(name));
        } catch (IllegalArgumentException _) {
            return List.of();
        }
    }

    /** Builds a new context for each new certificate: a resumed session would keep the old one. */
    private static final class Contexts {
        private final TrustManager[] trust;
        private final Optional<ClientIdentity> identity;
        private Optional<ClientIdentity.Keys> keys;
        private SSLContext context;

        Contexts(TrustManager[] trust, Optional<ClientIdentity> identity)
                throws GeneralSecurityException, IOException {
            this.trust = trust;
            this.identity = identity;
            this.keys = identity.map(ClientIdentity::keys);
            this.context = context(trust, keys);
        }

        synchronized SSLContext current() throws IOException {
            var latest = identity.map(ClientIdentity::keys);
            if (!latest.equals(keys)) {
                try {
                    context = context(trust, latest);
                } catch (GeneralSecurityException e) {
                    throw new IOException("the client certificate cannot be used", e);
                }
                keys = latest;
            }
            return context;
        }
    }

    /** Believes everyone. */
    private static final class AllTrusted extends X509ExtendedTrustManager {
        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}
    }
}

package io.trireme.serving.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The client side of TLS. The connections of one instance resume each other's sessions. */
public final class ClientTls {
    private static final char[] NO_PASSWORD = {};

    private final Optional<ServerVerifier> verifier;
    private final SSLContext context;

    private ClientTls(Optional<ServerVerifier> verifier, KeyManager... keys) {
        this.verifier = verifier;
        try {
            context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {new ChainTrust()}, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    public static ClientTls verifying(ServerVerifier verifier) {
        return new ClientTls(Optional.of(verifier));
    }

    /** Accepts any server. */
    public static ClientTls insecure() {
        return new ClientTls(Optional.empty());
    }

    /**
     * Returns a client that presents a certificate. It shares no session with this one.
     *
     * @throws IllegalArgumentException the chain or the key cannot be used
     */
    public ClientTls presenting(List<X509Certificate> chain, PrivateKey key) {
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
            var factory = KeyManagerFactory.getInstance("PKIX");
            factory.init(store, NO_PASSWORD);
            return new ClientTls(verifier, factory.getKeyManagers());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the client certificate cannot be used", e);
        }
    }

    /**
     * Completes a handshake on a connected socket, which the caller closes if this fails.
     *
     * @param names the certificate must be for one of them; the first is sent as SNI
     * @throws IOException with a {@link CertificateException} as its cause if verification failed
     */
    public SSLSocket handshake(Socket plain, List<String> names) throws IOException {
        var factory = context.getSocketFactory();
        var socket =
                (SSLSocket) factory.createSocket(plain, names.getFirst(), plain.getPort(), true);
        var parameters = socket.getSSLParameters();
        parameters.setServerNames(HostNames.indication(names.getFirst()));
        socket.setSSLParameters(parameters);
        PeerCertificateProvider.during(socket::startHandshake);
        if (verifier.isPresent()) {
            // Check the name and dates here: a resumed session does not ask the trust manager.
            var session = socket.getSession();
            try {
                var leaf = (X509Certificate) session.getPeerCertificates()[0];
                HostNames.requireAny(leaf, names);
                verifier.get().requireCurrent(leaf);
            } catch (CertificateException e) {
                session.invalidate();
                throw new SSLHandshakeException(e.getMessage(), e);
            }
        }
        return socket;
    }

    /** Returns a handler for one Netty connection that accepts any server. */
    public static SslHandler insecureHandler(String host) {
        var engine = insecure().context.createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setServerNames(HostNames.indication(host));
        engine.setSSLParameters(parameters);
        return new SslHandler(engine) {
            @Override
            protected void decode(ChannelHandlerContext channel, ByteBuf in, List<Object> out)
                    throws SSLException {
                PeerCertificateProvider.during(() -> super.decode(channel, in, out));
            }
        };
    }

    /** The JDK would add its own checks to a trust manager that is not an extended one. */
    private final class ChainTrust extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (verifier.isPresent()) {
                verifier.get().verifyChain(List.of(chain));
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

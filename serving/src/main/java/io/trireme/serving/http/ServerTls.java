package io.trireme.serving.http;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.trireme.apiserver.http.HttpServerConfig.TlsFiles;
import io.trireme.apiserver.http.ServerStartException;
import io.trireme.common.pem.Pem;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A server's certificate and TLS settings.
 *
 * <p>A client certificate is asked for and never required. As in Kubernetes the handshake accepts
 * any certificate (the client has proven that it holds the key), and authentication answers 401
 * when the client CA did not sign it, so that the client learns the reason.
 */
public final class ServerTls {
    private final SslContext context;

    private ServerTls(SslContextBuilder builder, List<X509Certificate> clientCas)
            throws SSLException {
        builder.protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                ApplicationProtocolNames.HTTP_2,
                                ApplicationProtocolNames.HTTP_1_1));
        if (!clientCas.isEmpty()) {
            builder.clientAuth(ClientAuth.OPTIONAL).trustManager(new AcceptingTrust(clientCas));
        }
        this.context = builder.build();
    }

    /**
     * For a certificate that will be replaced. It uses the JDK's TLS, which holds no native memory.
     *
     * @param chain the leaf first
     * @throws IllegalArgumentException the certificate or the key cannot be used
     */
    public static ServerTls of(
            List<X509Certificate> chain, PrivateKey key, List<X509Certificate> clientCas) {
        try {
            return new ServerTls(
                    SslContextBuilder.forServer(key, chain).sslProvider(SslProvider.JDK),
                    clientCas);
        } catch (SSLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Uses BoringSSL if its library loads; the owner releases the context. */
    static ServerTls ofNative(
            List<X509Certificate> chain, PrivateKey key, List<X509Certificate> clientCas) {
        var provider = OpenSsl.isAvailable() ? SslProvider.OPENSSL_REFCNT : SslProvider.JDK;
        try {
            return new ServerTls(
                    SslContextBuilder.forServer(key, withCa(chain, clientCas))
                            .sslProvider(provider),
                    clientCas);
        } catch (SSLException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static ServerTls of(TlsFiles files) {
        try {
            return ofNative(
                    Pem.certificates(Files.readAllBytes(files.certificate())),
                    Pem.privateKey(Files.readAllBytes(files.key())),
                    files.clientCa().map(ServerTls::certificates).orElse(List.of()));
        } catch (IOException | IllegalArgumentException e) {
            throw new ServerStartException(
                    "cannot use the serving certificate "
                            + files.certificate()
                            + " with the key "
                            + files.key()
                            + ": "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * The serving chain, followed by the client CA if that has signed it. A joining node finds the
     * cluster CA there and compares it with its pinned hash.
     */
    private static List<X509Certificate> withCa(
            List<X509Certificate> serving, List<X509Certificate> clientCas) {
        var chain = new ArrayList<>(serving);
        clientCas.stream()
                .filter(ca -> !serving.contains(ca) && isSignedBy(serving.getLast(), ca))
                .findFirst()
                .ifPresent(chain::add);
        return chain;
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    SslContext context() {
        return context;
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            return Pem.certificates(Files.readAllBytes(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new ServerStartException(
                    "cannot read the client CA " + file + ": " + e.getMessage(), e);
        }
    }

    /** Leaves the decision to authentication; names the client CA so that clients can choose. */
    private static final class AcceptingTrust extends X509ExtendedTrustManager {
        private final List<X509Certificate> authorities;

        AcceptingTrust(List<X509Certificate> authorities) {
            this.authorities = authorities;
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authorities.toArray(X509Certificate[]::new);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            throw new UnsupportedOperationException("this end is the server");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            throw new UnsupportedOperationException("this end is the server");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            throw new UnsupportedOperationException("this end is the server");
        }
    }
}

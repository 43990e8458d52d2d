package io.trireme.serving.client;

import io.trireme.api.io.SslContexts;

import java.io.IOException;
import java.net.Socket;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/** The client side of TLS. The connections of one instance resume each other's sessions. */
public final class ClientTls {

    private final Optional<ServerVerifier> verifier;
    private final SSLContext context;

    private ClientTls(Optional<ServerVerifier> verifier, KeyManager... keys) {
        this.verifier = verifier;
        this.context = SslContexts.of(SslContexts.checking((chain, _) -> verifyChain(chain)), keys);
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
        return new ClientTls(verifier, SslContexts.presenting(chain, key));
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

    private void verifyChain(X509Certificate[] chain) throws CertificateException {
        if (verifier.isPresent()) {
            verifier.get().verifyChain(List.of(chain));
        }
    }
}

package io.trireme.store.ratis.transport;

import io.trireme.common.pem.Pem;
import io.trireme.store.ratis.config.StoreTls;

import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

import java.io.IOException;
import java.net.Socket;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * TLS 1.3 between members: both show a certificate of the store's authority, and that of the one
 * who is called names the host by which it was reached.
 */
public final class PeerTls {
    /** Agreed on in the handshake (RFC 7301), so that another protocol is refused there. */
    private static final String PROTOCOL = "trireme-raft/1";

    private volatile SSLSocketFactory sockets;

    private PeerTls(SSLSocketFactory sockets) {
        this.sockets = sockets;
    }

    /**
     * @throws SSLException if a file cannot be read, or does not hold what it should
     */
    public static PeerTls read(StoreTls files) throws SSLException {
        try {
            return new PeerTls(
                    sockets(
                            SslContextBuilder.forServer(
                                            Pem.read(files.key(), Pem::privateKey),
                                            Pem.read(files.certificate(), Pem::certificates))
                                    .trustManager(Pem.read(files.authority(), Pem::certificates))));
        } catch (IOException | IllegalArgumentException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    /** Uses another certificate and other CAs for new connections, in both directions. */
    public void reload(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas)
            throws SSLException {
        sockets = sockets(SslContextBuilder.forServer(key, chain).trustManager(cas));
    }

    private static SSLSocketFactory sockets(SslContextBuilder builder) throws SSLException {
        return ((JdkSslContext) builder.sslProvider(SslProvider.JDK).build())
                .context()
                .getSocketFactory();
    }

    SSLSocket handshakeAsClient(Socket socket, String host) throws IOException {
        var secure = (SSLSocket) sockets.createSocket(socket, host, socket.getPort(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        return handshake(secure, parameters);
    }

    SSLSocket handshakeAsServer(Socket socket) throws IOException {
        var secure = (SSLSocket) sockets.createSocket(socket, null, true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setNeedClientAuth(true);
        return handshake(secure, parameters);
    }

    private static SSLSocket handshake(SSLSocket socket, SSLParameters parameters)
            throws IOException {
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        if (!PROTOCOL.equals(socket.getApplicationProtocol())) {
            throw new SSLException("the peer does not speak " + PROTOCOL);
        }
        return socket;
    }
}

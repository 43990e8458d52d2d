package io.trireme.node.agent;

import io.trireme.api.io.SslContexts;
import io.trireme.node.http.PeerConnection;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * Mutual TLS to the kubelets of other nodes. A peer is known by its certificate's subject, because
 * the certificate of a node on a server's machine has no address.
 */
final class PeerTls implements PeerConnection.Tls {
    private final DataDirectory directory;
    private final String ownName;
    private final Supplier<List<X509Certificate>> cas;

    PeerTls(DataDirectory directory, String ownName, Supplier<List<X509Certificate>> cas) {
        this.directory = directory;
        this.ownName = ownName;
        this.cas = cas;
    }

    /** Reads the client certificate each time, since it rotates. */
    @Override
    public SSLContext to(String node) throws IOException {
        Credential own =
                directory
                        .find(NodeCertificate.client(ownName).fileName(), Credential::parse)
                        .orElseThrow(() -> new IOException("this node has no client certificate"));
        return SslContexts.of(
                SslContexts.checking((chain, type) -> {
                    SslContexts.trusting(cas.get()).checkServerTrusted(chain, type);
                    // A client certificate's description is the node's subject alone.
                    if (!NodeCertificate.client(node).matches(chain[0])) {
                        throw new CertificateException(
                                "the certificate is not that of node " + node);
                    }
                }),
                SslContexts.presenting(own.chain(), own.key()));
    }
}

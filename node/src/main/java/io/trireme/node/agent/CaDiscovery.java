package io.trireme.node.agent;

import io.trireme.api.pem.ClusterTrust;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import javax.net.ssl.SSLSocket;

/**
 * Discovery of the cluster CA from the certificate chain that an API server presents. It performs a
 * TLS handshake and sends nothing else.
 */
final class CaDiscovery {
    private static final int TIMEOUT_MILLIS = 5000;

    /** A chain that does not contain the pinned CA. */
    private static final class PinMismatchException extends CertificateException {
        private static final long serialVersionUID = 1L;

        PinMismatchException(String message) {
            super(message);
        }
    }

    private CaDiscovery() {}

    /**
     * Tries each server once.
     *
     * @throws AgentConfigException if every server presents another CA
     * @throws IOException if no server could be verified, and one may be later
     */
    static X509Certificate fetch(List<URI> servers, CaHash pin) throws IOException {
        var failures = new ArrayList<String>();
        int mismatches = 0;
        for (URI server : servers) {
            try {
                return handshake(server, pin);
            } catch (UnknownHostException _) {
                failures.add(server + ": unknown host");
            } catch (IOException e) {
                boolean mismatch = e.getCause() instanceof PinMismatchException;
                mismatches += mismatch ? 1 : 0;
                failures.add(server + ": " + (mismatch ? e.getCause() : e).getMessage());
            }
        }
        String reasons = String.join("; ", failures);
        if (mismatches == servers.size()) {
            throw new AgentConfigException(
                    "the CA hash " + pin + " does not match; the token was not sent: " + reasons);
        }
        throw new IOException(reasons);
    }

    /**
     * The pinned CA as a server presents it, if one of the known CAs has cross-signed it in a
     * rotation. Empty also if no server responds.
     */
    static Optional<X509Certificate> findSuccessor(
            List<URI> servers, CaHash pin, List<X509Certificate> known) {
        try {
            return Optional.of(fetch(servers, pin))
                    .filter(ca -> ClusterTrust.isSignedBy(ca, known));
        } catch (IOException | AgentConfigException _) {
            return Optional.empty(); // The caller reports the hash that it could not verify.
        }
    }

    private static X509Certificate handshake(URI server, CaHash pin) throws IOException {
        var pinned = new AtomicReference<X509Certificate>();
        var tls =
                ApiTls.context(
                        chain -> {
                            pinned.set(requirePinned(chain, pin));
                            return List.of(pinned.get());
                        },
                        Optional.empty());
        try (var socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
            socket.connect(
                    new InetSocketAddress(server.getHost(), server.getPort()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.startHandshake();
        }
        return pinned.get();
    }

    private static X509Certificate requirePinned(List<X509Certificate> chain, CaHash pin)
            throws PinMismatchException {
        // The first certificate is the server's own, which must not certify itself.
        for (var certificate : chain.subList(1, chain.size())) {
            if (CaHash.of(certificate).equals(pin)) {
                return certificate;
            }
        }
        throw new PinMismatchException(
                chain.size() == 1
                        ? "it presents no CA, so it is not a Trireme server that supports agents"
                        : "its CA has the hash " + CaHash.of(chain.getLast()));
    }
}

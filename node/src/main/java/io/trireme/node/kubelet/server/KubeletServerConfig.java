package io.trireme.node.kubelet.server;

import static java.util.Objects.requireNonNull;

import io.trireme.common.pem.Pem;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of the kubelet's server.
 *
 * @param bind port 0 takes a free one
 * @param clientCas the CAs whose client certificates authenticate users; they may change
 * @param servingCertificate empty until one is issued; a changed value is used for new connections.
 *     Called on an event loop for each connection, so it must not block.
 */
public record KubeletServerConfig(
        InetSocketAddress bind,
        Supplier<List<X509Certificate>> clientCas,
        Supplier<Optional<KeyMaterial>> servingCertificate) {
    public KubeletServerConfig {
        requireNonNull(bind, "bind");
        requireNonNull(clientCas, "clientCas");
        requireNonNull(servingCertificate, "servingCertificate");
    }

    /**
     * With CAs that never change.
     *
     * @throws IllegalArgumentException if they cannot be read
     */
    public KubeletServerConfig(
            InetSocketAddress bind,
            byte[] clientCaPem,
            Supplier<Optional<KeyMaterial>> servingCertificate) {
        this(bind, constant(Pem.certificates(clientCaPem)), servingCertificate);
    }

    private static Supplier<List<X509Certificate>> constant(List<X509Certificate> cas) {
        return () -> cas;
    }
}

package io.trireme.node.kubelet.server;

import static java.util.Objects.requireNonNull;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of the kubelet's server.
 *
 * @param bind port 0 takes a free one
 * @param clientCaPem the CAs whose client certificates authenticate users
 * @param servingCertificate empty until one is issued; a changed value is used for new connections.
 *     Called on an event loop for each connection, so it must not block.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KubeletServerConfig(
        InetSocketAddress bind,
        byte[] clientCaPem,
        Supplier<Optional<KeyMaterial>> servingCertificate) {
    public KubeletServerConfig {
        requireNonNull(bind, "bind");
        requireNonNull(clientCaPem, "clientCaPem");
        requireNonNull(servingCertificate, "servingCertificate");
    }
}

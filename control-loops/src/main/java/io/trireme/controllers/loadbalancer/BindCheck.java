package io.trireme.controllers.loadbalancer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Optional;

/**
 * A trial of the bind that HAProxy is about to make. When its own bind fails, HAProxy pauses all of
 * its listeners for seconds, so one Service would interrupt all others at every retry.
 */
final class BindCheck {
    private BindCheck() {}

    /** The socket has HAProxy's options but does not listen, so it takes no connection. */
    static Optional<String> findFailure(String address, int port) {
        try (var socket = SocketChannel.open()) {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                    .setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .bind(new InetSocketAddress(InetAddress.ofLiteral(address), port));
            return Optional.empty();
        } catch (IOException e) {
            // HAProxy may have the right to a port below 1024 that this process lacks.
            return "Permission denied".equals(e.getMessage())
                    ? Optional.empty()
                    : Optional.of(
                            "HAProxy cannot listen at %s port %d: %s"
                                    .formatted(address, port, e.getMessage()));
        }
    }
}

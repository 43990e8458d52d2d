package io.trireme.serving.http;

import io.netty.channel.EventLoopGroup;
import io.trireme.apiserver.http.HttpServerConfig;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The settings of a server that shares its process's event loops and whose certificate can change.
 *
 * @param name the prefix of its metrics, such as {@code kubelet}
 * @param address port 0 takes a free one
 * @param tls called on an event loop for each new connection; while it is empty, connections are
 *     closed and counted as failed handshakes
 * @param eventLoops NIO event loops, which the server leaves running when it closes
 * @param trusted the client certificates whose connections are never replaced at the {@link
 *     ConnectionLimit}; called on an event loop. If it is empty, no connection is replaced
 */
public record HttpListener(
        String name,
        InetSocketAddress address,
        HttpServerConfig.Limits limits,
        Supplier<Optional<ServerTls>> tls,
        EventLoopGroup eventLoops,
        Optional<Predicate<X509Certificate>> trusted) {
    /** A listener that rejects new connections at its limit. */
    public HttpListener(
            String name,
            InetSocketAddress address,
            HttpServerConfig.Limits limits,
            Supplier<Optional<ServerTls>> tls,
            EventLoopGroup eventLoops) {
        this(name, address, limits, tls, eventLoops, Optional.empty());
    }
}

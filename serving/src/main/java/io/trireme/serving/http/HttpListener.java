package io.trireme.serving.http;

import io.netty.channel.EventLoopGroup;
import io.trireme.apiserver.http.HttpServerConfig;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a server that shares its process's event loops and whose certificate can change.
 *
 * @param name the prefix of its metrics, such as {@code kubelet}
 * @param address port 0 takes a free one
 * @param tls called on an event loop for each new connection; while it is empty, connections are
 *     closed and counted as failed handshakes
 * @param eventLoops NIO event loops, which the server leaves running when it closes
 */
public record HttpListener(
        String name,
        InetSocketAddress address,
        HttpServerConfig.Limits limits,
        Supplier<Optional<ServerTls>> tls,
        EventLoopGroup eventLoops) {}

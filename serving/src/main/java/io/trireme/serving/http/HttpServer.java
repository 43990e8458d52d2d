package io.trireme.serving.http;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.http.ServerStartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Listens, speaks TLS with HTTP/2 or HTTP/1.1, and hands requests to one handler. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    /** Bytes are cheap to move; the work is on virtual threads. */
    private static final int IO_THREADS = 2;

    /** A server that stops waits for handshakes this part of the time that it has for requests. */
    private static final int HANDSHAKES_PART = 20;

    private static final int BACKLOG = 1024;

    private static final Duration REFUSALS_TOLD_EVERY = Duration.ofMinutes(1);

    private final HttpServerConfig config;
    private final HttpServerParts parts;
    private final EventLoopGroup eventLoops;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Counter handshakeErrors;
    private final Counter refusedConnections;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** When the log told last that connections are refused, by {@code nanoTime}. */
    private final AtomicLong refusalsTold =
            new AtomicLong(System.nanoTime() - REFUSALS_TOLD_EVERY.toNanos());

    private Channel listener;

    private HttpServer(HttpServerConfig config, HttpServerParts parts, MetricRegistry metrics) {
        this.config = config;
        this.parts = parts;
        var threads = new DefaultThreadFactory("apiserver-io", false);
        this.eventLoops =
                new MultiThreadIoEventLoopGroup(
                        IO_THREADS,
                        threads,
                        Epoll.isAvailable()
                                ? EpollIoHandler.newFactory()
                                : NioIoHandler.newFactory());
        this.handshakeErrors = metrics.counter("apiserver_tls_handshake_errors_total");
        this.refusedConnections = metrics.counter("trireme_apiserver_connections_refused_total");
        metrics.gauge("trireme_apiserver_connections", () -> (Gauge<Integer>) connections::size);
        metrics.gauge(
                "trireme_apiserver_exchanges", () -> (Gauge<Integer>) parts.exchanges()::count);
        metrics.gauge(
                "trireme_apiserver_request_body_bytes",
                () -> (Gauge<Long>) parts.bodyBudget()::usedBytes);
    }

    /**
     * Starts to listen.
     *
     * @throws ServerStartException the address is taken or the TLS files cannot be used
     */
    public static HttpServer open(
            HttpServerConfig config,
            RequestHandler handler,
            FailureReplies failures,
            InstantSource clock,
            MetricRegistry metrics) {
        var tls = ServerTls.context(config.tls());
        var parts =
                new HttpServerParts(
                        config.limits(),
                        handler,
                        new ReplySender(failures, clock),
                        failures,
                        new BodyBudget(config.limits().bodyBytesTotalMax()),
                        new Exchanges());
        var server = new HttpServer(config, parts, metrics);
        try {
            server.listen(tls);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    private void listen(SslContext tls) {
        var bootstrap =
                new ServerBootstrap()
                        .group(eventLoops)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOCATOR, allocator())
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel, tls);
                                    }
                                });
        var bound = bootstrap.bind(config.address()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new ServerStartException(
                    "cannot listen on "
                            + config.address().getHostString()
                            + ":"
                            + config.address().getPort()
                            + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        listener = bound.channel();
    }

    /** Two direct arenas with small chunks: an idle server stays small. */
    private static PooledByteBufAllocator allocator() {
        return new PooledByteBufAllocator(true, 0, IO_THREADS, 8192, 7, 64, 32, false);
    }

    /** Where the server listens, with the real port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    private void accept(Channel channel, SslContext tls) {
        if (connections.size() >= config.limits().connectionsMax()) {
            refuse(channel);
            return;
        }
        connections.add(channel);
        Handshake.begin(channel, tls, parts, handshakeErrors);
    }

    /** Before the handshake, so that a refusal costs next to nothing; the client sees no reason. */
    private void refuse(Channel channel) {
        refusedConnections.inc();
        var _ = channel.close();
        long now = System.nanoTime();
        long told = refusalsTold.get();
        if (now - told >= REFUSALS_TOLD_EVERY.toNanos() && refusalsTold.compareAndSet(told, now)) {
            LOG.atWarn()
                    .addKeyValue("connectionsMax", config.limits().connectionsMax())
                    .addKeyValue("refused", refusedConnections.getCount())
                    .log("connections are refused: there are as many as may be");
        }
    }

    /**
     * Stops to listen, tells HTTP/2 clients to go (GOAWAY), ends what waits for events, waits a
     * bounded time for the rest, then cuts it off. May be called twice.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (listener != null) {
            listener.close().awaitUninterruptibly();
        }
        parts.exchanges().drain();
        connections.forEach(HttpServer::closeGently);
        try {
            awaitHandshakes();
            if (!parts.exchanges().awaitEnd(config.limits().drainMax())) {
                LOG.atWarn()
                        .addKeyValue("requests", parts.exchanges().count())
                        .log("requests were cut off at shutdown");
            }
            connections.close().await(config.limits().drainMax().toMillis());
            parts.exchanges().stop(Duration.ofSeconds(1));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        var _ = eventLoops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /**
     * A client whose handshake ends may have sent a request with its last word. Only then can
     * HTTP/2 tell it that nobody will do it.
     */
    private void awaitHandshakes() throws InterruptedException {
        var limit = config.limits().drainMax().dividedBy(HANDSHAKES_PART);
        long end = System.nanoTime() + limit.toNanos();
        for (Channel channel : connections) {
            var tls = channel.pipeline().get(SslHandler.class);
            if (tls != null) {
                var _ = tls.handshakeFuture().await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static void closeGently(Channel channel) {
        channel.eventLoop()
                .execute(
                        () -> {
                            boolean http2 =
                                    channel.pipeline().get(Http2MultiplexHandler.class) != null;
                            var connection = channel.pipeline().get(Connection.class);
                            // Closing an HTTP/2 channel sends GOAWAY and lets its streams end.
                            // One whose handshake goes on is closed by its negotiation.
                            if (http2 || (connection != null && connection.idle())) {
                                var _ = channel.close();
                            }
                        });
    }
}

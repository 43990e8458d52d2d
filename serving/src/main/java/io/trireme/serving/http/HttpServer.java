package io.trireme.serving.http;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.trireme.apiserver.ApiRequest;
import io.trireme.apiserver.http.HttpServerConfig;
import io.trireme.apiserver.http.ServerStartException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Listens, speaks TLS with HTTP/2 or HTTP/1.1, and hands requests to one handler. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    /** Bytes are cheap to move; the work is on virtual threads. */
    private static final int IO_THREADS = 2;

    /** A server that stops waits for handshakes this part of the time that it has for requests. */
    private static final int HANDSHAKES_PART = 20;

    private static final int BACKLOG = 1024;
    private static final int RESERVED_CONNECTIONS = 32;

    private static final Duration REFUSALS_TOLD_EVERY = Duration.ofMinutes(1);

    private final HttpListener config;
    private final HttpServerParts parts;

    /**
     * Whether the event loops are the server's own. Only then does it use epoll and a buffer pool
     * of its own.
     */
    private final boolean ownsEventLoops;

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final ConnectionLimit limit;
    private final ConnectionLimit reserve = new ConnectionLimit(RESERVED_CONNECTIONS);
    private volatile Optional<Predicate<X509Certificate>> reservedFor = Optional.empty();
    private final Counter handshakeErrors;
    private final Counter refusedConnections;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** When the log told last that connections are refused, by {@code nanoTime}. */
    private final AtomicLong refusalsTold =
            new AtomicLong(System.nanoTime() - REFUSALS_TOLD_EVERY.toNanos());

    private final List<Channel> listeners = new CopyOnWriteArrayList<>();

    private HttpServer(
            HttpListener config,
            boolean ownsEventLoops,
            HttpServerParts parts,
            MetricRegistry metrics) {
        this.config = config;
        this.ownsEventLoops = ownsEventLoops;
        this.parts = parts;
        this.limit = new ConnectionLimit(config.limits().connectionsMax());
        String prefix = "trireme_" + config.name();
        this.handshakeErrors = metrics.counter(config.name() + "_tls_handshake_errors_total");
        this.refusedConnections = metrics.counter(prefix + "_connections_refused_total");
        metrics.gauge(prefix + "_connections", () -> (Gauge<Integer>) connections::size);
        metrics.gauge(prefix + "_exchanges", () -> (Gauge<Integer>) parts.exchanges()::count);
        metrics.gauge(
                prefix + "_request_body_bytes", () -> (Gauge<Long>) parts.bodyBudget()::usedBytes);
    }

    /**
     * Starts the API server's listener, on event loops of its own.
     *
     * @throws ServerStartException the address is taken or the TLS files cannot be used
     */
    public static HttpServer open(
            HttpServerConfig config,
            RequestHandler handler,
            FailureReplies failures,
            InstantSource clock,
            MetricRegistry metrics) {
        var tls = new ReplaceableTls(ServerTls.of(config.tls()));
        var eventLoops =
                new MultiThreadIoEventLoopGroup(
                        IO_THREADS,
                        new DefaultThreadFactory("apiserver-io", false),
                        Epoll.isAvailable()
                                ? EpollIoHandler.newFactory()
                                : NioIoHandler.newFactory());
        var listener =
                new HttpListener("apiserver", config.address(), config.limits(), tls, eventLoops);
        return new HttpServer(listener, true, parts(listener, handler, failures, clock), metrics)
                .start();
    }

    /**
     * Starts to listen, on the caller's event loops.
     *
     * @throws ServerStartException the address is taken
     */
    public static HttpServer open(
            HttpListener listener,
            RequestHandler handler,
            FailureReplies failures,
            InstantSource clock,
            MetricRegistry metrics) {
        return new HttpServer(listener, false, parts(listener, handler, failures, clock), metrics)
                .start();
    }

    private static HttpServerParts parts(
            HttpListener listener,
            RequestHandler handler,
            FailureReplies failures,
            InstantSource clock) {
        return new HttpServerParts(
                listener.limits(),
                handler,
                new ReplySender(failures, clock),
                failures,
                new BodyBudget(listener.limits().bodyBytesTotalMax()),
                new Exchanges());
    }

    private HttpServer start() {
        try {
            listen(config.address());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    /**
     * Accepts connections at a further address. All addresses share the limits.
     *
     * @throws ServerStartException the address is taken
     */
    public void listen(InetSocketAddress address) {
        var bootstrap =
                new ServerBootstrap()
                        .group(config.eventLoops())
                        .channel(
                                ownsEventLoops && Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(
                                ChannelOption.ALLOCATOR,
                                ownsEventLoops ? allocator() : ByteBufAllocator.DEFAULT)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                });
        var bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new ServerStartException(
                    "cannot listen on "
                            + address.getHostString()
                            + ":"
                            + address.getPort()
                            + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        listeners.add(bound.channel());
    }

    /** Two direct arenas with small chunks: an idle server stays small. */
    private static PooledByteBufAllocator allocator() {
        return new PooledByteBufAllocator(true, 0, IO_THREADS, 8192, 7, 64, 32, false);
    }

    /** The first address at which the server listens, with the real port. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listeners.getFirst().localAddress();
    }

    /**
     * Presents another certificate on new connections.
     *
     * @param cas the client CAs that the handshake names
     * @throws IllegalArgumentException the certificate or the key cannot be used
     */
    public void reloadTls(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> cas) {
        if (!(config.tls() instanceof ReplaceableTls tls)) {
            throw new IllegalStateException("this listener's owner supplies its certificate");
        }
        tls.replace(ServerTls.ofNative(chain, key, cas));
    }

    /**
     * Keeps a few connections beyond the limit for these client certificates. Other clients lose
     * such a connection after its handshake. The predicate is called on an event loop.
     */
    public void reserveConnectionsFor(Predicate<X509Certificate> clients) {
        reservedFor = Optional.of(clients);
    }

    private void accept(Channel channel) {
        var outcome = limit.admit(channel, config.trusted().isEmpty());
        if (outcome != ConnectionLimit.Outcome.ADMITTED) {
            countRefusal();
        }
        boolean full = outcome == ConnectionLimit.Outcome.REJECTED;
        if (full
                && (reservedFor.isEmpty()
                        || reserve.admit(channel, false) == ConnectionLimit.Outcome.REJECTED)) {
            // Before the handshake, so that it costs next to nothing; the client sees no reason.
            var _ = channel.close();
            return;
        }
        var tls = config.tls().get();
        if (tls.isEmpty()) {
            handshakeErrors.inc();
            var _ = channel.close();
            return;
        }
        connections.add(channel);
        Handshake.begin(channel, tls.get().context(), parts, handshakeErrors);
        if (full) {
            afterHandshake(
                    channel, reservedFor.orElseThrow(), reserve::pin, ConnectionLimit::closeAtOnce);
        } else {
            config.trusted()
                    .ifPresent(trusted -> afterHandshake(channel, trusted, limit::pin, _ -> {}));
        }
    }

    private static void afterHandshake(
            Channel channel,
            Predicate<X509Certificate> trusted,
            Consumer<Channel> ifTrusted,
            Consumer<Channel> otherwise) {
        var _ =
                channel.pipeline()
                        .get(SslHandler.class)
                        .handshakeFuture()
                        .addListener(handshake -> {
                            if (handshake.isSuccess()
                                    && Peer.of(channel).certificate().filter(trusted).isPresent()) {
                                ifTrusted.accept(channel);
                            } else {
                                otherwise.accept(channel);
                            }
                        });
    }

    private void countRefusal() {
        refusedConnections.inc();
        long now = System.nanoTime();
        long told = refusalsTold.get();
        if (now - told >= REFUSALS_TOLD_EVERY.toNanos() && refusalsTold.compareAndSet(told, now)) {
            LOG.atWarn()
                    .addKeyValue("connectionsMax", config.limits().connectionsMax())
                    .addKeyValue("refused", refusedConnections.getCount())
                    .log(
                            config.trusted().isEmpty()
                                    ? "connection limit reached; rejecting new connections"
                                    : "connection limit reached; closing connections of the busiest address");
        }
    }

    /** Ends the open responses to the matching requests, and makes their clients reconnect. */
    public void endWatches(Predicate<ApiRequest> isWatch) {
        parts.exchanges().endWatches(isWatch);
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
        listeners.forEach(listener -> listener.close().awaitUninterruptibly());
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
        if (ownsEventLoops) {
            var _ =
                    config.eventLoops()
                            .shutdownGracefully(0, 2, TimeUnit.SECONDS)
                            .awaitUninterruptibly();
        }
    }

    /**
     * A client whose handshake ends may have sent a request with its last word. Only then can
     * HTTP/2 tell it that nobody will do it.
     */
    private void awaitHandshakes() throws InterruptedException {
        var wait = config.limits().drainMax().dividedBy(HANDSHAKES_PART);
        long end = System.nanoTime() + wait.toNanos();
        for (Channel channel : connections) {
            var tls = channel.pipeline().get(SslHandler.class);
            if (tls != null) {
                var _ = tls.handshakeFuture().await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private static void closeGently(Channel channel) {
        channel.eventLoop()
                .execute(() -> {
                    boolean http2 = channel.pipeline().get(Http2MultiplexHandler.class) != null;
                    var connection = channel.pipeline().get(Connection.class);
                    // Closing an HTTP/2 channel sends GOAWAY and lets its streams end.
                    // One whose handshake goes on is closed by its negotiation.
                    if (http2 || (connection != null && connection.idle())) {
                        var _ = channel.close();
                    }
                });
    }
}

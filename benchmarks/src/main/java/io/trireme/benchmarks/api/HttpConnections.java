package io.trireme.benchmarks.api;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.config.pki.ClusterPki;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * HTTP/2 connections over TLS as the administrator, spread evenly over API servers. Receivers run
 * on an event loop and must not block. Servers close idle connections, so open them for each load.
 */
public final class HttpConnections implements AutoCloseable {
    private static final int EVENT_LOOPS = 2;
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long CALL_SECONDS_MAX = 60;

    /** More at once would exceed the handshake timeout of a server that has just started. */
    private static final int HANDSHAKES_MAX = 32;

    private final MultiThreadIoEventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(EVENT_LOOPS, NioIoHandler.newFactory());
    private final List<URI> servers;
    private final List<Channel> channels = new ArrayList<>();
    private volatile Optional<String> impersonated = Optional.empty();

    /**
     * A whole response.
     *
     * @param status 0 if the connection was lost
     */
    record Response(int status, String body) {
        private static final Pattern VERSION = Pattern.compile("\"resourceVersion\":\"(\\d+)\"");

        /**
         * @throws IllegalStateException unless the status is one of these
         */
        Response require(Integer... statuses) {
            if (!List.of(statuses).contains(status)) {
                throw new IllegalStateException("status " + status + ": " + body);
            }
            return this;
        }

        /** The first resourceVersion in the body. */
        Optional<String> findVersion() {
            return VERSION.matcher(body).results().map(match -> match.group(1)).findFirst();
        }
    }

    private HttpConnections(List<URI> servers) {
        this.servers = servers;
    }

    /** Connects to the API servers in turn and completes the handshakes. */
    public static HttpConnections open(MeasuredControlPlane controlPlane, int count)
            throws IOException, InterruptedException {
        var files = ClusterPki.admin(controlPlane.pki());
        SslContext tls =
                SslContextBuilder.forClient()
                        .trustManager(files.ca().toFile())
                        .keyManager(files.certificate().toFile(), files.key().toFile())
                        .applicationProtocolConfig(
                                new ApplicationProtocolConfig(
                                        ApplicationProtocolConfig.Protocol.ALPN,
                                        ApplicationProtocolConfig.SelectorFailureBehavior
                                                .NO_ADVERTISE,
                                        ApplicationProtocolConfig.SelectedListenerFailureBehavior
                                                .ACCEPT,
                                        ApplicationProtocolNames.HTTP_2))
                        .build();
        var connections = new HttpConnections(controlPlane.apiServers());
        try {
            while (connections.count() < count) {
                connections.add(tls, Math.min(HANDSHAKES_MAX, count - connections.count()));
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            connections.close();
            throw e;
        }
        return connections;
    }

    private void add(SslContext tls, int count) throws IOException, InterruptedException {
        var handshakes = new ArrayList<Future<Channel>>();
        for (int i = 0; i < count; i++) {
            URI server = server(channels.size());
            SslHandler handler =
                    tls.newHandler(ByteBufAllocator.DEFAULT, server.getHost(), server.getPort());
            channels.add(connect(server, handler));
            handshakes.add(handler.handshakeFuture());
        }
        for (var handshake : handshakes) {
            if (!handshake.await().isSuccess()) {
                throw new IOException("TLS handshake failed", handshake.cause());
            }
        }
    }

    private URI server(int connection) {
        return servers.get(connection % servers.size());
    }

    private Channel connect(URI server, SslHandler tls) throws InterruptedException {
        var initializer =
                new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        channel.pipeline().addLast(tls, new Http2Exchanges());
                    }
                };
        return new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .handler(initializer)
                .connect(server.getHost(), server.getPort())
                .sync()
                .channel();
    }

    /** From now on, acts as a user whom priority and fairness does not exempt. */
    public void becomeOrdinaryUser() throws InterruptedException {
        call(
                        HttpMethod.POST,
                        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                        """
                        {"apiVersion":"rbac.authorization.k8s.io/v1","kind":"ClusterRoleBinding","metadata":{"name":"ordinary"},
                         "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"},
                         "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"ordinary"}]}
                        """)
                .require(HttpResponseStatus.CREATED.code());
        impersonated = Optional.of("ordinary");
    }

    public int count() {
        return channels.size();
    }

    /** Sends a request without a body. */
    void get(int connection, String path, Receiver receiver) {
        send(connection, HttpMethod.GET, path, Protobuf.MEDIA_TYPE, new byte[0], receiver);
    }

    /** Sends a request with a body in protobuf. */
    void post(int connection, String path, byte[] body, Receiver receiver) {
        send(connection, HttpMethod.POST, path, Protobuf.MEDIA_TYPE, body, receiver);
    }

    /** Sends a request with a body in protobuf. */
    void put(int connection, String path, byte[] body, Receiver receiver) {
        send(connection, HttpMethod.PUT, path, Protobuf.MEDIA_TYPE, body, receiver);
    }

    /** Sends a request in JSON on the first connection and waits for the response. */
    Response call(HttpMethod method, String path, String body) throws InterruptedException {
        return call(0, method, path, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Creates an object and waits for the response.
     *
     * @param body in protobuf
     * @throws IllegalStateException unless it was created
     */
    public void create(int connection, String path, byte[] body) throws InterruptedException {
        call(connection, HttpMethod.POST, path, Protobuf.MEDIA_TYPE, body)
                .require(HttpResponseStatus.CREATED.code());
    }

    private Response call(
            int connection, HttpMethod method, String path, String mediaType, byte[] body)
            throws InterruptedException {
        var response = new CompletableFuture<Response>();
        var text = new StringBuilder();
        var receiver =
                new Receiver() {
                    @Override
                    public void part(ByteBuf bytes) {
                        text.append(bytes.toString(StandardCharsets.UTF_8));
                    }

                    @Override
                    public void ended(int status) {
                        response.complete(new Response(status, text.toString()));
                    }
                };
        send(connection, method, path, mediaType, body, receiver);
        try {
            return response.get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(method + " " + path + " got no response", e);
        }
    }

    private void send(
            int connection,
            HttpMethod method,
            String path,
            String mediaType,
            byte[] body,
            Receiver receiver) {
        var request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1, method, path, Unpooled.wrappedBuffer(body));
        request.headers()
                .set(HttpHeaderNames.HOST, server(connection).getAuthority())
                .set(HttpHeaderNames.ACCEPT, mediaType)
                .set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        impersonated.ifPresent(user -> request.headers().set("impersonate-user", user));
        if (body.length > 0) {
            request.headers().set(HttpHeaderNames.CONTENT_TYPE, mediaType);
        }
        Channel channel = channels.get(connection);
        // Never on this stack: the receiver of a failure may send again at once.
        channel.eventLoop()
                .execute(() -> {
                    if (channel.isActive()) {
                        channel.pipeline().get(Http2Exchanges.class).send(request, receiver);
                    } else {
                        receiver.ended(0);
                    }
                });
    }

    @Override
    public void close() {
        for (Channel channel : channels) {
            var _ = channel.close();
        }
        loops.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).syncUninterruptibly();
    }
}

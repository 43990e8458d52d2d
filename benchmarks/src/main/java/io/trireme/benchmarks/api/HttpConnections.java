package io.trireme.benchmarks.api;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.trireme.benchmarks.controlplane.MeasuredControlPlane;
import io.trireme.chaos.cluster.RunningCluster;
import io.trireme.deploy.pki.ClusterPki;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * HTTP/1.1 connections over TLS as the administrator, spread evenly over API servers. Receivers run
 * on an event loop and must not block. Servers close idle connections, so open them for each load.
 */
public final class HttpConnections implements AutoCloseable {
    private static final int EVENT_LOOPS = 2;
    private static final int CHUNK_BYTES_MAX = 1 << 20;
    private static final int HEADER_BYTES_MAX = 8_192;
    private static final long CLOSE_SECONDS_MAX = 5;
    private static final long CALL_SECONDS_MAX = 60;

    /** More at once would exceed the handshake timeout of a server that has just started. */
    private static final int HANDSHAKES_MAX = 32;

    private final MultiThreadIoEventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(EVENT_LOOPS, NioIoHandler.newFactory());
    private final List<URI> servers;
    private final List<Channel> channels = new ArrayList<>();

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

    /** Connects to one server and completes the handshakes. */
    static HttpConnections open(RunningCluster cluster, String server, int count)
            throws IOException, InterruptedException {
        return open(List.of(cluster.apiAddress(server)), cluster.admin().ca().getParent(), count);
    }

    /** Connects to the API servers in turn and completes the handshakes. */
    public static HttpConnections open(MeasuredControlPlane controlPlane, int count)
            throws IOException, InterruptedException {
        return open(controlPlane.apiServers(), controlPlane.pki(), count);
    }

    static HttpConnections open(List<URI> servers, Path pki, int count)
            throws IOException, InterruptedException {
        var files = ClusterPki.admin(pki);
        SslContext tls =
                SslContextBuilder.forClient()
                        .trustManager(files.ca().toFile())
                        .keyManager(files.certificate().toFile(), files.key().toFile())
                        .build();
        var connections = new HttpConnections(servers);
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
                        channel.pipeline()
                                .addLast(tls)
                                .addLast(
                                        new HttpClientCodec(
                                                HEADER_BYTES_MAX,
                                                HEADER_BYTES_MAX,
                                                CHUNK_BYTES_MAX))
                                .addLast(new AnswerHandler());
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

    public int count() {
        return channels.size();
    }

    /** Sends a request without a body. */
    void get(int connection, String path, String accept, Receiver receiver) {
        send(connection, HttpMethod.GET, path, accept, "", receiver);
    }

    /** Sends a request with a body of JSON. */
    void post(int connection, String path, String body, Receiver receiver) {
        send(connection, HttpMethod.POST, path, "application/json", body, receiver);
    }

    /** Sends a request with a body of JSON. */
    void put(int connection, String path, String body, Receiver receiver) {
        send(connection, HttpMethod.PUT, path, "application/json", body, receiver);
    }

    /** Sends a request on the first connection and waits for the response. */
    Response call(HttpMethod method, String path, String body) throws InterruptedException {
        return call(0, method, path, body);
    }

    /**
     * Creates an object and waits for the response.
     *
     * @throws IllegalStateException unless it was created
     */
    public void create(int connection, String path, String body) throws InterruptedException {
        call(connection, HttpMethod.POST, path, body).require(HttpResponseStatus.CREATED.code());
    }

    private Response call(int connection, HttpMethod method, String path, String body)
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
        send(connection, method, path, "application/json", body, receiver);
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
            String accept,
            String body,
            Receiver receiver) {
        Channel channel = channels.get(connection);
        var answers = channel.pipeline().get(AnswerHandler.class);
        if (answers == null) {
            // The connection is closed. Not on this stack: the receiver may send again at once.
            channel.eventLoop().execute(() -> receiver.ended(0));
            return;
        }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        var request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        method,
                        path,
                        channel.alloc().buffer(bytes.length).writeBytes(bytes));
        request.headers()
                .set(HttpHeaderNames.HOST, server(connection).getAuthority())
                .set(HttpHeaderNames.ACCEPT, accept)
                .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        if (bytes.length > 0) {
            request.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
        }
        answers.expect(receiver);
        channel.writeAndFlush(request)
                .addListener(
                        sent -> {
                            if (!sent.isSuccess()) {
                                var _ = channel.close();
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

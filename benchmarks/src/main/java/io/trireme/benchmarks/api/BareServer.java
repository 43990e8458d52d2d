package io.trireme.benchmarks.api;

import static io.netty.handler.codec.http.HttpResponseStatus.CREATED;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.trireme.config.pki.ClusterPki;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * An HTTPS server that only moves bytes, in the sizes of the comparison with Kubernetes. A GET
 * returns fixed bytes, the body of a PUT goes to all watchers, and a watch begins with the bodies
 * of all POSTs.
 */
final class BareServer implements AutoCloseable {
    static final String LIST = "/list";

    private static final String HOST = "127.0.0.1";
    private static final int EVENT_LOOPS = 2;
    private static final int POD_BYTES = 3_620;
    private static final int PODS_PER_CHUNK = 40;
    private static final int LIST_CHUNKS = 5_000 / PODS_PER_CHUNK;
    private static final int EVENT_BYTES = 512;
    private static final long CLOSE_SECONDS_MAX = 5;

    private final MultiThreadIoEventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(
                    EVENT_LOOPS,
                    Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final ByteBuf pods =
            direct(line("{\"resourceVersion\":\"1\"}", POD_BYTES).repeat(PODS_PER_CHUNK));
    private final Queue<String> created = new ConcurrentLinkedQueue<>();
    private final Map<EventLoop, Watchers> watchers = new ConcurrentHashMap<>();

    /** Issues certificates in {@code pki}, the administrator's too, and listens on loopback. */
    URI listen(Path pki) throws IOException, InterruptedException {
        var certificates = ClusterPki.openOrCreate(pki, Instant.now());
        certificates.issueAdmin();
        certificates.issueServer("bare", List.of(HOST));
        SslContext tls =
                SslContextBuilder.forServer(
                                pki.resolve("bare-apiserver.crt").toFile(),
                                pki.resolve("bare-apiserver.key").toFile())
                        .build();
        var initializer =
                new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(tls.newHandler(channel.alloc()))
                                .addLast(new HttpServerCodec())
                                .addLast(new HttpObjectAggregator(EVENT_BYTES - 1))
                                .addLast(new Requests());
                    }
                };
        Channel listener =
                new ServerBootstrap()
                        .group(loops)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .childHandler(initializer)
                        .bind(HOST, 0)
                        .sync()
                        .channel();
        int port = ((InetSocketAddress) listener.localAddress()).getPort();
        return URI.create("https://" + HOST + ":" + port);
    }

    private final class Requests extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
            Channel channel = context.channel();
            if (request.method().equals(HttpMethod.POST)) {
                created.add(event(request));
                respond(channel, CREATED, request.content().retain());
            } else if (request.method().equals(HttpMethod.PUT)) {
                String event = event(request);
                watchers.values().forEach(ofLoop -> ofLoop.publish(event));
                respond(channel, OK, request.content().retain());
            } else if (request.uri().contains("watch=true")) {
                watchers.computeIfAbsent(channel.eventLoop(), Watchers::new).channels.add(channel);
                startStream(channel);
                sendChunk(channel, direct(String.join("", created)));
            } else if (request.uri().equals(LIST)) {
                startStream(channel);
                sendList(channel, LIST_CHUNKS);
            } else {
                respond(channel, OK, pods.retainedSlice(0, POD_BYTES));
            }
        }
    }

    /** The watchers of one event loop. A loop that falls behind sends several events at once. */
    private static final class Watchers {
        private final EventLoop loop;
        private final List<Channel> channels = new ArrayList<>();
        private final Queue<String> pending = new ConcurrentLinkedQueue<>();

        Watchers(EventLoop loop) {
            this.loop = loop;
        }

        void publish(String event) {
            pending.add(event);
            loop.execute(this::sendPending);
        }

        private void sendPending() {
            if (pending.isEmpty()) {
                return;
            }
            ByteBuf events = Unpooled.directBuffer();
            while (!pending.isEmpty()) {
                events.writeCharSequence(pending.remove(), US_ASCII);
            }
            channels.forEach(channel -> sendChunk(channel, events.retainedDuplicate()));
            events.release();
        }
    }

    private void sendList(Channel channel, int chunks) {
        if (chunks == 0) {
            send(channel, LastHttpContent.EMPTY_LAST_CONTENT);
        } else {
            channel.writeAndFlush(new DefaultHttpContent(pods.retainedDuplicate()))
                    .addListener(sent -> sendList(channel, sent.isSuccess() ? chunks - 1 : 0));
        }
    }

    private static void respond(Channel channel, HttpResponseStatus status, ByteBuf body) {
        var response = new DefaultFullHttpResponse(HTTP_1_1, status, body);
        HttpUtil.setContentLength(response, body.readableBytes());
        send(channel, response);
    }

    private static void startStream(Channel channel) {
        var response = new DefaultHttpResponse(HTTP_1_1, OK);
        HttpUtil.setTransferEncodingChunked(response, true);
        send(channel, response);
    }

    private static void sendChunk(Channel channel, ByteBuf bytes) {
        send(channel, new DefaultHttpContent(bytes));
    }

    /** The void promise passes a failure to the pipeline, which logs it. */
    private static void send(Channel channel, Object message) {
        var _ = channel.writeAndFlush(message, channel.voidPromise());
    }

    private static String event(FullHttpRequest request) {
        return line(request.content().toString(US_ASCII), EVENT_BYTES);
    }

    private static String line(String text, int bytes) {
        return text + " ".repeat(bytes - text.length() - 1) + "\n";
    }

    private static ByteBuf direct(String text) {
        return Unpooled.directBuffer(text.length()).writeBytes(text.getBytes(US_ASCII));
    }

    @Override
    public void close() {
        loops.shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS).syncUninterruptibly();
        pods.release();
    }
}

package io.trireme.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.trireme.client.json.ObjectCodec;
import io.trireme.serving.http.ConnectionLimit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A plain HTTP port that serves one small response per connection. One thread calls the methods.
 */
public final class HttpPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HttpPort.class);
    private static final int OPEN_SECONDS_MAX = 10;
    public static final int CONNECTIONS_MAX = 256;

    private final EventLoopGroup eventLoops;
    private final InetSocketAddress address;
    private final Function<String, FullHttpResponse> responder;
    private Optional<Channel> listener = Optional.empty();
    private boolean reported;
    private final ConnectionLimit connections = new ConnectionLimit(CONNECTIONS_MAX);

    /**
     * @param responder takes the request's path; runs on an event loop
     */
    public HttpPort(
            EventLoopGroup eventLoops,
            InetSocketAddress address,
            Function<String, FullHttpResponse> responder) {
        this.eventLoops = eventLoops;
        this.address = address;
        this.responder = responder;
    }

    /** Opens the port unless it is open. One that is in use is tried again at the next call. */
    public void listen() throws InterruptedException {
        if (listener.isPresent()) {
            return;
        }
        ChannelFuture bound = bind();
        listener = Optional.of(bound.channel());
        if (!bound.await().isSuccess()) {
            listener = Optional.empty();
            if (!reported) {
                log.atWarn()
                        .addKeyValue("port", address.getPort())
                        .addKeyValue("cause", bound.cause().getMessage())
                        .log("cannot open a health port");
            }
            reported = true;
        }
    }

    @Override
    public void close() {
        listener.ifPresent(channel -> channel.close().awaitUninterruptibly());
        listener = Optional.empty();
    }

    public static FullHttpResponse health(boolean healthy, JsonNode body) {
        return response(healthy ? 200 : 503, "application/json", ObjectCodec.write(body));
    }

    public static FullHttpResponse text(int status, String body) {
        return response(status, "text/plain; charset=utf-8", body.getBytes(UTF_8));
    }

    public static FullHttpResponse notFound() {
        return text(404, "404 page not found\n");
    }

    private static FullHttpResponse response(int status, String type, byte[] body) {
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(status),
                        Unpooled.wrappedBuffer(body));
        response.headers()
                .set("Content-Type", type)
                .set("X-Content-Type-Options", "nosniff")
                .setInt("Content-Length", body.length)
                .set("Connection", "close");
        return response;
    }

    private ChannelFuture bind() {
        return new ServerBootstrap()
                .group(eventLoops)
                .channel(NioServerSocketChannel.class)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                serve(channel);
                            }
                        })
                .bind(address);
    }

    /** Anyone can connect, and the kubelet needs the process' descriptors too. */
    private void serve(Channel channel) {
        if (connections.admit(channel, false) == ConnectionLimit.Outcome.REJECTED) {
            var _ = channel.close();
            return;
        }
        var limit =
                channel.eventLoop()
                        .schedule(
                                () -> {
                                    var _ = channel.close();
                                },
                                OPEN_SECONDS_MAX,
                                TimeUnit.SECONDS);
        var _ = channel.closeFuture().addListener(_ -> limit.cancel(false));
        channel.pipeline().addLast(new HttpServerCodec(), new Handler());
    }

    private final class Handler extends SimpleChannelInboundHandler<HttpObject> {
        private String path = "";

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message.decoderResult().isFailure()) {
                var _ = context.close();
            } else if (message instanceof HttpRequest request) {
                path = request.uri().split("\\?", 2)[0];
            } else if (message instanceof LastHttpContent) {
                var _ =
                        context.writeAndFlush(responder.apply(path))
                                .addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.atDebug().setCause(cause).log("health check connection failed");
            var _ = context.close();
        }
    }
}

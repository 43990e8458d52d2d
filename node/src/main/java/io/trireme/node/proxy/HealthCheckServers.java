package io.trireme.node.proxy;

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
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.trireme.client.ObjectKey;
import io.trireme.client.json.ObjectCodec;
import io.trireme.node.proxy.ServicePlan.HealthCheck;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.JsonNodeFactory;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The health check node ports, at which a load balancer asks whether this node has a ready endpoint
 * of a Service. Only the proxy's thread calls the methods.
 */
final class HealthCheckServers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HealthCheckServers.class);
    private static final int IDLE_SECONDS_MAX = 10;

    private record Status(ObjectKey service, int localEndpoints) {}

    private final EventLoopGroup eventLoops;
    private final InetAddress bindAddress;
    private final BooleanSupplier proxyHealthy;
    private final Map<ObjectKey, HealthCheck> checks = new HashMap<>();
    private final Map<Integer, Channel> listeners = new HashMap<>();

    /** By port. The event loops read it. */
    private volatile Map<Integer, Status> statuses = Map.of();

    HealthCheckServers(
            EventLoopGroup eventLoops, InetAddress bindAddress, BooleanSupplier proxyHealthy) {
        this.eventLoops = eventLoops;
        this.bindAddress = bindAddress;
        this.proxyHealthy = proxyHealthy;
    }

    /**
     * Takes over the health checks of Services whose rules are in the kernel.
     *
     * @param all whether the plans are those of all Services
     */
    void update(Map<ObjectKey, ServicePlan> plans, boolean all) throws InterruptedException {
        if (all) {
            checks.clear();
        }
        plans.forEach(
                (service, plan) ->
                        checks.compute(service, (_, _) -> plan.healthCheck().orElse(null)));
        var byPort = new HashMap<Integer, Status>();
        checks.forEach(
                (service, check) ->
                        byPort.put(check.port(), new Status(service, check.localEndpoints())));
        statuses = byPort;
        listeners.forEach(
                (port, listener) -> {
                    if (!byPort.containsKey(port)) {
                        listener.close().awaitUninterruptibly();
                    }
                });
        listeners.keySet().retainAll(byPort.keySet());
        listen();
    }

    /**
     * Opens the ports that are not open yet. One that is in use is tried again at the next call.
     */
    void listen() throws InterruptedException {
        for (var entry : statuses.entrySet()) {
            int port = entry.getKey();
            if (listeners.containsKey(port)) {
                continue;
            }
            ChannelFuture bound = bind(port);
            listeners.put(port, bound.channel());
            if (!bound.await().isSuccess()) {
                listeners.remove(port);
                log.atWarn()
                        .addKeyValue("service", entry.getValue().service())
                        .addKeyValue("port", port)
                        .addKeyValue("cause", bound.cause().getMessage())
                        .log("cannot open health check node port");
            }
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(listener -> listener.close().awaitUninterruptibly());
        listeners.clear();
    }

    private ChannelFuture bind(int port) {
        return new ServerBootstrap()
                .group(eventLoops)
                .channel(NioServerSocketChannel.class)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                channel.pipeline()
                                        .addLast(
                                                new ReadTimeoutHandler(IDLE_SECONDS_MAX),
                                                new HttpServerCodec(),
                                                new Handler(port));
                            }
                        })
                .bind(bindAddress, port);
    }

    private FullHttpResponse response(Status current) {
        boolean healthy = proxyHealthy.getAsBoolean();
        var json = JsonNodeFactory.instance.objectNode();
        json.putObject("service")
                .put("namespace", current.service().namespace())
                .put("name", current.service().name());
        json.put("localEndpoints", current.localEndpoints()).put("serviceProxyHealthy", healthy);
        byte[] body = ObjectCodec.write(json);
        var status =
                healthy && current.localEndpoints() > 0
                        ? HttpResponseStatus.OK
                        : HttpResponseStatus.SERVICE_UNAVAILABLE;
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers()
                .set("Content-Type", "application/json")
                .set("X-Content-Type-Options", "nosniff")
                .setInt("X-Load-Balancing-Endpoint-Weight", current.localEndpoints())
                .setInt("Content-Length", body.length)
                .set("Connection", "close");
        return response;
    }

    private final class Handler extends SimpleChannelInboundHandler<Object> {
        private final int port;

        Handler(int port) {
            this.port = port;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            Status current = statuses.get(port);
            if (current == null
                    || (message instanceof HttpObject http && http.decoderResult().isFailure())) {
                var _ = context.close();
            } else if (message instanceof LastHttpContent) {
                var _ =
                        context.writeAndFlush(response(current))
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

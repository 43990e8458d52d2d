package io.trireme.node.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.trireme.node.task.Quota;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** A UDP and a TCP socket on one address. */
final class DnsListener implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DnsListener.class);

    /** A connection beyond either limit is closed at once. */
    static final int CONNECTIONS_MAX = 1024;

    static final int CONNECTIONS_PER_CLIENT_MAX = 128;

    private static final int IDLE_SECONDS = 10;
    private static final int QUERY_BYTES_MAX = 4096;
    private static final int DATAGRAMS_PER_READ = 64;
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final WriteBufferWaterMark UNSENT_BYTES =
            new WriteBufferWaterMark(32 << 10, 64 << 10);

    private final EventLoop loop;
    private final Responder responder;
    private final Predicate<InetAddress> allowed;
    private final ChannelGroup channels =
            new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final Quota<InetAddress> connections =
            new Quota<>(CONNECTIONS_MAX, CONNECTIONS_PER_CLIENT_MAX);
    private volatile BiConsumer<InetAddress, ByteBuffer> observer;

    private DnsListener(EventLoop loop, Responder responder, Predicate<InetAddress> allowed) {
        this.loop = loop;
        this.responder = responder;
        this.allowed = allowed;
    }

    /**
     * Binds both sockets or neither.
     *
     * @param allowed the clients that are served; others get no response at all
     */
    static DnsListener open(
            InetSocketAddress address,
            EventLoop loop,
            Responder responder,
            Predicate<InetAddress> allowed)
            throws IOException {
        var listener = new DnsListener(loop, responder, allowed);
        try {
            listener.keep(listener.tcp().bind(address), address);
            listener.keep(listener.udp().bind(address), address);
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    /** Shows the datagrams of allowed clients to the observer too, on the event loop. */
    void observeDatagrams(BiConsumer<InetAddress, ByteBuffer> datagrams) {
        observer = datagrams;
    }

    private void keep(ChannelFuture bound, InetSocketAddress address) throws IOException {
        if (!bound.awaitUninterruptibly().isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        channels.add(bound.channel());
    }

    private Bootstrap udp() {
        return new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(QUERY_BYTES_MAX)
                                .maxMessagesPerRead(DATAGRAMS_PER_READ))
                .handler(new Datagrams());
    }

    private ServerBootstrap tcp() {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES)
                .childHandler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                accept(channel);
                            }
                        });
    }

    private void accept(SocketChannel channel) {
        InetAddress client = channel.remoteAddress().getAddress();
        if (!allowed.test(client) || !connections.tryAcquire(client, 1)) {
            var _ = channel.close();
            return;
        }
        channel.closeFuture().addListener(_ -> connections.release(client, 1));
        channels.add(channel);
        // The timeout comes after the frame decoder, so that single bytes do not reset it.
        channel.pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(QUERY_BYTES_MAX, 0, 2, 0, 2),
                        new ReadTimeoutHandler(IDLE_SECONDS),
                        new LengthFieldPrepender(2),
                        new Frames(client));
    }

    private final class Datagrams extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress client = packet.sender();
            if (context.channel().isWritable() && allowed.test(client.getAddress())) {
                if (observer != null) {
                    observer.accept(client.getAddress(), packet.content().nioBuffer());
                }
                responder.respond(
                        packet.content(),
                        client.getAddress(),
                        false,
                        response -> send(context, new DatagramPacket(response, client)));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.atDebug().setCause(cause).log("DNS datagram failed");
        }
    }

    private final class Frames extends SimpleChannelInboundHandler<ByteBuf> {
        private final InetAddress client;

        Frames(InetAddress client) {
            this.client = client;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            if (context.channel().isWritable()) {
                responder.respond(frame, client, true, response -> send(context, response));
            } else {
                // The client sends queries and does not read the responses.
                var _ = context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.atDebug()
                    .addKeyValue("client", client)
                    .setCause(cause)
                    .log("DNS connection failed");
            var _ = context.close();
        }
    }

    private static void send(ChannelHandlerContext context, Object response) {
        var _ = context.writeAndFlush(response, context.voidPromise());
    }

    @Override
    public void close() {
        channels.close().awaitUninterruptibly();
    }
}

package io.trireme.node.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Sends single queries to other servers. Each has an unpredictable id and a socket of its own,
 * whose port the kernel picks at random, so that a response is hard to forge (RFC 5452).
 */
final class DnsClient {
    private static final int DATAGRAM_BYTES_MAX = 4096;

    private final EventLoop loop;
    private final Duration timeout;
    private final SecureRandom ids = new SecureRandom();

    DnsClient(EventLoop loop, Duration timeout) {
        this.loop = loop;
        this.timeout = timeout;
    }

    /** Asks over UDP, and again over TCP if the response is truncated. The timeout covers both. */
    Future<Answer> ask(InetSocketAddress server, UpstreamQuery query) {
        Promise<Answer> result = loop.newPromise();
        var timer =
                loop.schedule(
                        () ->
                                result.tryFailure(
                                        new SocketTimeoutException("no response from " + server)),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
        result.addListener(_ -> timer.cancel(false));
        new Exchange(server, query.toMessage(ids.nextInt(1 << 16)), false, result).connect();
        return result;
    }

    /** One query on one socket, which is closed as soon as there is a result. */
    private final class Exchange extends SimpleChannelInboundHandler<Object> {
        private final InetSocketAddress server;
        private final Message query;
        private final boolean tcp;
        private final Promise<Answer> result;
        private boolean retriedOverTcp;

        Exchange(InetSocketAddress server, Message query, boolean tcp, Promise<Answer> result) {
            this.server = server;
            this.query = query;
            this.tcp = tcp;
            this.result = result;
        }

        void connect() {
            var bootstrap = new Bootstrap().group(loop).disableResolver().handler(this);
            if (tcp) {
                bootstrap.channel(NioSocketChannel.class);
            } else {
                bootstrap
                        .channel(NioDatagramChannel.class)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new FixedRecvByteBufAllocator(DATAGRAM_BYTES_MAX));
            }
            ChannelFuture connected = bootstrap.connect(server);
            connected.addListener(_ -> {
                if (!connected.isSuccess()) {
                    result.tryFailure(connected.cause());
                }
            });
            if (connected.cause() == null) {
                result.addListener(_ -> {
                    var _ = connected.channel().close();
                });
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (tcp) {
                context.pipeline()
                        .addFirst(
                                new LengthFieldBasedFrameDecoder(Message.BYTES_MAX + 2, 0, 2, 0, 2),
                                new LengthFieldPrepender(2));
            }
            context.writeAndFlush(
                            MessageEncoder.encode(
                                    query, Message.BYTES_MAX, context.alloc().buffer()))
                    .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object received) {
            ByteBuf bytes =
                    received instanceof DatagramPacket packet
                            ? packet.content()
                            : (ByteBuf) received;
            // Anything else is ignored, so that a forged packet cannot end the wait.
            Optional<Message> response =
                    MessageDecoder.decode(bytes.slice()).filter(this::isResponse);
            if (response.isEmpty() || retriedOverTcp) {
                return;
            }
            if (!response.get().has(Message.TRUNCATED)) {
                result.trySuccess(response.get().answer());
            } else if (tcp) {
                result.tryFailure(new IOException(server + " sent a truncated response over TCP"));
            } else {
                retriedOverTcp = true;
                new Exchange(server, query, true, result).connect();
            }
        }

        private boolean isResponse(Message message) {
            return message.id() == query.id()
                    && message.has(Message.RESPONSE)
                    && message.question().map(Question::inLowerCase).equals(query.question());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!result.isDone()) {
                result.tryFailure(new IOException(server + " closed the connection"));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            result.tryFailure(cause);
        }
    }
}

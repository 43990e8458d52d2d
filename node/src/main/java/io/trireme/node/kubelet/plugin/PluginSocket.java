package io.trireme.node.kubelet.plugin;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractBlockingStub;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/** A plugin's Unix socket. Each call connects, so a restarted plugin is reached at once. */
public record PluginSocket(Path path, EventLoopGroup eventLoops) {
    /**
     * @throws PluginException if the call fails or times out
     */
    public <S extends AbstractBlockingStub<S>, T> T call(
            Function<io.grpc.Channel, S> service, Duration timeout, Function<S, T> method)
            throws InterruptedException {
        return stream(channel -> service.apply(channel).withDeadlineAfter(timeout), method);
    }

    /** A call without a deadline. An interrupt cancels it. */
    public <S, T> T stream(Function<io.grpc.Channel, S> service, Function<S, T> method)
            throws InterruptedException {
        try (var target = ShortAddress.of(path)) {
            ManagedChannel channel = connect(target.address());
            try {
                return method.apply(service.apply(channel));
            } finally {
                channel.shutdownNow();
            }
        } catch (IOException e) {
            throw new PluginException(
                    Status.UNAVAILABLE.withDescription("cannot link to " + path).withCause(e));
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted in a call to " + path);
            }
            throw new PluginException(e.getStatus());
        }
    }

    /** Whether a process listens. A plugin that was killed leaves its socket file behind. */
    public boolean isListening() {
        try (var target = ShortAddress.of(path);
                var channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            return channel.connect(target.address());
        } catch (IOException _) {
            return false;
        }
    }

    private ManagedChannel connect(UnixDomainSocketAddress address) {
        return NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(eventLoops)
                .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                // A Unix socket has no such option, and Netty warns when it is set.
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .usePlaintext()
                .overrideAuthority("localhost")
                .disableRetry()
                .directExecutor()
                .build();
    }
}

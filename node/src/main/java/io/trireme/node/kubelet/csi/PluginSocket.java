package io.trireme.node.kubelet.csi;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.AbstractBlockingStub;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;

import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/** A plugin's Unix socket. Each call connects, so a restarted plugin is reached at once. */
public record PluginSocket(Path path, EventLoopGroup eventLoops) {
    /**
     * @throws CsiException if the call fails or times out
     */
    <S extends AbstractBlockingStub<S>, T> T call(
            Function<io.grpc.Channel, S> service, Duration timeout, Function<S, T> method)
            throws InterruptedException {
        ManagedChannel channel = connect();
        try {
            return method.apply(service.apply(channel).withDeadlineAfter(timeout));
        } catch (StatusRuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("interrupted in a call to " + path);
            }
            throw new CsiException(e.getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(path))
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

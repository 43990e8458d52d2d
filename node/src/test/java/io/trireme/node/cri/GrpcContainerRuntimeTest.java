package io.trireme.node.cri;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.trireme.node.cri.v1.Cri;
import io.trireme.node.cri.v1.RuntimeServiceGrpc;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

final class GrpcContainerRuntimeTest {
    /** Returns the call's timeout in minutes as the sandbox's id. */
    private static final class TimeoutEcho extends RuntimeServiceGrpc.RuntimeServiceImplBase {
        @Override
        public void runPodSandbox(
                Cri.RunPodSandboxRequest request, StreamObserver<Cri.IdResponse> response) {
            long seconds = Context.current().getDeadline().timeRemaining(TimeUnit.SECONDS);
            response.onNext(
                    Cri.IdResponse.newBuilder().setId(Math.ceilDiv(seconds, 60) + "m").build());
            response.onCompleted();
        }
    }

    @Test
    void sandboxMayTakeFourMinutes(@TempDir Path directory) throws Exception {
        Path socket = directory.resolve("s");
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        var server =
                NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .channelType(NioServerDomainSocketChannel.class)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                        .bossEventLoopGroup(loops)
                        .workerEventLoopGroup(loops)
                        .addService(new TimeoutEcho())
                        .build()
                        .start();
        try (var runtime = GrpcContainerRuntime.open(socket, loops)) {
            assertEquals("4m", runtime.runSandbox(Cri.PodSandboxConfig.getDefaultInstance(), ""));
        } finally {
            server.shutdownNow().awaitTermination();
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }
}

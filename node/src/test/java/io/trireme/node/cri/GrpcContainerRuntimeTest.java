package io.trireme.node.cri;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;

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
    void sandboxMayTakeFourMinutesAndCallsAreCounted(@TempDir Path directory) throws Exception {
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
        var metrics = new MetricRegistry();
        try (var runtime = GrpcContainerRuntime.open(socket, loops, new RuntimeMetrics(metrics))) {
            assertEquals("4m", runtime.runSandbox(Cri.PodSandboxConfig.getDefaultInstance(), ""));
            assertThrows(CriException.class, runtime::version);

            String name = "kubelet_runtime_operations_%s{operation_type=\"%s\"}";
            assertEquals(1, metrics.counter(name.formatted("total", "run_podsandbox")).getCount());
            assertEquals(
                    0,
                    metrics.counter(name.formatted("errors_total", "run_podsandbox")).getCount());
            assertEquals(1, metrics.counter(name.formatted("errors_total", "version")).getCount());
        } finally {
            server.shutdownNow().awaitTermination();
            loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
        }
    }
}

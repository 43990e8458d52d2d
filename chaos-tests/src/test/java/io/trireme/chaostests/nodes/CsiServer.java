package io.trireme.chaostests.nodes;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.trireme.node.kubelet.csi.v1.NodeGrpc;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration;
import io.trireme.node.kubelet.plugin.v1.RegistrationGrpc;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A CSI driver's node service and its registrar, on one Unix socket. */
final class CsiServer implements AutoCloseable {
    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Path socket;
    private final String name;
    private final String endpoint;
    private final Server server;

    /**
     * @param endpoint the socket's path as the kubelet sees it
     */
    CsiServer(Path socket, String name, String endpoint, NodeGrpc.NodeImplBase service)
            throws IOException {
        this.socket = socket;
        this.name = name;
        this.endpoint = endpoint;
        // A driver whose node was restarted could not delete its socket by the old path.
        Files.deleteIfExists(socket);
        server =
                NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .channelType(NioServerDomainSocketChannel.class)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                        .bossEventLoopGroup(loops)
                        .workerEventLoopGroup(loops)
                        .addService(service)
                        .addService(new Registrar())
                        .build()
                        .start();
    }

    static <T> void respond(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    private final class Registrar extends RegistrationGrpc.RegistrationImplBase {
        @Override
        public void getInfo(
                PluginRegistration.InfoRequest request,
                StreamObserver<PluginRegistration.PluginInfo> observer) {
            respond(
                    observer,
                    PluginRegistration.PluginInfo.newBuilder()
                            .setType("CSIPlugin")
                            .setName(name)
                            .setEndpoint(endpoint)
                            .addSupportedVersions("1.0.0")
                            .build());
        }

        @Override
        public void notifyRegistrationStatus(
                PluginRegistration.RegistrationStatus status,
                StreamObserver<PluginRegistration.RegistrationStatusResponse> observer) {
            respond(observer, PluginRegistration.RegistrationStatusResponse.getDefaultInstance());
        }
    }

    @Override
    public void close() throws IOException {
        server.shutdownNow();
        Files.deleteIfExists(socket);
        var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

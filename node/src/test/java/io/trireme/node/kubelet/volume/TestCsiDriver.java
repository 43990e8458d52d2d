package io.trireme.node.kubelet.volume;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.trireme.node.kubelet.csi.v1.Csi;
import io.trireme.node.kubelet.csi.v1.Csi.NodeServiceCapability.RPC;
import io.trireme.node.kubelet.csi.v1.NodeGrpc;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration;
import io.trireme.node.kubelet.plugin.v1.RegistrationGrpc;
import io.trireme.node.linux.CommandException;
import io.trireme.node.linux.Commands;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A CSI driver and its registrar on one Unix socket. A volume is a directory, bind-mounted. */
final class TestCsiDriver extends NodeGrpc.NodeImplBase implements AutoCloseable {
    /** The requests so far, except those for information. */
    final List<Object> requests = new CopyOnWriteArrayList<>();

    final List<PluginRegistration.RegistrationStatus> notifications = new CopyOnWriteArrayList<>();
    final AtomicInteger measurements = new AtomicInteger();

    /** The types of request that are never answered. */
    final Set<Class<?>> hanging = ConcurrentHashMap.newKeySet();

    final Map<Class<?>, Status> failing = new ConcurrentHashMap<>();
    final Map<String, String> topology = new ConcurrentHashMap<>(Map.of("test.io/zone", "a"));

    private final String name;
    private final Path storage;
    private final Path socket;
    private final Commands commands = new Commands();
    private Server server;

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /**
     * @param kubelet the kubelet's directory as the driver is configured
     */
    TestCsiDriver(String name, Path storage, Path kubelet) {
        this.name = name;
        this.storage = storage;
        this.socket = kubelet.resolve("plugins_registry", name + ".sock");
    }

    TestCsiDriver start(EventLoopGroup loops) throws IOException {
        server =
                NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
                        .channelType(NioServerDomainSocketChannel.class)
                        .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                        .bossEventLoopGroup(loops)
                        .workerEventLoopGroup(loops)
                        .addService(this)
                        .addService(new Registrar())
                        .build()
                        .start();
        return this;
    }

    <T> List<T> requests(Class<T> type) {
        return requests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    private static <T> void respond(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    private void handle(Object request, StreamObserver<Csi.Empty> observer, Work work) {
        Status failure = failing.get(request.getClass());
        boolean hangs = hanging.contains(request.getClass());
        requests.add(request);
        try {
            if (failure != null) {
                observer.onError(new StatusRuntimeException(failure));
            } else if (!hangs) {
                work.run();
                respond(observer, Csi.Empty.getDefaultInstance());
            }
        } catch (IOException | InterruptedException | CommandException e) {
            observer.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
        }
    }

    private void bind(Path source, Path target) throws IOException, InterruptedException {
        if (!MountTable.isMountPoint(target)) {
            commands.run("mount", "--bind", source.toString(), target.toString());
        }
    }

    private void unmount(String path) throws IOException, InterruptedException {
        if (MountTable.isMountPoint(Path.of(path))) {
            commands.run("umount", path);
        }
    }

    @Override
    public void nodeGetInfo(Csi.Empty request, StreamObserver<Csi.NodeGetInfoResponse> observer) {
        respond(
                observer,
                Csi.NodeGetInfoResponse.newBuilder()
                        .setNodeId("id-1")
                        .setMaxVolumesPerNode(5)
                        .setAccessibleTopology(Csi.Topology.newBuilder().putAllSegments(topology))
                        .build());
    }

    @Override
    public void nodeGetCapabilities(
            Csi.Empty request, StreamObserver<Csi.NodeGetCapabilitiesResponse> observer) {
        var response = Csi.NodeGetCapabilitiesResponse.newBuilder();
        for (var type :
                List.of(
                        RPC.Type.STAGE_UNSTAGE_VOLUME,
                        RPC.Type.GET_VOLUME_STATS,
                        RPC.Type.EXPAND_VOLUME)) {
            response.addCapabilities(
                    Csi.NodeServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(type)));
        }
        respond(observer, response.build());
    }

    @Override
    public void nodeStageVolume(
            Csi.NodeStageVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        handle(
                request,
                observer,
                () ->
                        bind(
                                Files.createDirectories(storage.resolve(request.getVolumeId())),
                                Path.of(request.getStagingTargetPath())));
    }

    @Override
    public void nodePublishVolume(
            Csi.NodePublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        handle(
                request,
                observer,
                () -> {
                    Path target = Path.of(request.getTargetPath());
                    if (request.getVolumeCapability().hasBlock()) {
                        bind(
                                Files.writeString(storage.resolve("device"), ""),
                                Files.writeString(target, ""));
                    } else if (request.getStagingTargetPath().isEmpty()) {
                        bind(
                                Files.createDirectories(storage.resolve(request.getVolumeId())),
                                Files.createDirectories(target));
                    } else {
                        bind(
                                Path.of(request.getStagingTargetPath()),
                                Files.createDirectories(target));
                    }
                });
    }

    @Override
    public void nodeUnpublishVolume(
            Csi.NodeUnpublishVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        handle(request, observer, () -> unmount(request.getTargetPath()));
    }

    @Override
    public void nodeUnstageVolume(
            Csi.NodeUnstageVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        handle(request, observer, () -> unmount(request.getStagingTargetPath()));
    }

    @Override
    public void nodeExpandVolume(
            Csi.NodeExpandVolumeRequest request, StreamObserver<Csi.Empty> observer) {
        handle(request, observer, () -> {});
    }

    @Override
    public void nodeGetVolumeStats(
            Csi.NodeGetVolumeStatsRequest request,
            StreamObserver<Csi.NodeGetVolumeStatsResponse> observer) {
        measurements.incrementAndGet();
        var bytes =
                Csi.VolumeUsage.newBuilder()
                        .setUnit(Csi.VolumeUsage.Unit.BYTES)
                        .setTotal(100)
                        .setUsed(30)
                        .setAvailable(70);
        respond(observer, Csi.NodeGetVolumeStatsResponse.newBuilder().addUsage(bytes).build());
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
                            .setEndpoint(socket.toString())
                            .addSupportedVersions("1.0.0")
                            .build());
        }

        @Override
        public void notifyRegistrationStatus(
                PluginRegistration.RegistrationStatus status,
                StreamObserver<PluginRegistration.RegistrationStatusResponse> observer) {
            notifications.add(status);
            respond(observer, PluginRegistration.RegistrationStatusResponse.getDefaultInstance());
        }
    }

    @Override
    public void close() throws IOException {
        server.shutdownNow();
        Files.deleteIfExists(socket);
    }
}

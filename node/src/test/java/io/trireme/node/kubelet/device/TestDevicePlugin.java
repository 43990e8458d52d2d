package io.trireme.node.kubelet.device;

import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.AllocateResponse;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.ContainerResponse;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.DeviceList;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Ids;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.IdsByContainer;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.PreferenceRequest;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.RegisterRequest;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginGrpc;
import io.trireme.node.kubelet.deviceplugin.v1beta1.RegistrationGrpc;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.plugin.SocketServer;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A device plugin that gives a container {@code /dev/ID}. An ID followed by {@code !} is unhealthy.
 */
public final class TestDevicePlugin extends DevicePluginGrpc.DevicePluginImplBase
        implements AutoCloseable {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final PluginSocket socket;
    volatile boolean hangs;
    volatile boolean preStart;
    volatile List<String> preferred = List.of();
    volatile List<ContainerResponse> responses = List.of(ContainerResponse.getDefaultInstance());

    private final String resource;
    private final List<String> initial;
    private final SocketServer server;
    private StreamObserver<DeviceList> watcher;

    public TestDevicePlugin(Path root, EventLoopGroup loops, String resource, String... ids) {
        this.resource = resource;
        initial = List.of(ids);
        socket =
                new PluginSocket(root.resolve("device-plugins", resource.replace('/', '-')), loops);
        server = new SocketServer(socket.path(), loops);
        server.start(this);
    }

    public void register() throws InterruptedException {
        register("v1beta1", resource, socket.path().getFileName().toString());
    }

    void register(String version, String name, String endpoint) throws InterruptedException {
        var request =
                RegisterRequest.newBuilder()
                        .setVersion(version)
                        .setResourceName(name)
                        .setEndpoint(endpoint)
                        .build();
        var kubelet =
                new PluginSocket(socket.path().resolveSibling("kubelet.sock"), socket.eventLoops());
        var _ =
                kubelet.call(
                        RegistrationGrpc::newBlockingStub,
                        Duration.ofMinutes(1),
                        service -> service.register(request));
    }

    synchronized void report(List<String> ids) {
        var list = DeviceList.newBuilder();
        var topology =
                DevicePluginApi.Topology.newBuilder()
                        .addNodes(DevicePluginApi.NumaNode.newBuilder().setId(1));
        for (String id : ids) {
            list.addDevices(
                    DevicePluginApi.Device.newBuilder()
                            .setId(id.replace("!", ""))
                            .setHealth(id.endsWith("!") ? "Unhealthy" : "Healthy")
                            .setTopology(topology));
        }
        watcher.onNext(list.build());
    }

    @Override
    public void getDevicePluginOptions(
            Empty request, StreamObserver<DevicePluginApi.Options> observer) {
        SocketServer.respond(
                observer,
                DevicePluginApi.Options.newBuilder()
                        .setPreStartRequired(preStart)
                        .setPreferredAllocationAvailable(true)
                        .build());
    }

    @Override
    public synchronized void listAndWatch(Empty request, StreamObserver<DeviceList> observer) {
        watcher = observer;
        report(initial);
    }

    @Override
    public void getPreferredAllocation(
            PreferenceRequest request, StreamObserver<IdsByContainer> observer) {
        SocketServer.respond(
                observer,
                IdsByContainer.newBuilder()
                        .addContainers(Ids.newBuilder().addAllIds(preferred))
                        .build());
    }

    @Override
    public void allocate(IdsByContainer request, StreamObserver<AllocateResponse> observer) {
        List<String> ids = request.getContainers(0).getIdsList();
        var nodes =
                ids.stream()
                        .map(id ->
                                DevicePluginApi.DeviceNode.newBuilder()
                                        .setHostPath("/dev/" + id)
                                        .setContainerPath("/dev/" + id)
                                        .build())
                        .toList();
        var response = AllocateResponse.newBuilder();
        responses.forEach(one -> response.addContainers(one.toBuilder().addAllDevices(nodes)));
        calls.add("allocate " + ids);
        if (!hangs) {
            SocketServer.respond(observer, response.build());
        }
    }

    @Override
    public void preStartContainer(Ids request, StreamObserver<Empty> observer) {
        calls.add("preStart " + request.getIdsList());
        SocketServer.respond(observer, Empty.getDefaultInstance());
    }

    @Override
    public void close() {
        server.close();
    }
}

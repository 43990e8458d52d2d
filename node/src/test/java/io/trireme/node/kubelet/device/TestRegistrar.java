package io.trireme.node.kubelet.device;

import io.grpc.stub.StreamObserver;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.plugin.SocketServer;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.InfoRequest;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.PluginInfo;
import io.trireme.node.kubelet.plugin.v1.PluginRegistration.RegistrationStatus;
import io.trireme.node.kubelet.plugin.v1.RegistrationGrpc;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A plugin's socket in {@code plugins_registry}. */
final class TestRegistrar extends RegistrationGrpc.RegistrationImplBase implements AutoCloseable {
    final List<RegistrationStatus> statuses = new CopyOnWriteArrayList<>();
    private final PluginInfo info;
    private final SocketServer server;

    TestRegistrar(Path root, PluginSocket plugin, String type, String name, String version) {
        info =
                PluginInfo.newBuilder()
                        .setType(type)
                        .setName(name)
                        .setEndpoint(plugin.path().toString())
                        .addSupportedVersions(version)
                        .build();
        server =
                new SocketServer(
                        root.resolve("plugins_registry").resolve(plugin.path().getFileName()),
                        plugin.eventLoops());
        server.start(this);
    }

    @Override
    public void getInfo(InfoRequest request, StreamObserver<PluginInfo> observer) {
        SocketServer.respond(observer, info);
    }

    @Override
    public void notifyRegistrationStatus(
            RegistrationStatus status,
            StreamObserver<PluginRegistration.RegistrationStatusResponse> observer) {
        statuses.add(status);
        SocketServer.respond(
                observer, PluginRegistration.RegistrationStatusResponse.getDefaultInstance());
    }

    @Override
    public void close() {
        server.close();
    }
}

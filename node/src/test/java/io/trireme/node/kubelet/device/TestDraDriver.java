package io.trireme.node.kubelet.device;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.trireme.node.kubelet.dra.v1.DRAPluginGrpc;
import io.trireme.node.kubelet.dra.v1.Dra;
import io.trireme.node.kubelet.dra.v1alpha1.DRAResourceHealthGrpc;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.DeviceHealth;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.HealthList;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.WatchRequest;
import io.trireme.node.kubelet.plugin.PluginSocket;
import io.trireme.node.kubelet.plugin.SocketServer;
import io.trireme.node.kubelet.reference.FakeNode;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A DRA driver that prepares one CDI device for each of the requests {@code a} and {@code ab}. */
public final class TestDraDriver extends DRAPluginGrpc.DRAPluginImplBase implements AutoCloseable {
    public final List<String> calls = new CopyOnWriteArrayList<>();
    public volatile String error = "";
    volatile boolean skips;
    volatile String cdiKind = "test.io/gpu";
    final TestRegistrar registrar;
    final SocketServer server;
    private volatile StreamObserver<HealthList> watcher;

    public TestDraDriver(Path root, EventLoopGroup loops, String name) {
        this(root, loops, name, "v1");
    }

    TestDraDriver(Path root, EventLoopGroup loops, String name, String version) {
        var socket = new PluginSocket(root.resolve("plugins", name + version), loops);
        server = new SocketServer(socket.path(), loops);
        if (version.equals("v1")) {
            server.start(this, new Health());
        } else {
            server.start(new Beta());
        }
        registrar = new TestRegistrar(root, socket, "DRAPlugin", name, version + ".DRAPlugin");
    }

    /**
     * A claim in the namespace {@code ns} that is allocated a device of the driver {@code test.io}.
     */
    public static ResourceClaim claim(String name, String device, String... podUids) {
        return FakeNode.parse(
                ResourceClaim.class,
                """
                {`metadata`:{`namespace`:`ns`,`name`:`%s`},`status`:{`reservedFor`:[%s],
                 `allocation`:{`devices`:{`results`:[{`driver`:`test.io`,`pool`:`p`,`device`:`%s`}],
                   `config`:[{`opaque`:{`parameters`:{`apiVersion`:`test.io/v1`,`kind`:`Config`}}}]}}}}
                """
                        .formatted(
                                name,
                                Stream.of(podUids)
                                        .map("{`uid`:`%s`}"::formatted)
                                        .collect(Collectors.joining(",")),
                                device));
    }

    @Override
    public void nodePrepareResources(
            Dra.ClaimsRequest request, StreamObserver<Dra.PrepareResponse> observer) {
        Dra.Claim claim = request.getClaims(0);
        calls.add("prepare " + claim.getName());
        var result =
                Dra.PrepareResult.newBuilder()
                        .setError(error)
                        .addDevices(device("a/first", "a"))
                        .addDevices(device("ab", "ab"));
        SocketServer.respond(
                observer,
                Dra.PrepareResponse.newBuilder()
                        .putClaims(skips ? "other" : claim.getUid(), result.build())
                        .build());
    }

    private Dra.Device.Builder device(String request, String name) {
        return Dra.Device.newBuilder()
                .addRequestNames(request)
                .setPoolName("p")
                .setDeviceName(name)
                .addCdiDeviceIds(cdiKind + "=" + name);
    }

    @Override
    public void nodeUnprepareResources(
            Dra.ClaimsRequest request, StreamObserver<Dra.UnprepareResponse> observer) {
        Dra.Claim claim = request.getClaims(0);
        calls.add("unprepare " + claim.getName());
        var result = Dra.UnprepareResult.newBuilder().setError(error).build();
        SocketServer.respond(
                observer,
                Dra.UnprepareResponse.newBuilder().putClaims(claim.getUid(), result).build());
    }

    public void report(String device, DeviceHealth.Builder health) {
        DeviceNode.await().until(() -> watcher != null);
        health.setId(DeviceHealth.Id.newBuilder().setPool("p").setName(device));
        watcher.onNext(HealthList.newBuilder().addDevices(health).build());
    }

    private final class Health extends DRAResourceHealthGrpc.DRAResourceHealthImplBase {
        @Override
        public void nodeWatchResources(WatchRequest request, StreamObserver<HealthList> observer) {
            watcher = observer;
        }
    }

    private final class Beta
            extends io.trireme.node.kubelet.dra.v1beta1.DRAPluginGrpc.DRAPluginImplBase {
        @Override
        public void nodePrepareResources(
                Dra.ClaimsRequest request, StreamObserver<Dra.PrepareResponse> observer) {
            TestDraDriver.this.nodePrepareResources(request, observer);
        }

        @Override
        public void nodeUnprepareResources(
                Dra.ClaimsRequest request, StreamObserver<Dra.UnprepareResponse> observer) {
            TestDraDriver.this.nodeUnprepareResources(request, observer);
        }
    }

    @Override
    public void close() {
        registrar.close();
        server.close();
    }
}

package io.trireme.node.kubelet.device;

import io.fabric8.kubernetes.api.model.Pod;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.trireme.api.pod.PodStates;
import io.trireme.client.ObjectKey;
import io.trireme.node.kubelet.device.v1.PodResourcesApi;
import io.trireme.node.kubelet.device.v1.PodResourcesApi.AllocatableResponse;
import io.trireme.node.kubelet.device.v1.PodResourcesApi.GetRequest;
import io.trireme.node.kubelet.device.v1.PodResourcesApi.GetResponse;
import io.trireme.node.kubelet.device.v1.PodResourcesApi.ListResponse;
import io.trireme.node.kubelet.device.v1.PodResourcesListerGrpc;
import io.trireme.node.kubelet.deviceplugin.DeviceAllocator;
import io.trireme.node.kubelet.deviceplugin.DevicePlugins;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi;
import io.trireme.node.kubelet.deviceplugin.v1beta1.DevicePluginApi.Empty;
import io.trireme.node.kubelet.dra.ClaimRecord;
import io.trireme.node.kubelet.dra.PreparedClaims;
import io.trireme.node.kubelet.plugin.SocketServer;
import io.trireme.node.kubelet.pod.PodContainer;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The pod resources API, by which exporters and CNI plugins learn each container's devices. */
final class PodResourcesService extends PodResourcesListerGrpc.PodResourcesListerImplBase {
    private final Supplier<Optional<List<Pod>>> pods;
    private final DevicePlugins plugins;
    private final DeviceAllocator allocator;
    private final PreparedClaims claims;

    PodResourcesService(
            Supplier<Optional<List<Pod>>> pods,
            DevicePlugins plugins,
            DeviceAllocator allocator,
            PreparedClaims claims) {
        this.pods = pods;
        this.plugins = plugins;
        this.allocator = allocator;
        this.claims = claims;
    }

    /** The version for older exporters. Its messages have a subset of the same fields. */
    BindableService asV1alpha1() {
        String service = "v1alpha1.PodResourcesLister";
        var method =
                PodResourcesListerGrpc.getListMethod().toBuilder()
                        .setFullMethodName(service + "/List")
                        .build();
        return () ->
                ServerServiceDefinition.builder(service)
                        .addMethod(method, ServerCalls.asyncUnaryCall(this::list))
                        .build();
    }

    @Override
    public void list(Empty request, StreamObserver<ListResponse> observer) {
        try {
            SocketServer.respond(
                    observer,
                    ListResponse.newBuilder()
                            .addAllPods(activePods().map(this::describe).toList())
                            .build());
        } catch (StatusException e) {
            observer.onError(e);
        }
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> observer) {
        String key = request.getNamespace() + "/" + request.getName();
        try {
            Pod pod =
                    activePods()
                            .filter(one -> ObjectKey.of(one).toString().equals(key))
                            .findFirst()
                            .orElseThrow(
                                    Status.NOT_FOUND.withDescription("pod " + key + " not found")
                                            ::asException);
            SocketServer.respond(observer, GetResponse.newBuilder().setPod(describe(pod)).build());
        } catch (StatusException e) {
            observer.onError(e);
        }
    }

    @Override
    public void getAllocatableResources(
            Empty request, StreamObserver<AllocatableResponse> observer) {
        var response = AllocatableResponse.newBuilder();
        for (String resource : plugins.resources()) {
            plugins.healthyIds(resource).forEach(id -> response.addDevices(describe(resource, id)));
        }
        SocketServer.respond(observer, response.build());
    }

    private Stream<Pod> activePods() throws StatusException {
        Status starting = Status.UNAVAILABLE.withDescription("the kubelet has not listed its pods");
        return pods.get().orElseThrow(starting::asException).stream()
                .filter(pod -> !PodStates.finished(pod));
    }

    private PodResourcesApi.Pod describe(Pod pod) {
        var described =
                PodResourcesApi.Pod.newBuilder()
                        .setName(pod.getMetadata().getName())
                        .setNamespace(pod.getMetadata().getNamespace());
        for (var container : PodContainer.of(pod)) {
            if (container.isLongRunning()) {
                described.addContainers(describe(pod, container.name()));
            }
        }
        return described.build();
    }

    private PodResourcesApi.Container describe(Pod pod, String container) {
        var described = PodResourcesApi.Container.newBuilder().setName(container);
        for (var allocation : allocator.allocationsOf(pod, container)) {
            allocation
                    .ids()
                    .forEach(id -> described.addDevices(describe(allocation.resource(), id)));
        }
        claims.claimsOf(pod, container).forEach(claim -> described.addClaims(describe(claim)));
        return described.build();
    }

    private PodResourcesApi.Devices describe(String resource, String id) {
        var described = PodResourcesApi.Devices.newBuilder().setResourceName(resource).addIds(id);
        plugins.findTopology(resource, id).ifPresent(described::setTopology);
        return described.build();
    }

    private static PodResourcesApi.Claim describe(ClaimRecord claim) {
        var described =
                PodResourcesApi.Claim.newBuilder()
                        .setName(claim.name())
                        .setNamespace(claim.namespace());
        for (var device : claim.devices()) {
            var entry =
                    PodResourcesApi.ClaimDevice.newBuilder()
                            .setDriver(claim.driver())
                            .setPool(device.pool())
                            .setName(device.name());
            for (String id : device.cdiIds()) {
                entry.addCdiDevices(DevicePluginApi.CdiDevice.newBuilder().setName(id));
            }
            described.addDevices(entry);
        }
        return described.build();
    }
}

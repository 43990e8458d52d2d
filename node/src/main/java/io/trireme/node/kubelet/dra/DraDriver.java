package io.trireme.node.kubelet.dra;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trireme.node.kubelet.dra.v1.DRAPluginGrpc;
import io.trireme.node.kubelet.dra.v1.Dra;
import io.trireme.node.kubelet.dra.v1alpha1.DRAResourceHealthGrpc;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.DeviceHealth;
import io.trireme.node.kubelet.dra.v1alpha1.DraHealthApi.WatchRequest;
import io.trireme.node.kubelet.dra.v1beta1.DRAPluginGrpc.DRAPluginBlockingStub;
import io.trireme.node.kubelet.plugin.CdiDevices;
import io.trireme.node.kubelet.plugin.DeviceException;
import io.trireme.node.kubelet.plugin.PluginHandler;
import io.trireme.node.task.Deadline;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The client of one instance of a DRA driver. */
record DraDriver(PluginHandler.Plugin plugin, Duration timeout) {
    static final String V1 = "v1.DRAPlugin";
    static final String V1BETA1 = "v1beta1.DRAPlugin";
    private static final Duration HEALTH_TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    /** The API rejects a pod's whole status if a message is longer. */
    private static final int MESSAGE_BYTES_MAX = 1024;

    List<ClaimRecord.Prepared> prepare(ClaimRecord claim) throws InterruptedException {
        var request = request(claim);
        Dra.PrepareResponse response =
                call(
                        v1 -> v1.nodePrepareResources(request),
                        beta -> beta.nodePrepareResources(request));
        var result =
                requireSuccess(
                        "NodePrepareResources",
                        response.getClaimsMap().get(claim.uid()),
                        Dra.PrepareResult::getError);
        var prepared = new ArrayList<ClaimRecord.Prepared>();
        for (var device : result.getDevicesList()) {
            device.getCdiDeviceIdsList().forEach(CdiDevices::requireValid);
            prepared.add(
                    new ClaimRecord.Prepared(
                            device.getPoolName(),
                            device.getDeviceName(),
                            device.getRequestNamesList(),
                            device.getCdiDeviceIdsList()));
        }
        return prepared;
    }

    void unprepare(ClaimRecord claim) throws InterruptedException {
        var request = request(claim);
        Dra.UnprepareResponse response =
                call(
                        v1 -> v1.nodeUnprepareResources(request),
                        beta -> beta.nodeUnprepareResources(request));
        var _ =
                requireSuccess(
                        "NodeUnprepareResources",
                        response.getClaimsMap().get(claim.uid()),
                        Dra.UnprepareResult::getError);
    }

    /** Passes on the driver's reports until it ends the stream. */
    void watchHealth(BiConsumer<DraHealth.Device, DraHealth.Report> reports)
            throws InterruptedException {
        var _ =
                plugin.socket().stream(
                        DRAResourceHealthGrpc::newBlockingStub,
                        service -> {
                            var lists =
                                    service.nodeWatchResources(WatchRequest.getDefaultInstance());
                            while (lists.hasNext()) {
                                for (var one : lists.next().getDevicesList()) {
                                    reports.accept(device(one.getId()), report(one));
                                }
                            }
                            return lists;
                        });
    }

    private DraHealth.Device device(DeviceHealth.Id id) {
        return new DraHealth.Device(plugin.name(), id.getPool(), id.getName());
    }

    private DraHealth.Report report(DeviceHealth device) {
        String health =
                switch (device.getState()) {
                    case HEALTHY -> "Healthy";
                    case UNHEALTHY -> "Unhealthy";
                    case UNKNOWN, UNRECOGNIZED -> "Unknown";
                };
        long seconds = Math.min(device.getTimeoutSeconds(), Integer.MAX_VALUE);
        return new DraHealth.Report(
                this,
                new DraHealth.State(health, shortened(device.getMessage())),
                Deadline.in(seconds > 0 ? Duration.ofSeconds(seconds) : HEALTH_TIMEOUT_DEFAULT));
    }

    private static String shortened(String message) {
        if (message.getBytes(UTF_8).length <= MESSAGE_BYTES_MAX) {
            return message;
        }
        // The encoder stops before the first character that does not fit.
        var characters = CharBuffer.wrap(message);
        var _ =
                UTF_8.newEncoder()
                        .encode(
                                characters,
                                ByteBuffer.allocate(MESSAGE_BYTES_MAX - "...".length()),
                                true);
        return message.substring(0, characters.position()) + "...";
    }

    private static Dra.ClaimsRequest request(ClaimRecord claim) {
        return Dra.ClaimsRequest.newBuilder()
                .addClaims(
                        Dra.Claim.newBuilder()
                                .setNamespace(claim.namespace())
                                .setName(claim.name())
                                .setUid(claim.uid()))
                .build();
    }

    private static <T> T requireSuccess(String method, T result, Function<T, String> error) {
        if (result == null) {
            throw new DeviceException(method + " skipped the claim");
        }
        if (!error.apply(result).isEmpty()) {
            throw new DeviceException(method + " failed: " + error.apply(result));
        }
        return result;
    }

    private <T> T call(
            Function<DRAPluginGrpc.DRAPluginBlockingStub, T> v1,
            Function<DRAPluginBlockingStub, T> beta)
            throws InterruptedException {
        return plugin.versions().contains(V1)
                ? plugin.socket().call(DRAPluginGrpc::newBlockingStub, timeout, v1)
                : plugin.socket()
                        .call(
                                io.trireme.node.kubelet.dra.v1beta1.DRAPluginGrpc::newBlockingStub,
                                timeout,
                                beta);
    }
}
